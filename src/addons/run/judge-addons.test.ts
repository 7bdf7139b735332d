import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { EXAMPLE_ABOUT } from '../testing/addon-examples.ts';
import type { AddonRecord, AddonRecords } from '../facts/addon-records.ts';
import type { DryRun } from '../facts/dry-run.ts';
import { NOTHING_LIVE, type LiveAddons, type ReleaseFact } from '../facts/live-addons.ts';
import { parseListing, type ListedObject } from '../facts/object-listing.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { stableKinds } from '../../model/api-kinds.ts';
import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { addonActions } from '../plan/addon-actions.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import type { Prepared } from './addon-about.ts';
import { judgeAddons } from './judge-addons.ts';
import { withPlainData } from './object-fields.ts';
import { readLive } from './read-addons.ts';
import type { Rendering } from './rendering.ts';
import { addonStatusOf } from './addon-status.ts';
import { objectsLeavingCharts, secondPlugins } from './whole-problems.ts';

function entryOf(spec: string): AddonSpec {
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.cluster.addonEntries![0]!;
}

const SHOP = entryOf('addons: { charts: { shop: { chart: shop, namespace: shop } } }');
const KINDS = [...stableKinds, { apiVersion: 'example.com/v1', kind: 'Cart', isNamespaced: true }].map((each) => ({
  ...each,
  plural: `${each.kind.toLowerCase()}s`,
}));
const OWN: ReleaseFact = { revision: 2, status: 'failed', isOwn: true, secretsDigest: '', wasDeployed: true };

const inShop = (apiVersion: string, kind: string, name: string, rest: object = {}): ApiObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace: 'shop' },
  ...rest,
});
const annotated = (object: ApiObject, annotations: Readonly<Record<string, string>>): ApiObject => ({
  ...object,
  metadata: { ...object.metadata, uid: 'u1', annotations },
});
const ofRelease = (object: ApiObject, namespace = 'shop'): ApiObject =>
  annotated(object, { 'meta.helm.sh/release-name': 'shop', 'meta.helm.sh/release-namespace': namespace });
const listed = (object: ApiObject, release = ''): ListedObject => ({
  ref: refOf(object),
  uid: 'u1',
  resourceVersion: '1',
  release,
  isKept: false,
  pods: { ready: 0, wanted: 0 },
  fields: {},
});
const byIdentity = (...objects: readonly ListedObject[]): LiveAddons['objects'] =>
  new Map(objects.map((each) => [identityOf(each.ref), each]));
const recordOf = (changes: Partial<AddonRecord> = {}): AddonRecord => ({
  about: EXAMPLE_ABOUT,
  digest: '',
  objects: [],
  pending: [],
  ...changes,
});
const rejected = (...causes: readonly string[]): DryRun['result'] => ({
  code: 422,
  message: `it is invalid: ${causes.join(', ')}`,
  causes,
});
const CANNOT_CHANGE = 'Invalid value: "a": field is immutable';

const settings = inShop('v1', 'ConfigMap', 'settings');
const claim = inShop('v1', 'PersistentVolumeClaim', 'data');

interface Situation {
  readonly entry?: AddonSpec;
  readonly records?: AddonRecords;
  readonly live?: Partial<LiveAddons>;
  readonly runs?: readonly (readonly [ApiObject, DryRun['result']])[];
}

/** The verdicts for one entry with this rendering, and for the records without an entry. */
function judge(some: Partial<Rendering>, { entry = SHOP, records = {}, live: seen = {}, runs = [] }: Situation = {}) {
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
  return {
    work: verdicts[0]!.work,
    objects: verdicts.flatMap(({ change }) => change.objects),
    words: verdicts.flatMap(({ change }) => change.objects.map((each) => `${each.change} ${each.object}`)),
    flags: verdicts.flatMap(({ consents }) => consents.map(({ code }) => code)),
    problems: verdicts.flatMap(({ problems }) => problems),
  };
}

