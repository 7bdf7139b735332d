// Finalizers and Pod Security against a real API server and kubectl.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { tryPodSecurity } from '../../src/app/look/try-pod-security.ts';
import { ENFORCE_LABEL } from '../../src/facts/workloads/pod-security.ts';
import { hostOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const { root } = local;

function create(...items: readonly object[]): void {
  writeFileSync(root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', root.at('objects.json'));
}

const object = (kind: string, metadata: object): object => ({ apiVersion: 'v1', kind, metadata });

/** `owner`: `Kind/name`. */
function pod(path: string, owner: string | undefined, spec: object): object {
  const [[namespace, name], [kind, ownerName]] = [path.split('/'), owner?.split('/') ?? []];
  const ownerReferences = owner && [{ apiVersion: 'apps/v1', kind, name: ownerName, uid: owner, controller: true }];
  const metadata = { namespace, name, ownerReferences, labels: { 'pod-template-hash': '5d8' } };
  return { ...object('Pod', metadata), spec: { containers: [{ name: 'p', image: 'p' }], ...spec } };
}

beforeAll(() => serveAsControlPlane(local));
afterAll(() => local.remove());

it('names the workloads whose next pod baseline rejects, and changes nothing', async () => {
  const [network, path] = [{ hostNetwork: true }, { volumes: [{ name: 'a', hostPath: { path: '/' } }] }];
  create(
    ...['agents', 'debug', 'web'].map((name) => object('Namespace', { name })),
    object('Namespace', { name: 'own-level', labels: { [ENFORCE_LABEL]: 'privileged' } }),
    ...['a', 'b'].map((end) => pod(`agents/agent-${end}`, 'DaemonSet/agent', network)),
    pod('agents/logs-5d8-a', 'ReplicaSet/logs-5d8', path),
    pod('agents/store-0', 'StatefulSet/store', path),
    pod('agents/harmless', 'ReplicaSet/harmless-5d8', {}),
    pod('debug/node-debugger', undefined, network),
    pod('web/web', 'ReplicaSet/web-5d8', {}),
    ...['own-level', 'kube-system'].map((namespace) => pod(`${namespace}/agent`, 'DaemonSet/agent', network)),
  );
  const exempt = ['default', 'kube-node-lease', 'kube-public', 'kube-system'];
  const { signal } = new AbortController();
  expect(await tryPodSecurity(hostOn(local), { level: 'baseline', exempt }, signal)).toEqual([
    {
      namespace: 'agents',
      rejected: ['DaemonSet agent: host namespaces', 'Deployment logs and 1 more pod: hostPath volumes'],
    },
    { namespace: 'debug', rejected: [] },
    { namespace: 'web', rejected: [] },
  ]);
  expect(local.kubectl('get', 'namespaces', '-l', ENFORCE_LABEL, '-o', 'name')).toBe('namespace/own-level\n');
});

it('the deletion of a Node names its finalizer, leaves it, and ends when its controller has removed it', async () => {
  create(object('Node', { name: 'kept', finalizers: ['example.com/storage'] }));
  const run = root.runBeside([{ role: 'goal', action: { kind: 'node-absent', node: 'kept' } }]);
  await local.waitFor(
    'a second try',
    () => root.calls().filter((call) => call.includes('delete node kept --ignore-not-found')).length > 1,
  );
  expect(local.kubectl('get', 'node', 'kept', '-o', 'jsonpath={.metadata.finalizers[*]}')).toBe('example.com/storage');
  local.kubectl('patch', 'node', 'kept', '--type=merge', '-p', '{"metadata":{"finalizers":null}}');
  const { exitCode, output } = await run;
  expect(exitCode).toBe(0);
  expect(output).toContain('kubewright: waiting for the finalizer example.com/storage of Node kept');
});

it('the deletion of a Node without a finalizer waits for nothing', () => {
  create(object('Node', { name: 'plain' }));
  const { exitCode, output } = root.run([{ role: 'goal', action: { kind: 'node-absent', node: 'plain' } }]);
  expect([exitCode, output]).toEqual([0, ['node "plain" deleted']]);
});
