import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { EXAMPLE_ABOUT } from '../testing/addon-examples.ts';
import type { AddonRecord, AddonRecords } from '../facts/addon-records.ts';
import type { DryRun } from '../facts/dry-run.ts';
import { type LiveAddons } from '../facts/live-addons.ts';
import { type ListedObject } from '../facts/object-listing.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { refOf, type ApiObject } from '../../model/api-object.ts';
import { addonActions } from '../plan/addon-actions.ts';
import { readLive } from './read-addons.ts';
import { objectsLeavingCharts, secondPlugins } from './whole-problems.ts';
import {
  entryOf,
  SHOP,
  KINDS,
  OWN,
  inShop,
  annotated,
  ofRelease,
  byIdentity,
  rejected,
  CANNOT_CHANGE,
  settings,
  claim,
  judge,
} from '../testing/judge-bench.ts';

const listed = (object: ApiObject, release = ''): ListedObject => ({
  ref: refOf(object),
  uid: 'u1',
  resourceVersion: '1',
  release,
  isKept: false,
  pods: { ready: 0, wanted: 0 },
  fields: {},
});
const recordOf = (changes: Partial<AddonRecord> = {}): AddonRecord => ({
  about: EXAMPLE_ABOUT,
  digest: '',
  objects: [],
  pending: [],
  ...changes,
});

describe('a revision whose objects no record lists', () => {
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
    labels: object = {},
  ): Promise<LiveAddons & { readonly roundTrips: number }> {
    const manifest = '# Source: claim.yaml\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: data }\n';
    const secret = {
      metadata: {
        namespace: 'shop',
        name: 'sh.helm.release.v1.shop.v1',
        labels: { name: 'shop', version: '1', status: 'deployed', ...labels },
      },
      data: { release: base64(base64(gzipSync(JSON.stringify({ manifest })))) },
    };
    const secrets = JSON.stringify({ items: [secret] });
    const releases = JSON.stringify({ items: [{ metadata: secret.metadata }] });
    let roundTrips = 0;
    const read = (script: string): Promise<string> => {
      roundTrips += 1;
      const objects = script.includes('{"name":"data","namespace":"shop"}')
        ? 'v1\tPersistentVolumeClaim\tshop\tdata\tu1\t1\tshop/shop\t\t\t\t\n'
        : '';
      return Promise.resolve(answer({ objects, releases, core: '{}', groups: '{}', release0: secrets }));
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

  it('may be of an unfinished step, where Helm has made other objects than the plan saw', async () => {
    const own = { 'kubewright.dev/revision': '1' };
    const records = { shop: recordOf() };
    const { words, flags } = judge({}, { records, live: await liveOf([SHOP], records, own) });
    expect(words).toContain('delete PersistentVolumeClaim shop/data');
    expect(flags).toEqual(['delete-claims']);
    expect((await liveOf([SHOP], { shop: recordOf({ digest: 'old' }) }, own)).roundTrips).toBe(1);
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

it('a network plugin that was handed over gets no second one', () => {
  const entry = entryOf(
    'network: { plugin: addon }\naddons: { manifests: { net: { path: net, networkPlugin: true } } }',
  );
  const records = { old: recordOf({ about: { ...EXAMPLE_ABOUT, isNetwork: true, isBootstrapOnly: true } }) };
  expect(secondPlugins([entry], records)).toEqual([expect.stringContaining('old is the CNI plugin')]);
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
    ['is left to Helm while it may still succeed', lingering, lingering, accepted, false],
    [
      'is left to Helm if that deletes it',
      hook('before-hook-creation,hook-succeeded'),
      failed(lingering),
      accepted,
      false,
    ],
    ['stays if the hook does not run', hook('hook-succeeded', 'pre-install'), failed(lingering), accepted, false],
    ['is left to Helm if it is no hook', lingering, failed(annotated(lingering, {})), accepted, false],
  ])('%s', (...[, rendered, live, result, goes]) => {
    const { work, words, flags } = judge(
      { hooks: [rendered] },
      { records: { shop: recordOf() }, live: { releases: new Map([['shop/shop', OWN]]) }, runs: [[live, result]] },
    );
    expect(addonActions(work)[1]?.action.kind).toBe(goes ? 'addon-object-absent' : 'helm-release');
    // Whoever deletes it, it is gone after the hook has succeeded.
    const runs = rendered.metadata.annotations?.['helm.sh/hook'] === 'pre-upgrade';
    expect([words.includes('delete Job shop/migrate'), flags]).toEqual([runs, []]);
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

const OPENING = {
  'a network plugin': 'network: { plugin: addon }\naddons: { manifests: { net: { path: net, networkPlugin: true } } }',
  'a privileged add-on': 'addons: { manifests: { net: { path: net, privileged: true } } }',
};

it.each([
  ['a network plugin', 'kube-flannel', 'plain'],
  ['a network plugin', 'default', 'privileged'],
  ['a privileged add-on', 'kube-system', 'plain'],
  ['a privileged add-on', 'default', 'privileged'],
] as const)('%s with its pods in %s leaves the namespace default %s', (what, namespace, form) => {
  const entry = entryOf(OPENING[what]);
  const { work } = judge(
    { others: [{ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'net', namespace } }] },
    { entry },
  );
  expect(addonActions(work)[0]?.action).toMatchObject({ kind: 'addon-begun', namespace: form });
});
