// Lists that are longer than a page, from a real API server.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { liveAddonsQuestion, liveAddonsScript, POD_IMAGES } from '../../src/addons/facts/live-addons.ts';
import { readCluster } from '../../src/app/look/observe-fleet.ts';
import { askNode } from '../../src/app/fleet/ask-node.ts';
import { readLists } from '../../src/app/look/read-lists.ts';
import { findSamples } from '../../src/app/refusals/try-calls.ts';
import { API_CLIENT_LISTS, apiClientsOf } from '../../src/facts/api-clients.ts';
import type { ApiLists, Named } from '../../src/facts/api/api-lists.ts';
import { parseTrouble } from '../../src/facts/diagnosis/parse-trouble.ts';
import { TROUBLE_READS } from '../../src/facts/diagnosis/trouble-reads.ts';
import { TROUBLE_SCRIPT } from '../../src/facts/diagnosis/trouble-script.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { coreRef, MANY, patchOf, type ApiWrite } from '../../src/facts/writes/api-write.ts';
import type { Host } from '../../src/hosts/host.ts';
import { readClusterView } from '../../src/operations/audit/run/read-cluster-view.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { hostOn, readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const NODES = Array.from({ length: 101 }, (_, index) => `w-${index}`).sort();
const SECRET = 'must-stay-on-the-node';

const { signal } = new AbortController();
const list = <Lists extends ApiLists>(lists: Lists) => readLists(hostOn(local, { page: 2 }), lists, signal);
const audit = (host: Host) =>
  readClusterView(
    host,
    { server: `https://127.0.0.1:${local.ports.api}`, kubeconfigs: [ADMIN_CONF], etcd: undefined },
    'cp-1',
    signal,
  );
const object = (kind: string, metadata: object, rest: object = {}) => ({ apiVersion: 'v1', kind, metadata, ...rest });

