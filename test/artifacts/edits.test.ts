// The script, the dry run, the goal and the prediction of each edit, against a real API server.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { editExamples } from '../../src/actions/edits/testing/edit-examples.ts';
import { kindOf } from '../../src/actions/kinds.ts';
import { readCluster } from '../../src/app/look/observe-fleet.ts';
import { tryCalls } from '../../src/app/refusals/try-calls.ts';
import { attemptAnnotation } from '../../src/facts/attempts.ts';
import type { ClusterFacts } from '../../src/facts/cluster-facts.ts';
import { OLD_ANNOTATIONS } from '../../src/facts/node-record.ts';
import type { View } from '../../src/facts/snapshot.ts';
import { dryRunCall } from '../../src/facts/writes/write-calls.ts';
import { unknown } from '../../src/plan/fact.ts';
import { toHostId, type TextRef } from '../../src/plan/plan.ts';
import { configMapEntry } from '../../src/actions/kinds/config-map-entry.ts';
import { sharedEntryOf } from '../../src/actions/kinds/shared-entry.ts';
import { ANONYMOUS_BINDING } from '../../src/facts/probes/cluster-info-access.ts';
import { copyNameOf } from '../../src/model/config-map-copy.ts';
import { foreign } from '../../src/model/foreign.ts';
import { constant } from '../../src/model/scope.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { hostOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const ATTEMPT = attemptAnnotation('kubelet');
const NOT_FOUND = 404;

const { signal } = new AbortController();

async function look(): Promise<View> {
  const host = hostOn(local, { before: 'etcdctl() { false; }' });
  return { host: unknown('not asked'), cluster: await readCluster(toHostId('cp-1'), host, signal) };
}

function factsIn({ cluster }: View): ClusterFacts {
  if (cluster.state !== 'known') throw new Error(cluster.why);
  return cluster.value;
}

/** kubectl puts a new taint first. */
const sorted = (taints: readonly { readonly key: string; readonly value?: string; readonly effect: string }[] = []) =>
  taints.map(({ key, value = '', effect }) => `${key}=${value}:${effect}`).toSorted();

function editedIn(view: View): object {
  const { nodes, configMaps, bootstrapTokens } = factsIn(view);
  return {
    nodes: Object.values(nodes).map((node) => ({ ...node, taints: sorted(node.taints) })),
    configMaps,
    bootstrapTokens,
  };
}

interface NodeJson {
  readonly metadata: { readonly labels?: object; readonly annotations?: object };
  readonly spec: { readonly taints?: Parameters<typeof sorted>[0]; readonly unschedulable?: boolean };
}

function nodeAfter(...words: readonly string[]): object {
  const { metadata, spec } = JSON.parse(local.kubectl(...words, '-o', 'json')) as NodeJson;
  return [metadata.labels, metadata.annotations, sorted(spec.taints), spec.unschedulable];
}

/** Sends the dry runs as a run does. Returns what each Node would be after them. */
async function dryRun(action: Action, before: View): Promise<ReadonlyMap<string, object>> {
  const writes = kindOf(action).writes({ texts: {}, nodes: factsIn(before).nodes });
  const replies = await tryCalls(writes.map(dryRunCall), { host: hostOn(local), signal });
  const statuses = replies.map((reply) => reply?.status ?? 0);
  expect(statuses.filter((status) => status === 0 || (status >= 300 && status !== NOT_FOUND))).toEqual([]);
  return new Map(
    writes
      .filter(({ verb, object }) => verb === 'patch' && object.kind === 'Node')
      .map(({ object: { name }, body }) => [
        name,
        nodeAfter('patch', 'node', name, '--dry-run=server', '-p', JSON.stringify(body)),
      ]),
  );
}

let now: View | undefined;

beforeAll(async () => {
  await serveAsControlPlane(local);
  local.root.standIn('systemctl');
  const annotations = { [OLD_ANNOTATIONS.labels]: 'disk', [ATTEMPT]: 'a' };
  const metadata = { namespace: 'kube-system' };
  const items = [
    ...['w-1', 'w-2'].map((name) => ({ apiVersion: 'v1', kind: 'Node', metadata: { name, annotations } })),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...metadata, name: 'kubewright' }, data: { other: 'stays' } },
    {
      ...{ apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, name: 'bootstrap-token-abcdef' } },
      ...{ type: 'bootstrap.kubernetes.io/token', stringData: { 'token-id': 'abcdef' } },
    },
  ];
  const file = local.root.at('objects.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', file);
});
afterAll(() => local.remove());

