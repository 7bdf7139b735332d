import { expect } from 'vitest';
import { changedFields, fieldsIn } from '../../src/addons/run/object-fields.ts';
import type { AddonPlan } from '../../src/addons/run/plan-addons.ts';
import type { ObjectChangeJson } from '../../src/contract/addon-change.ts';
import { below, isWorkload, itemsOf, objectWords, refOf, textOf, type ApiObject } from '../../src/model/api-object.ts';
import { pollUntil } from '../../src/util/poll.ts';
import type { AddonBench } from './addon-bench.ts';

/** By `objectWords`. */
type Objects = ReadonlyMap<string, ApiObject>;

/** The API server writes these itself. */
const OF_SERVER = /^(events|leases|ipaddresses|componentstatuses|endpoints|endpointslices)$/;
const BOOKKEEPING_LABELS = ['kubewright.dev/addon', 'kube-aggregator.kubernetes.io/automanaged'];

const isBookkeeping = ({ type, metadata: { labels = {} } }: ApiObject): boolean =>
  type === 'helm.sh/release.v1' || BOOKKEEPING_LABELS.some((label) => label in labels);

async function listed(bench: AddonBench, path: string, key = 'items'): Promise<readonly unknown[]> {
  // The API server answers 429 while it fills its cache for a new kind.
  const ask = async (): Promise<unknown> => {
    const body = (await bench.api(path)) ?? {};
    return below(body, 'code') === 429 ? undefined : body;
  };
  const answer = await pollUntil(ask, { what: path, deadlineMs: 60_000, everyMs: 200 });
  // No pod serves an aggregated API here, and the kind of a deleted CRD may go at any time.
  expect([undefined, 404, 503], path).toContain(below(answer, 'code'));
  return itemsOf(below(answer, key));
}

async function objectsIn(bench: AddonBench, apiVersion: string): Promise<readonly ApiObject[]> {
  const root = `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}`;
  const resources = (await listed(bench, root, 'resources')) as { name: string; kind: string; verbs: string[] }[];
  const lists = resources
    .filter(({ name, verbs }) => verbs.includes('list') && !OF_SERVER.test(name))
    .map(async ({ name, kind }) => {
      const items = (await listed(bench, `${root}/${name}`)) as ApiObject[];
      return items.map((item) => ({ ...item, apiVersion, kind }));
    });
  return (await Promise.all(lists)).flat();
}

/** Asks for every kind, so that the result does not depend on what the plan knows. */
async function allObjects(bench: AddonBench): Promise<Objects> {
  const groups = await listed(bench, '/apis', 'groups');
  // The preferred version comes last, and so wins.
  const versions = groups.flatMap((group) => itemsOf(below(group, 'versions')).toReversed());
  const names = ['v1', ...versions.map((version) => textOf(below(version, 'groupVersion')))];
  const all = (await Promise.all(names.map((name) => objectsIn(bench, name)))).flat();
  const lasting = all.filter((each) => !isBookkeeping(each) && !('deletionTimestamp' in each.metadata));
  return new Map(lasting.map((object) => [objectWords(refOf(object)), object]));
}

const TIME = '2026-01-01T00:00:00Z';
const COMPLETE = {
  startTime: TIME,
  completionTime: TIME,
  succeeded: 1,
  conditions: ['SuccessCriteriaMet', 'Complete'].map((type) => ({ type, status: 'True' })),
};

/** Completes the Jobs among the hooks, and lets deleted claims and StatefulSets go. */
async function actAsControllers(bench: AddonBench): Promise<false> {
  const kinds = { jobs: '/apis/batch/v1', persistentvolumeclaims: '/api/v1', statefulsets: '/apis/apps/v1' };
  for (const [plural, root] of Object.entries(kinds))
    for (const { metadata, status } of (await listed(bench, `${root}/${plural}`)) as ApiObject[]) {
      const path = `${root}/namespaces/${metadata.namespace}/${plural}/${metadata.name}`;
      const isHookJob = plural === 'jobs' && metadata.annotations?.['helm.sh/hook'] !== undefined;
      if ('deletionTimestamp' in metadata) await bench.api(path, { metadata: { finalizers: null } });
      else if (isHookJob && below(status, 'conditions') === undefined)
        await bench.api(`${path}/status`, { status: COMPLETE });
    }
  return false;
}

