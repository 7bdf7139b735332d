import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ASK_FUNCTION, askShell } from '../../src/facts/api/api-questions.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { clusterScript } from '../../src/facts/observe/cluster-script.ts';
import { parseCluster } from '../../src/facts/observe/parse-cluster.ts';
import { sectionsOf } from '../../src/facts/observe/sections.ts';
import { watchProbes } from '../../src/facts/pod-view/await-probes.ts';
import { OWN_DIRECTORY } from '../../src/facts/section-script.ts';
import { clusterViewScript } from '../../src/operations/audit/facts/cluster-view-script.ts';
import { parseClusterView } from '../../src/operations/audit/facts/parse-cluster-view.ts';
import { watchedObjects } from '../../src/parts/lists-of.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { API_ACCESS } from '../../src/shell/api-requests.ts';
import { kubectl } from '../../src/shell/kubectl.ts';
import { readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const SECRET = '0123456789abcdef';
const object = (kind: string, name: string) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'kube-system' },
});
/** Every list of pods then has several pages. */
const read = (script: string): string => readOn(local, script.replaceAll('limit=500', 'limit=2'));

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

it('a plan reads all pages from a real API server, and no secret', () => {
  const answer = read(`etcdctl() { false; }\n${clusterScript(watchedObjects())}`);
  const uid = local.kubectl('get', 'namespace', 'kube-system', '-o', 'jsonpath={.metadata.uid}');
  expect(parseCluster(answer, toHostId('cp-1'), watchedObjects())).toMatchObject({
    value: { uid, bootstrapTokens: [{ id: 'abcdef' }], isClusterInfoPrivate: true, objects: {} },
  });
  expect(
    sectionsOf(answer)
      .get('pods')
      ?.match(/node-./g),
  ).toEqual(['node-a', 'node-b', 'node-c']);
  expect([...sectionsOf(answer).values()].join()).not.toContain(btoa(SECRET));
});

it('an audit sees the same with curl and with kubectl', () => {
  const server = `https://127.0.0.1:${local.ports.api}`;
  const script = clusterViewScript({ server, kubeconfigs: [ADMIN_CONF], etcd: undefined });
  const without = (program: string) => parseClusterView(readOn(local, `${program}() { false; }\n${script}`), 'cp-1');
  const seen = parseClusterView(read(script), 'cp-1');
  const pods = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];
  expect(seen).toMatchObject({ value: { pods, webhooks: [{ isServed: false }], unservedApis: [] } });
  expect(without('curl')).toEqual(seen);
  expect(without('kubectl')).toMatchObject({ value: { pods } });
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