it('deletes the attempts of many nodes', async () => {
  expect(await local.run({ kind: 'attempts-closed', topic: 'kubelet', nodes: ['w-1', 'w-2'] })).toMatchObject({
    exitCode: 0,
  });
  now = await look();
  expect(Object.values(factsIn(now).nodes).map(({ annotations }) => ATTEMPT in annotations)).toEqual([false, false]);
});

it.each(editExamples)('$kind does what its dry run and its prediction say (%#)', async (action) => {
  const [kind, before] = [kindOf(action), now ?? (await look())];
  const progressOn = (view: View) => kind.progress({ read: (key) => key.pick(view) });
  const tried = await dryRun(action, before);
  const run = await local.run(action);
  now = await look();
  expect(run).toMatchObject({ exitCode: 0 });
  expect([progressOn(before), progressOn(now)]).toEqual(['absent', 'done']);
  expect(editedIn(kind.predict(before))).toEqual(editedIn(now));
  for (const [name, node] of tried) expect(node).toEqual(nodeAfter('get', 'node', name));
});

it("rejects an object with an unknown field, without kubectl's validation", async () => {
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'typo' }, dta: {} });
  const objects = { text: sha256(text) };
  const action = { kind: 'objects', title: 'a', objects, digestHolder: 'default/ConfigMap/typo', digest: '' } as const;
  const { exitCode, output } = await local.run(action, { [objects.text]: text });
  expect([exitCode, output]).toEqual([1, expect.stringContaining('.dta: field not declared in schema')]);
});

it('publishes and hides cluster-info', async () => {
  const binding = (): string =>
    local.kubectl(
      '-n',
      'kube-public',
      'get',
      'rolebinding',
      ANONYMOUS_BINDING,
      '--ignore-not-found',
      '-o',
      'jsonpath={.roleRef.name} {.subjects[*].name}',
    );
  expect(await local.run({ kind: 'cluster-info-access', isPrivate: false })).toMatchObject({ exitCode: 0 });
  expect(binding().trim()).toBe(`${ANONYMOUS_BINDING} system:anonymous`);
  expect(await local.run({ kind: 'cluster-info-access', isPrivate: true })).toMatchObject({ exitCode: 0 });
  expect(binding()).toBe('');
});

it('changes an entry with each kind, and keeps its old texts', async () => {
  const system = (...words: readonly string[]): string => local.kubectl('-n', 'kube-system', ...words);
  const entriesOf = (name: string): unknown => JSON.parse(system('get', 'configmap', name, '-o', 'jsonpath={.data}'));
  const texts: Record<string, string> = {};
  const add = (text: string): TextRef => ((texts[sha256(text)] = text), { text: sha256(text) });
  const entry = { configMap: 'kube-system/kubeadm-config', key: 'ClusterConfiguration' };
  const [first, second, third] = ['a: "1"\n', 'a: é $HOME\n', 'a: 3\n'] as const;
  system('delete', 'configmap', 'kubeadm-config', 'kubewright', '--ignore-not-found');
  system('create', 'configmap', 'kubeadm-config', `--from-literal=${entry.key}=${first}`, '--from-literal=other=stays');
  const patched = configMapEntry({ ...entry, was: foreign(first), text: constant(second) }, add);
  const changes: readonly (readonly [Action, string])[] = [
    [{ kind: 'adoption-state', state: 'begun' }, first],
    [patched, second],
    [sharedEntryOf({ ...entry, text: constant(third) }, second, add), third],
    [{ kind: 'entry-restored', ...entry }, first],
  ];
  for (const [action, text] of changes) {
    const { exitCode, output } = await local.run(action, texts);
    expect(exitCode, output).toBe(0);
    expect(entriesOf('kubeadm-config')).toEqual({ [entry.key]: text, other: 'stays' });
  }
  for (const old of [first, second])
    expect(entriesOf(copyNameOf(entry.configMap, sha256(old)))).toEqual({ [entry.key]: old });
});