function fieldMismatches(
  [before, after]: readonly [ApiObject, ApiObject],
  named: ObjectChangeJson | undefined,
  isRandom: (path: string) => boolean,
): readonly string[] {
  if (named?.unchecked !== undefined) return [];
  const changed = changedFields(fieldsIn(before), fieldsIn(after));
  const { fields = [], moreFields = 0, restarts = false } = named ?? {};
  const covers = (shown: string, path: string): boolean =>
    shown.includes('(hidden)') ? path.startsWith(shown.split('(hidden)')[0]!) : shown === path;
  const unnamed = changed.filter(({ path }) => !isRandom(path) && !fields.some((each) => covers(each.path, path)));
  const missing = fields.filter(
    ({ path, to }) => !changed.some((each) => covers(path, each.path) && (to === '(hidden)' || to === each.to)),
  );
  const hasRestarted = isWorkload(after) && changed.some(({ path }) => path.startsWith('spec.template.'));
  return [
    ...(unnamed.length === moreFields ? [] : unnamed.map(({ path }) => `${path} changed without being named`)),
    ...missing.map(({ path, to }) => `${path} did not become ${to ?? 'absent'}`),
    ...(hasRestarted === restarts ? [] : [hasRestarted ? 'restarted without being named' : 'did not restart']),
  ];
}

function outcomeOf(before: ApiObject | undefined, after: ApiObject | undefined): string {
  if (before === undefined) return after === undefined ? 'absent' : 'create';
  if (after === undefined) return 'delete';
  return before.metadata.uid === after.metadata.uid ? 'stay' : 'replace';
}

function mismatches({ changes, work }: AddonPlan, before: Objects, after: Objects): readonly string[] {
  const named = new Map(changes.flatMap(({ objects }) => objects.map((each) => [each.object, each] as const)));
  const random = new Set(changes.flatMap(({ regenerated }) => regenerated));
  const hooks = changes.flatMap((change) => change.hooks);
  // The plan names new hooks in their own list, and the namespace of an entry in its step.
  const isNamedElsewhere = ({ kind, metadata: { name } }: ApiObject): boolean =>
    hooks.some((hook) => hook.startsWith(`${kind} ${name} (`)) ||
    (kind === 'Namespace' && work.some(({ about }) => about.namespace === name));
  return [...new Set([...before.keys(), ...after.keys(), ...named.keys()])].flatMap((words) => {
    const [old, now, change] = [before.get(words), after.get(words), named.get(words)];
    const outcome = outcomeOf(old, now);
    const planned = change === undefined || ['update', 'keep'].includes(change.change) ? 'stay' : change.change;
    if (change === undefined && ['create', 'stay'].includes(outcome) && isNamedElsewhere(now!)) return [];
    if (outcome !== planned) return [`${words}: the plan says ${planned}, but the result is ${outcome}`];
    const isUntouched = below(old, 'metadata', 'resourceVersion') === below(now, 'metadata', 'resourceVersion');
    if (outcome !== 'stay' || (isUntouched && change === undefined)) return [];
    const lines = fieldMismatches([old!, now!], change, (path) => random.has(`${words} ${path}`));
    return lines.map((line) => `${words}: ${line}`);
  });
}

/** Runs a plan. Returns each change in the cluster that it did not name, and each named one that did not happen. */
export async function runAndCompare(bench: AddonBench, plan: AddonPlan): Promise<readonly string[]> {
  const before = await allObjects(bench);
  const { exitCode, output } = await bench.run(plan, () => actAsControllers(bench), 300);
  if (exitCode !== 0) throw new Error(`a step ended with ${exitCode}:\n${output}`);
  return mismatches(plan, before, await allObjects(bench));
}

/** Plans and applies one stage. Fails unless the cluster changes exactly as the plan says. */
export async function applyAsPlanned(
  bench: AddonBench,
  ...request: Parameters<AddonBench['plan']>
): Promise<AddonPlan> {
  const plan = await bench.plan(...request);
  expect(await runAndCompare(bench, plan)).toEqual([]);
  return plan;
}