describe('a release that somebody else has made', () => {
  const base64 = (bytes: string | Buffer): string => Buffer.from(bytes).toString('base64');
  const answer = (sections: Readonly<Record<string, string>>): string =>
    JSON.stringify(
      Object.fromEntries(
        Object.entries(sections).flatMap(([name, text]): [string, string | number][] => [
          [name, base64(text)],
          [`${name}.exit`, 0],
        ]),
      ),
    );

  /** A control plane whose release has a claim. It lists the claim only if the script asks for it. */
  async function liveOf(
    entries: readonly AddonSpec[],
    records: AddonRecords = {},
  ): Promise<LiveAddons & { readonly roundTrips: number }> {
    const manifest = '# Source: claim.yaml\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: data }\n';
    const secret = {
      metadata: { namespace: 'shop', labels: { name: 'shop', version: '1', status: 'deployed' } },
      data: { release: base64(base64(gzipSync(JSON.stringify({ manifest })))) },
    };
    const secrets = JSON.stringify({ items: [secret] });
    let roundTrips = 0;
    const read = (script: string): Promise<string> => {
      roundTrips += 1;
      const objects = script.includes('{"name":"data","namespace":"shop"}')
        ? 'v1\tPersistentVolumeClaim\tshop\tdata\tu1\t1\tshop/shop\t\t\t\t\n'
        : '';
      return Promise.resolve(
        answer({ objects, releases: secrets, core: '{}', groups: '{}', images: '', release0: secrets }),
      );
    };
    return {
      ...(await readLive({ read }, { entries, records }, new AbortController().signal)),
      kinds: KINDS,
      roundTrips,
    };
  }

  it('loses a claim by a takeover only with --allow, and the record lists it until then', async () => {
    const { words, flags, work } = judge({}, { live: await liveOf([SHOP]) });
    expect(words).toContain('delete PersistentVolumeClaim shop/data');
    expect(flags).toEqual(['take-over', 'delete-claims']);
    expect(work).toMatchObject({ pending: [refOf(claim), refOf(settings)] });
  });

  it('loses it by a removal only with --allow', async () => {
    const records = { shop: recordOf({ digest: 'old' }) };
    const entry = entryOf('addons: { manifests: { other: { path: other } } }');
    expect(judge({}, { entry, records, live: await liveOf([entry], records) }).flags).toEqual([
      'remove-addon',
      'delete-claims',
    ]);
  });

  it('cannot give it to another add-on, because Helm would delete it', async () => {
    const problems = objectsLeavingCharts(
      [SHOP],
      {},
      [{ name: 'base', objects: [refOf(claim)] }],
      await liveOf([SHOP]),
    );
    expect(problems).toEqual([
      expect.stringContaining('PersistentVolumeClaim shop/data moves from the chart shop to base'),
    ]);
  });

  it('is not read after a handover', async () => {
    expect((await liveOf([{ ...SHOP, isBootstrapOnly: true }])).roundTrips).toBe(1);
  });
});

describe('an object of a release with the same name in another namespace', () => {
  const role: ApiObject = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: 'shop' },
  };
  const releases = new Map([['shop/shop', OWN]]);

  it('needs a takeover', () => {
    const theirs = ofRelease(role, 'staging');
    const { flags, work } = judge(
      { others: [role] },
      { records: { shop: recordOf() }, live: { releases }, runs: [[theirs, { object: theirs }]] },
    );
    expect([flags, work]).toMatchObject([['take-over'], { takesOver: true }]);
  });

  it('is not pruned', () => {
    const live = { releases, objects: byIdentity(listed(role, 'staging/shop'), listed(claim, 'shop/shop')) };
    const { words } = judge({}, { records: { shop: recordOf({ pending: [refOf(role), refOf(claim)] }) }, live });
    expect(words.slice(1)).toEqual(['delete PersistentVolumeClaim shop/data', 'keep ClusterRole shop']);
  });
});

