import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readCluster } from '../../src/app/look/observe-fleet.ts';
import { ADMIN_LOGIN_SCRIPT } from '../../src/facts/api/api-login.ts';
import { ASK_FUNCTION, askShell } from '../../src/facts/api/api-questions.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { watchProbes } from '../../src/facts/pod-view/await-probes.ts';
import { OWN_DIRECTORY } from '../../src/facts/section-script.ts';
import type { Host } from '../../src/hosts/host.ts';
import { readClusterView } from '../../src/operations/audit/run/read-cluster-view.ts';
import { toHostId } from '../../src/plan/plan.ts';
import type { ApiCall } from '../../src/shell/api-call.ts';
import { API_ACCESS } from '../../src/shell/api-requests.ts';
import { kubectl } from '../../src/shell/kubectl.ts';
import { hostOn, readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';
import { sectionsOf } from '../../src/facts/observe/sections.ts';

const local = new LocalPrograms();
const SECRET = '0123456789abcdef';
const object = (kind: string, name: string) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'kube-system' },
});
const { signal } = new AbortController();
const read = (script: string): string => readOn(local, script);

beforeAll(async () => {
  await serveAsControlPlane(local);
  const pods = ['a', 'b', 'c'].map((name) => ({
    ...object('Pod', name),
    spec: { nodeName: `node-${name}`, containers: [{ name: 'main', image: 'none' }] },
  }));
  const token = {
    ...object('Secret', 'bootstrap-token-abcdef'),
    type: 'bootstrap.kubernetes.io/token',
    stringData: { 'token-id': 'abcdef', 'token-secret': SECRET },
  };
  const clientConfig = { service: { namespace: 'default', name: 'gone' } };
  const webhook = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'guard' },
    webhooks: [{ name: 'guard.example.com', clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
  };
  const file = local.root.at('objects.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...pods, token, webhook] }));
  local.kubectl('create', '--validate=false', '-f', file);
});
afterAll(() => local.remove());

/** With several pages in every list of pods. `answers` gets all that leaves the node. */
function watched(answers: string[], before = ''): Host {
  const host = hostOn(local, { before: `etcdctl() { false; }\n${before}`, page: 2 });
  return {
    ...host,
    read: async (script, options) => {
      const answer = await host.read(script, options);
      answers.push(answer.startsWith('{') ? [...sectionsOf(answer).values()].join() : answer);
      return answer;
    },
    api: async (call, options) => {
      const reply = await host.api(call, options);
      answers.push(reply.text);
      return reply;
    },
  };
}

it('a plan reads all pages from a real API server, and no secret', async () => {
  const answers: string[] = [];
  const uid = local.kubectl('get', 'namespace', 'kube-system', '-o', 'jsonpath={.metadata.uid}');
  const seen = await readCluster(toHostId('cp-1'), watched(answers), signal);
  expect(seen).toMatchObject({
    value: { uid, bootstrapTokens: [{ id: 'abcdef' }], isClusterInfoPrivate: true, objects: {} },
  });
  expect(seen).not.toHaveProperty('value.unread');
  expect(answers.flatMap((text) => text.match(/"nodeName":"node-."/g)?.length ?? [])).toEqual([2, 1]);
  expect(answers.join()).not.toContain(btoa(SECRET));
});

it('an audit sees the same with the client and with kubectl, and no secret', async () => {
  const access = {
    server: `https://127.0.0.1:${local.ports.api}`,
    kubeconfigs: ['/none', ADMIN_CONF],
    etcd: undefined,
  };
  const answers: string[] = [];
  const view = (before: string) => readClusterView(watched(answers, before), access, 'cp-1', signal);
  const seen = await view('kubectl() { false; }');
  const pods = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];
  const tokens = { value: [{ id: 'abcdef' }] };
  expect(seen).toMatchObject({ value: { pods, tokens, webhooks: [{ isServed: false }], unservedApis: [] } });
  expect(seen).not.toHaveProperty('value.unread');
  // Neither openssl nor curl gets a login.
  expect(await view('sed() { false; }')).toEqual(seen);
  expect(answers.join()).not.toContain(btoa(SECRET));
});

it('the client only tries its writes', async () => {
  const send = (call: ApiCall) => hostOn(local).api(call, { signal, timeoutMs: 60_000, login: ADMIN_LOGIN_SCRIPT });
  const pods = '/api/v1/namespaces/kube-system/pods';
  const look = (): string => local.kubectl('get', '--raw', pods).replace(/"resourceVersion":"\d+"/, '');
  const before = look();
  const pod = { ...object('Pod', 'new'), spec: { containers: [{ name: 'main', image: 'none' }] } };
  const eviction = { ...object('Eviction', 'b'), apiVersion: 'policy/v1', deleteOptions: {} };
  const label = { metadata: { labels: { a: 'b' } } };
  const replies = await Promise.all([
    send({ path: pods, dryRun: { method: 'POST', type: 'json', body: pod } }),
    send({ path: `${pods}/a`, dryRun: { method: 'PATCH', type: 'merge-patch+json', body: label } }),
    send({ path: `${pods}/b/eviction`, dryRun: { method: 'POST', type: 'json', body: eviction } }),
    send({ path: `${pods}/c`, dryRun: { method: 'DELETE' } }),
  ]);
  expect([replies.map(({ status }) => status), look()]).toEqual([[201, 200, 201, 200], before]);
});

it('a watch sees a pod that has become ready since the list', () => {
  const path = '/api/v1/namespaces/kube-system/pods?fieldSelector=metadata.name%3Da';
  const status = { containerStatuses: [{ name: 'main', ready: true }] };
  const patch = ['patch', '-n', 'kube-system', 'pod/a', '--subresource=status', '-p', JSON.stringify({ status })];
  const script = [
    OWN_DIRECTORY,
    API_ACCESS,
    ASK_FUNCTION,
    'missing=1; kill() { echo seen; command kill "$@"; }; sleep() { echo failed; }',
    askShell([{ name: 'probes', paths: [path], form: ['.metadata.name'] }]),
    watchProbes(path),
    kubectl(...patch),
    watchProbes(path),
    'true',
  ];
  expect(read(script.join('\n'))).toBe('pod/a patched\nseen\n');
});
