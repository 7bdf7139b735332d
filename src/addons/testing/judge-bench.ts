import { EXAMPLE_ABOUT } from './addon-examples.ts';
import type { AddonRecords } from '../facts/addon-records.ts';
import type { DryRun } from '../facts/dry-run.ts';
import { NOTHING_LIVE, type LiveAddons, type ReleaseFact } from '../facts/live-addons.ts';
import { type ListedObject } from '../facts/object-listing.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { stableKinds } from '../../model/api-kinds.ts';
import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import type { Prepared } from '../run/addon-about.ts';
import { judgeAddons } from '../run/judge-addons.ts';
import type { Rendering } from '../run/rendering.ts';
import { addonStatusOf } from '../run/addon-status.ts';

export function entryOf(spec: string): AddonSpec {
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const [addon] = result.cluster.addonSpecs ?? [];
  if (addon === undefined) throw new Error('the file has no add-on');
  return addon;
}

export const SHOP = entryOf('addons: { charts: { shop: { chart: shop, namespace: shop } } }');
export const KINDS = [...stableKinds, { apiVersion: 'example.com/v1', kind: 'Cart', isNamespaced: true }].map(
  (each) => ({
    ...each,
    plural: `${each.kind.toLowerCase()}s`,
  }),
);
export const OWN: ReleaseFact = { revision: 2, status: 'failed', isOwn: true, secretsDigest: '', wasDeployed: true };

export const inShop = (apiVersion: string, kind: string, name: string, rest: object = {}): ApiObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace: 'shop' },
  ...rest,
});
export const annotated = (object: ApiObject, annotations: Readonly<Record<string, string>>): ApiObject => ({
  ...object,
  metadata: { ...object.metadata, uid: 'u1', annotations },
});
export const ofRelease = (object: ApiObject, namespace = 'shop'): ApiObject =>
  annotated(object, { 'meta.helm.sh/release-name': 'shop', 'meta.helm.sh/release-namespace': namespace });
export const byIdentity = (...objects: readonly ListedObject[]): LiveAddons['objects'] =>
  new Map(objects.map((each) => [identityOf(each.ref), each]));
export const rejected = (...causes: readonly string[]): DryRun['result'] => ({
  code: 422,
  message: `it is invalid: ${causes.join(', ')}`,
  causes,
});
export const CANNOT_CHANGE = 'Invalid value: "a": field is immutable';

export const settings = inShop('v1', 'ConfigMap', 'settings');
export const claim = inShop('v1', 'PersistentVolumeClaim', 'data');

export interface Situation {
  readonly entry?: AddonSpec;
  readonly records?: AddonRecords;
  readonly live?: Partial<LiveAddons>;
  readonly runs?: readonly (readonly [ApiObject, DryRun['result']])[];
}

/** The verdicts for one entry with this rendering, and for the records without an entry. */
export function judge(
  some: Partial<Rendering>,
  { entry = SHOP, records = {}, live: seen = {}, runs = [] }: Situation = {},
) {
  const live = { ...NOTHING_LIVE, kinds: KINDS, ...seen };
  const inputs = { entry, files: new Map(), remote: undefined, values: {}, secrets: [], digest: 'new' };
  const rendering = { version: '', first: [], others: [settings], hooks: [], random: [], hidden: [], ...some };
  const prepared: Prepared = {
    ...addonStatusOf(inputs, records[entry.name], live),
    rendering,
    about: EXAMPLE_ABOUT,
    pin: undefined,
  };
  const dryRuns = new Map(
    runs.map(([object, result]) => [identityOf(refOf(object)), { live: object, result, conflicts: [] }]),
  );
  const verdicts = judgeAddons([prepared], { records, live, dryRuns, isRunning: true });
  const [first] = verdicts;
  if (first === undefined) throw new Error('the add-on has no verdict');
  return {
    work: first.work,
    objects: verdicts.flatMap(({ change }) => change.objects),
    words: verdicts.flatMap(({ change }) => change.objects.map((each) => `${each.change} ${each.object}`)),
    flags: verdicts.flatMap(({ consents }) => consents.map(({ code }) => code)),
    problems: verdicts.flatMap(({ problems }) => problems),
  };
}