describe('a replacement', () => {
  const situation = (live: ApiObject, result: DryRun['result']): Situation => ({
    live: { releases: new Map([['shop/shop', OWN]]) },
    runs: [[ofRelease(live), result]],
  });

  it.each<[string, DryRun['result']]>([
    ['an immutable field', rejected(CANNOT_CHANGE)],
    ['the value of a PriorityClass', rejected('Forbidden: may not be changed in an update.')],
    [
      'a smaller claim of another class',
      rejected('Forbidden: spec is immutable after creation', 'Forbidden: field can not be less than status.capacity'),
    ],
    [
      "a webhook's word",
      { code: 400, message: 'admission webhook "a" denied the request: size is immutable', causes: [] },
    ],
  ])('is planned for %s', (_name, result) =>
    expect(judge({}, situation(settings, result))).toMatchObject({ flags: ['replace'], problems: [] }),
  );

  it.each<[string, DryRun['result']]>([
    [
      'is wrong in another way too',
      rejected('Invalid value: {"app":"a"}: `selector` does not match template `labels`', CANNOT_CHANGE),
    ],
    ['only has the word in a value', rejected('Unsupported value: "immutable": supported values: "Always"')],
    [
      'only has the word in its name',
      { code: 403, message: 'configmaps "immutable-settings" is forbidden: exceeded quota', causes: [] },
    ],
  ])('is not planned for an object that %s', (_name, result) => {
    expect(judge({}, situation(settings, result))).toMatchObject({
      flags: [],
      problems: [expect.stringContaining('the API server rejects')],
    });
  });

  describe('of an immutable Secret with a random key', () => {
    const secret = (data: object, rest: object = {}): ApiObject =>
      inShop('v1', 'Secret', 'login', { immutable: true, data, ...rest });
    const LOOKS_UP = '{{ $old := lookup "v1" "Secret" .Release.Namespace "login" }}';
    const judged = (template: string, object: ApiObject, old: object = { key: 'b2xk', user: 'YQ==' }) =>
      judge(
        { others: [object], random: [{ object: refOf(object), path: 'data.key' }], archive: gzipSync(template) },
        situation(secret(old, { type: 'Opaque' }), rejected('Forbidden: field is immutable when `immutable` is set')),
      );
    const same = { key: 'bmV3', user: 'YQ==' };

    it('is not planned if the chart reads from the cluster', () => {
      expect(judged(LOOKS_UP, secret(same))).toMatchObject({
        flags: [],
        problems: [],
        objects: [],
        work: { replaced: [] },
      });
    });

    it('is not planned for a new label', () => {
      const labelled = secret(same, { metadata: { name: 'login', namespace: 'shop', labels: { chart: '2' } } });
      expect(judged(LOOKS_UP, labelled)).toMatchObject({
        flags: [],
        objects: [{ change: 'update', fields: [{ path: 'metadata.labels.chart', to: '"2"' }] }],
      });
    });

    it.each([
      ['the chart never reads from the cluster', '{{ randAlphaNum 8 }}', same, undefined],
      ['another key changes', LOOKS_UP, { ...same, user: 'Yg==' }, undefined],
      ['another key leaves', LOOKS_UP, { key: same.key }, undefined],
      ['the random key is new', LOOKS_UP, same, { user: same.user }],
    ])('is planned if %s', (_name, template, data, old) =>
      expect(judged(template, secret(data), old).flags).toEqual(['replace']),
    );
  });

  it('hides a Secret that has a key without a value', () => {
    const secret = inShop('v1', 'Secret', 'login', { stringData: { password: 'hunter2', token: null } });
    const { objects } = judge(
      { others: [secret] },
      situation(inShop('v1', 'Secret', 'login'), rejected(CANNOT_CHANGE)),
    );
    expect(objects[0]?.fields).toContainEqual({ path: 'data.password', to: '(hidden)' });
    expect(JSON.stringify(objects)).not.toContain('hunter2');
    expect(withPlainData(secret)['data']).toEqual({ password: 'aHVudGVyMg==', token: '' });
  });

  it.each([
    ['Delete', ['replace', 'delete-claims']],
    ['Retain', ['replace']],
  ])('of a StatefulSet with the policy %s for its claims needs %j', (policy, flags) => {
    const set = inShop('apps/v1', 'StatefulSet', 'db');
    const usual = situation(set, rejected(CANNOT_CHANGE));
    const objects = byIdentity(
      ...parseListing(`apps/v1\tStatefulSet\tshop\tdb\tu1\t1\tshop/shop\t\t1\t1\t${policy}\thelm={}\t\n`),
    );
    expect(judge({ others: [set] }, { ...usual, live: { ...usual.live, objects } }).flags).toEqual(flags);
  });

  it('hides random values', () => {
    const withKey = (key: string): ApiObject => ({ ...settings, data: { key } });
    const { objects } = judge(
      { others: [withKey('new')], random: [{ object: refOf(settings), path: 'data.key' }] },
      situation(withKey('hunter2'), rejected(CANNOT_CHANGE)),
    );
    expect(objects[0]?.fields).toEqual([{ path: 'data.key', from: '(hidden)', to: '(hidden)' }]);
  });
});