beforeAll(async () => {
  // Without a cache, a token expires when etcd compacts.
  await serveAsControlPlane(local, { 'watch-cache': 'false', 'etcd-compaction-interval': '30s' });
  const revisions = [1, 2, 3].map((version) =>
    object('Secret', {
      name: `release-${version}`,
      labels: { owner: 'helm', name: 'web', version: `${version}`, status: version === 3 ? 'failed' : 'superseded' },
    }),
  );
  const pod = (name: string, kind: string, controller: boolean) =>
    object(
      'Pod',
      { name, ownerReferences: [{ apiVersion: 'apps/v1', kind, name: `of-${name}`, uid: '1', controller }] },
      { spec: { nodeName: 'w-1', containers: [{ name: 'p', image: name }] } },
    );
  const warning = (namespace: string) =>
    object(
      'Event',
      { name: 'e', namespace },
      { type: 'Warning', reason: namespace, message: 'm', involvedObject: { kind: 'Pod', name: 'p', namespace } },
    );
  const items = [
    ...NODES.map((name) => object('Node', { name })),
    ...revisions,
    object(
      'Secret',
      { name: 'z', namespace: 'kube-system', annotations: { copy: SECRET } },
      { stringData: { key: SECRET } },
    ),
    ...[
      pod('a', 'DaemonSet', true),
      pod('b', 'ReplicaSet', false),
      pod('c', 'ReplicaSet', true),
      pod('d', 'ReplicaSet', true),
    ],
    ...['default', 'kube-system'].map(warning),
  ];
  writeFileSync(local.root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', local.root.at('objects.json'));
  local.kubectl(
    'patch',
    'pod',
    'a',
    'b',
    'd',
    '--subresource=status',
    '--type=merge',
    '-p',
    '{"status":{"phase":"Running"}}',
  );
});
afterAll(() => local.remove());

it('a look and an audit see all Nodes', async () => {
  const host = hostOn(local, { page: 40, before: 'etcdctl() { false; }' });
  const views = [await readCluster(toHostId('cp-1'), host, signal), await audit(host)];
  for (const view of views) expect(view.state === 'known' ? Object.keys(view.value.nodes) : view).toEqual(NODES);
});

it('an audit sees all pods of kube-system next to all Nodes', async ({ onTestFinished }) => {
  const spec = { containers: [{ name: 'p', image: 'p' }] };
  const items = NODES.map((name) => object('Pod', { name, namespace: 'kube-system' }, { spec }));
  writeFileSync(local.root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', local.root.at('objects.json'));
  onTestFinished(() => void local.kubectl('delete', '--raw', '/api/v1/namespaces/kube-system/pods'));
  const view = await audit(hostOn(local, { page: 40 }));
  if (view.state !== 'known') throw new Error(view.why);
  expect([Object.keys(view.value.nodes), view.value.pods.map(({ name }) => name)]).toEqual([NODES, NODES]);
});

it('finds workloads that may use the API', async () => {
  for (const name of ['operator', 'web', 'zeta']) local.kubectl('create', 'deployment', name, '--image=none');
  local.kubectl('set', 'serviceaccount', 'deployment/zeta', 'operator');
  local.kubectl('create', 'rolebinding', 'operator', '--clusterrole=view', '--serviceaccount=default:operator');
  expect(apiClientsOf(await list(API_CLIENT_LISTS))).toEqual({
    workloads: ['default/Deployment/zeta'],
    others: [],
    members: [],
  });
});

it("reads Helm's last revision, and the images of all pods", async () => {
  expect(
    (await askNode(hostOn(local, { page: 2 }), liveAddonsQuestion({}), signal)).releases.get('default/web'),
  ).toMatchObject({
    revision: 3,
    status: 'failed',
    wasDeployed: true,
  });
  expect(liveAddonsScript({})).not.toContain('secrets');
  expect((await list({ pods: POD_IMAGES })).pods).toEqual(['a', 'b', 'c', 'd']);
});

it('samples one object of each namespace, and sends only names', async () => {
  const writes: readonly ApiWrite[] = [
    patchOf(coreRef('Secret', MANY)),
    { verb: 'evict', object: coreRef('Pod', MANY), among: { fields: 'spec.nodeName=w-1', labels: 'app notin (x, y)' } },
    { ...patchOf(coreRef('Secret', MANY)), among: { labels: 'none' } },
    { ...patchOf(coreRef('Secret', MANY)), among: { fields: 'unsupported=1' } },
  ];
  let answer = '';
  const host: Pick<Host, 'read' | 'api'> = {
    read: async (script) => (answer += readOn(local, script.replace(/^PAGE=500/m, 'PAGE=2'))),
    api: (call, options) => (expect(call.path).not.toContain('secrets'), hostOn(local, { page: 2 }).api(call, options)),
  };
  const samples = await findSamples(writes, { host, signal });
  expect(samples.map((some) => some?.map(({ object: { namespace, name } }) => `${namespace}/${name}`))).toEqual([
    ['default/release-1', 'kube-system/z'],
    ['default/d', 'default/d', 'default/of-d'],
    [],
    undefined,
  ]);
  expect(answer).not.toContain(SECRET);
});

it('an explanation has the warnings of all namespaces', async () => {
  const asked = { script: TROUBLE_SCRIPT, reads: TROUBLE_READS, parse: parseTrouble, timeoutMs: 60_000 };
  const { warnings, unread } = await askNode(hostOn(local), { id: 'trouble', ...asked }, signal);
  expect([warnings.map(({ reason }) => reason).sort(), unread]).toEqual([['default', 'kube-system'], undefined]);
});

it('starts a list again whose token has expired', async () => {
  const lists = { nodes: { path: '/api/v1/nodes', keep: ({ metadata }: Named) => [metadata.name] } };
  // The second request waits until etcd has compacted. A Node goes meanwhile, which the first page had.
  const host = hostOn(local, { page: 60 });
  const statuses: number[] = [];
  const api: Host['api'] = async (call, options) => {
    if (statuses.length === 1) {
      local.kubectl('delete', 'node', 'w-0');
      const hasExpired = async () => (await host.api(call, options)).status !== 200 || undefined;
      await pollUntil(hasExpired, { what: 'a compaction', deadlineMs: 120_000, everyMs: 1000 });
    }
    const reply = await host.api(call, options);
    statuses.push(reply.status);
    return reply;
  };
  expect([(await readLists({ api }, lists, signal)).nodes, statuses]).toEqual([NODES.slice(1), [200, 410, 200, 200]]);
});
