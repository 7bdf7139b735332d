// test/artifacts/looks.test.ts has the cases with a real API server.
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { recorded } from '../../../facts/testing/recorded-answers.ts';
import type { Host } from '../../../hosts/host.ts';
import type { ApiReply } from '../../../shell/api-call.ts';
import { NO_KUBECONFIG } from '../facts/any-login.ts';
import { readClusterView } from './read-cluster-view.ts';

const STARTS_MS = 60_000;

describe('a control plane whose kubeconfigs only kubectl can use', () => {
  let root = '';
  const at = (path: string): string => join(root, path);

  function program(path: string, body: string): void {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), `#!/bin/sh\n${body}\n`);
    chmodSync(at(path), 0o755);
  }

  const access = () => ({
    server: 'https://127.0.0.1:6443',
    kubeconfigs: [at('absent.conf'), at('expired.conf'), at('good.conf')],
    etcd: { endpoints: 'https://127.0.0.1:2379', caFile: '/e/ca', certFile: '/e/crt', keyFile: '/e/key', pid: 7 },
  });
  const read = async (script: string): Promise<string> => {
    const moved = script
      .replaceAll('/run/kubewright', at('run'))
      .replaceAll('/proc/7/', `${at('proc')}/7/`)
      .replaceAll('PATH=/usr/local/sbin', `PATH=${at('bin')}:/usr/local/sbin`);
    const env = { PATH: `${at('bin')}:/usr/bin:/bin` };
    return execFileSync('sh', ['-c', moved], { encoding: 'utf8', timeout: STARTS_MS, env });
  };
  const run = (reply: ApiReply = { status: 0, failure: 'refused', text: 'no login' }) => {
    const api: Host['api'] = async (_call, { login }) =>
      access().kubeconfigs.some((path) => login.includes(path) && existsSync(path))
        ? reply
        : { status: 0, failure: 'refused', text: NO_KUBECONFIG };
    return readClusterView({ read, api }, access(), 'cp-1', new AbortController().signal);
  };
  const calls = (): readonly string[] => readFileSync(at('calls'), 'utf8').trim().split('\n');

  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), 'kubewright-view-'));
    mkdirSync(at('run'));
    for (const name of ['expired.conf', 'good.conf']) writeFileSync(at(name), '');
    const cluster = recorded('cluster');
    for (const name of ['version', 'nodes', 'system', 'public', 'slices', 'members', 'health', 'status'])
      writeFileSync(at(name), cluster[name] ?? '');
    const pod = (name: string, nodeName: string, hostIP: string) => ({
      metadata: { name, namespace: 'kube-system', ownerReferences: [{ kind: 'ReplicaSet', name: 'coredns-1' }] },
      spec: { nodeName },
      status: { hostIP },
    });
    const pods = [pod('coredns-1-x', 'cp-1', '10.88.210.11'), pod('coredns-1-y', 'w-1', '10.88.210.21')];
    writeFileSync(at('pods'), JSON.stringify({ items: pods }));
    writeFileSync(at('tokens'), `${btoa('abcdef')}||${btoa('2026-01-01T00:00:00Z')}\n`);
    writeFileSync(
      at('daemonsets'),
      JSON.stringify({
        items: [
          {
            metadata: { name: 'kube-proxy', namespace: 'kube-system' },
            spec: {
              template: {
                spec: {
                  containers: [
                    {
                      command: ['kube-proxy'],
                      env: [
                        { name: 'HTTP_PROXY', value: 'http://me:pw@p' },
                        { name: 'SECRET', value: 's' },
                      ],
                    },
                  ],
                },
              },
            },
            status: {},
          },
        ],
      }),
    );
    writeFileSync(
      at('deployments'),
      JSON.stringify({
        items: [
          {
            metadata: { name: 'coredns', namespace: 'kube-system', generation: 1 },
            spec: { replicas: 2 },
            status: { readyReplicas: 2, updatedReplicas: 2, replicas: 2, observedGeneration: 1 },
          },
        ],
      }),
    );
    program(
      'proc/7/root/usr/local/bin/etcdctl',
      `echo "etcdctl $*" >> ${at('calls')}; case "$*" in *member*) cat ${at('members')};; ` +
        `*health*) cat ${at('health')};; *) cat ${at('status')};; esac`,
    );
  });

  beforeEach(() => {
    writeFileSync(at('calls'), '');
    program('bin/curl', 'exit 7');
    program('bin/getent', 'exit 2');
    program(
      'bin/kubectl',
      `printf '%s\\n' "$*" >> ${at('calls')}
case "$*" in *expired.conf*) echo 'error: You must be logged in to the server (Unauthorized)' >&2; exit 1;; esac
case "$*" in
  *namespaces/kube-system) echo '{}';; */version) cat ${at('version')};; */nodes?limit=*) cat ${at('nodes')};; \
*kubeadm-config*) cat ${at('system')};; *cluster-info*) cat ${at('public')};;
  *service-name*) cat ${at('slices')};; \
*managed-by*) echo '{"items":[{"metadata":{"name":"etcd"},"endpoints":[{"addresses":["10.0.0.1"]}]}]}';; \
*deployments) cat ${at('deployments')};; *daemonsets) cat ${at('daemonsets')};;
  *pods*) cat ${at('pods')};; *secrets*) cat ${at('tokens')};;
  *configmaps/*) echo 'Error from server (NotFound): no such object' >&2; exit 1;; *) exit 9;;
esac`,
    );
  });

  afterAll(() => rmSync(root, { recursive: true }));

  it('reads the cluster with the first accepted kubeconfig, and the member by etcdctl of its image', async () => {
    const fact = await run();
    expect(fact).toMatchObject({
      state: 'known',
      value: {
        via: 'cp-1',
        version: 'v1.36.3',
        apiEndpoints: ['10.88.210.11', '10.88.210.12', '10.88.210.13'],
        etcdMembers: { state: 'known', value: [{ name: 'cp-1', isHealthy: true }, { name: 'cp-2' }, { name: 'cp-3' }] },
        workloads: {
          'kube-system/DaemonSet/kube-proxy': {
            args: ['kube-proxy'],
            environment: [{ name: 'HTTP_PROXY', value: 'http://p' }],
          },
          'kube-system/Deployment/coredns': { podNodes: ['cp-1', 'w-1'], ready: 2 },
        },
        pods: [{ name: 'coredns-1-x', node: 'cp-1', hostIP: '10.88.210.11' }, { name: 'coredns-1-y' }],
        manualEndpoints: [{ name: 'etcd', addresses: ['10.0.0.1'] }],
        tokens: { state: 'known', value: [{ id: 'abcdef', description: '', expires: '2026-01-01T00:00:00Z' }] },
      },
    });
  });

  it('only gets and lists, with its own server and the name that every certificate carries', async () => {
    await run();
    const kubectl = calls().filter((call) => !call.startsWith('etcdctl'));
    expect(kubectl.length).toBeGreaterThan(10);
    for (const call of kubectl)
      expect(call).toMatch(/--server https:\/\/127\.0\.0\.1:6443 --tls-server-name kubernetes .* get /);
    for (const call of calls().filter((each) => each.startsWith('etcdctl')))
      expect(call).toMatch(/(member list|endpoint health --cluster|endpoint status --cluster)$/);
  });

  it('asks whether anything answers where shared objects lead to', async () => {
    const map = (data: Readonly<Record<string, string>>): string =>
      JSON.stringify({ kind: 'ConfigMap', metadata: { name: Object.keys(data)[0], namespace: 'y' }, data });
    const kubeconfig = (server: string): string =>
      `apiVersion: v1\nclusters:\n- cluster:\n    server: ${server}\n  name: ""\n`;
    const shared = [
      map({ ClusterConfiguration: 'apiServer: {}\ncontrolPlaneEndpoint: 10.0.0.9:6443\n' }),
      map({ 'kubeconfig.conf': kubeconfig('https://10.0.0.8:6443') }),
    ];
    writeFileSync(at('shared'), `{"items":[${shared.join(',\n')}]}`);
    writeFileSync(at('info'), map({ kubeconfig: kubeconfig('"https://10.0.0.7:6443"') }));
    program(
      'bin/kubectl',
      `case "$*" in *configmaps/kubeadm-config) cat ${at('shared')};; ` +
        `*cluster-info*) cat ${at('info')};; *) echo '{"items":[],"gitVersion":"v1"}';; esac`,
    );
    program('bin/curl', `case "$*" in *10.0.0.8*) printf 200;; *) printf 000; exit 7;; esac`);
    const fact = await run();
    expect(fact).toMatchObject({
      value: {
        answers: { 'https://10.0.0.7:6443': false, 'https://10.0.0.8:6443': true, 'https://10.0.0.9:6443': false },
      },
    });
  });

  it('says why the API server takes no kubeconfig', async () => {
    rmSync(at('good.conf'));
    expect(await run()).toEqual({
      state: 'unknown',
      why: 'cp-1: error: You must be logged in to the server (Unauthorized)',
    });
    writeFileSync(at('good.conf'), '');
  });

  it('asks nobody else after a silence of the API server', async () => {
    expect(await run({ status: 0, failure: 'late', text: 'silent' })).toEqual({
      state: 'unknown',
      why: 'cp-1: silent',
    });
    expect(calls()).toEqual(['']);
  });

  it('says what could not be read', async () => {
    program(
      'bin/kubectl',
      `case "$*" in *namespaces/kube-system) exit 0;; *nodes?limit=*) echo 'forbidden' >&2; exit 1;; *) echo '{}';; esac`,
    );
    expect(await run()).toEqual({ state: 'unknown', why: 'cp-1: forbidden' });
  });

  it('knows the rest where etcd does not answer', async () => {
    program('proc/7/root/usr/local/bin/etcdctl', "echo 'deadline exceeded' >&2; exit 1");
    expect(await run()).toMatchObject({
      state: 'known',
      value: { etcdMembers: { state: 'unknown', why: 'deadline exceeded' } },
    });
  });
});