describe('a claim and its volume', () => {
  const bound = { spec: { claimRef: { namespace: 'shop', name: 'data' } }, status: { phase: 'Bound' } };
  const volume: ApiObject = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'share' }, ...bound };
  const changing = (changed: ApiObject, others: readonly ApiObject[]) => {
    const runs = others.map(
      (object) =>
        [ofRelease(object), object === changed ? rejected(CANNOT_CHANGE) : { object: ofRelease(object) }] as const,
    );
    return judge({ others }, { live: { releases: new Map([['shop/shop', OWN]]) }, runs });
  };

  it.each([claim, volume])('are replaced together if the $kind changes, and the pods restart', (changed) => {
    const { work, objects, flags } = changing(changed, [volume, claim]);
    expect(addonActions(work).slice(1, 3)).toMatchObject([
      { action: { object: refOf(claim), ownPods: [] } },
      { action: { object: refOf(volume) } },
    ]);
    expect([objects, flags]).toMatchObject([
      [{ change: 'replace' }, { change: 'replace', restarts: true }],
      ['replace', 'delete-claims'],
    ]);
  });

  it('are not replaced if the claim belongs to somebody else', () => {
    expect(changing(volume, [volume]).problems).toEqual([
      expect.stringContaining('PersistentVolumeClaim shop/data is bound to it'),
    ]);
  });
});

it('a network plugin that was handed over gets no second one', () => {
  const entry = entryOf(
    'network: { plugin: addon }\naddons: { manifests: { net: { path: net, networkPlugin: true } } }',
  );
  const records = { old: recordOf({ about: { ...EXAMPLE_ABOUT, isNetwork: true, isBootstrapOnly: true } }) };
  expect(secondPlugins([entry], records)).toEqual([expect.stringContaining('old is the network plugin')]);
  expect(secondPlugins([entry], { net: records.old })).toEqual([]);
});

describe('the Job of an earlier hook', () => {
  const hook = (policy: string, event = 'pre-upgrade'): ApiObject =>
    annotated(inShop('batch/v1', 'Job', 'migrate'), { 'helm.sh/hook': event, 'helm.sh/hook-delete-policy': policy });
  const failed = (job: ApiObject): ApiObject => ({
    ...job,
    status: { conditions: [{ type: 'Failed', status: 'True' }] },
  });
  const lingering = hook('hook-succeeded');
  const accepted = { object: lingering };

  it.each<[string, ApiObject, ApiObject, DryRun['result'], boolean]>([
    ['goes if it has failed', lingering, failed(lingering), accepted, true],
    ['goes if the new one differs', lingering, lingering, rejected(CANNOT_CHANGE), true],
    ['stays while it may still succeed', lingering, lingering, accepted, false],
    [
      'is left to Helm if that deletes it',
      hook('before-hook-creation,hook-succeeded'),
      failed(lingering),
      accepted,
      false,
    ],
    ['stays if the hook does not run', hook('hook-succeeded', 'pre-install'), failed(lingering), accepted, false],
    ['stays if it is no hook', lingering, failed(annotated(lingering, {})), accepted, false],
  ])('%s', (...[, rendered, live, result, goes]) => {
    const { work, words, flags } = judge(
      { hooks: [rendered] },
      { records: { shop: recordOf() }, live: { releases: new Map([['shop/shop', OWN]]) }, runs: [[live, result]] },
    );
    expect(addonActions(work)[1]?.action.kind).toBe(goes ? 'addon-object-absent' : 'helm-release');
    expect([words.includes('delete Job shop/migrate'), flags]).toEqual([goes, []]);
  });
});

describe.each<[ApiObject, ApiObject]>([
  [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }, settings],
  [
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'carts.example.com' },
    },
    inShop('example.com/v1', 'Cart', 'one'),
  ],
])('a $kind that leaves its add-on', (container, content) => {
  const situation = {
    records: { base: recordOf({ about: { ...EXAMPLE_ABOUT, type: 'manifests' }, objects: [listed(container)] }) },
    live: { objects: byIdentity(listed(container)) },
  };

  it('is not deleted while the file has objects that need it', () => {
    expect(judge({ others: [content] }, situation).problems).toEqual([
      expect.stringMatching(/^base: .* would be deleted with objects that the cluster file has in shop\./),
    ]);
  });

  it('is deleted otherwise', () => {
    expect(
      judge({ others: [{ ...settings, metadata: { name: 'settings', namespace: 'other' } }] }, situation).problems,
    ).toEqual([]);
  });
});

it.each([
  ['kube-flannel', 'plain'],
  ['default', 'privileged'],
])('a network plugin with its pods in %s leaves the namespace default %s', (namespace, form) => {
  const entry = entryOf(
    'network: { plugin: addon }\naddons: { manifests: { net: { path: net, networkPlugin: true } } }',
  );
  const { work } = judge(
    { others: [{ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'net', namespace } }] },
    { entry },
  );
  expect(addonActions(work)[0]?.action).toMatchObject({ kind: 'addon-begun', namespace: form });
});
