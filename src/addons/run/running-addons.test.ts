import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { replyWith } from '../../facts/api/testing/list-replies.ts';
import type { ApiCall, ApiReply } from '../../shell/api-call.ts';
import type { AddonRecords } from '../facts/addon-records.ts';
import { parseListing } from '../facts/object-listing.ts';
import { addonActions } from '../plan/addon-actions.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import { sha256 } from '../../util/sha256.ts';
import { ALL_FEATURES } from '../../model/features.ts';
import { planAddons, type AddonPlan, type AddonRequest } from './plan-addons.ts';
import { LocalTools } from './local-tools.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-addons-'));
afterAll(() => rmSync(root, { recursive: true }));

const settings = (rest: object): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'settings', namespace: 'shop' },
  ...rest,
});

/** What a control plane has of the ConfigMap `settings` and of the release `shop`. */
interface Seen {
  readonly listing?: string;
  readonly status?: string;
  /** The secret values of the release, as JSON. */
  readonly secrets?: string;
  readonly live?: object;
  readonly applied?: object;
  readonly conflict?: string;
}

function answerOf({ listing = '', status, secrets = '' }: Seen): string {
  const resources = [{ resource: 'configmaps', scope: 'Namespaced', responseKind: { kind: 'ConfigMap' } }];
  const labels = {
    name: 'shop',
    version: '1',
    status,
    'kubewright.dev/revision': '1',
    'kubewright.dev/secret-values': sha256(secrets).slice(0, 32),
  };
  const revision = { metadata: { namespace: 'shop', name: 'sh.helm.release.v1.shop.v1', labels } };
  const sections = {
    objects: listing,
    releases: JSON.stringify({ items: status === undefined ? [] : [revision] }),
    core: JSON.stringify({ items: [{ versions: [{ version: 'v1', resources }] }] }),
    groups: '{}',
  };
  const fields = Object.entries(sections).map(([name, text]) => ({
    [name]: Buffer.from(text).toString('base64'),
    [`${name}.exit`]: 0,
  }));
  return JSON.stringify(Object.assign({}, ...fields));
}

function replyOf({ live = {}, applied = live, conflict }: Seen, { path, dryRun }: ApiCall): ApiReply {
  if (!path.includes('force=false')) return replyWith(settings(dryRun === undefined ? live : applied));
  const cause = { reason: 'FieldManagerConflict', field: conflict, message: 'conflict with "kubectl"' };
  return replyWith({ kind: 'Status', details: { causes: conflict === undefined ? [] : [cause] } });
}

/** The folder of a cluster file. Its Helm prints the file `template`, with the value `key` in place of KEY. */
class Site {
  readonly folder = mkdtempSync(join(root, 'case-'));
  roundTrips = 0;

  constructor(files: Readonly<Record<string, string>>) {
    const helm =
      `#!/bin/sh\n[ "$1" = upgrade ] || exit 0\nkey=$(sed -n 's/.*"key":"\\([^"]*\\)".*/\\1/p')\n` +
      '! grep -qs "^$key$" "${0%/*}/rejected" || exit 1\nsed "s/KEY/$key/g" "${0%/*}/template"\n';
    mkdirSync(join(this.folder, 'base'));
    const template = JSON.stringify({ manifest: files['template'] });
    for (const [name, text] of Object.entries({ helm, 'shop.tgz': gzipSync(''), ...files, template }))
      writeFileSync(join(this.folder, name), text, { mode: 0o700 });
  }

  async plan(addons: string, seen: Seen | undefined, changes: Partial<AddonRequest> = {}): Promise<AddonPlan> {
    const result = loadCluster(
      clusterText({ spec: `addons: ${addons}` }),
      join(this.folder, 'cluster.yaml'),
      loadOptions,
    );
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    this.roundTrips = 0;
    const questions = new Set<unknown>();
    const count = (topic: unknown): number => (this.roundTrips = questions.add(topic).size);
    const host: AddonRequest['host'] = seen && {
      read: async (_script, { topic }) => (count(topic), answerOf(seen)),
      api: async (call, { topic }) => (count(topic), replyOf(seen, call)),
    };
    await using localTools = new LocalTools(async () => join(this.folder, 'helm'), new AbortController().signal);
    const usual = {
      records: {},
      kubernetes: '1.36.3',
      upgradesTo: [],
      builtIn: [],
      architectures: [],
      defaults: ALL_FEATURES,
      ownImages: [],
      registries: [],
      locked: [],
    };
    return await planAddons({
      ...usual,
      entries: result.cluster.addonSpecs ?? [],
      host,
      localTools,
      onProgress: () => undefined,
      ...changes,
    });
  }

  /** The record after an installation. */
  async records(addons: string, listing = ''): Promise<AddonRecords> {
    const { name, about, digest } = (await this.plan(addons, undefined)).work[0]!;
    return { [name]: { about, digest, objects: parseListing(listing), pending: [] } };
  }
}

describe('a secret value', () => {
  const SHOP = '{ charts: { shop: { chart: shop.tgz, namespace: shop, secretValues: { key: { fromFile: key } } } } }';

  /** The plan that changes it from `Old.77`. */
  async function rotation(
    fieldsOf: (key: string) => object,
    files: Readonly<Record<string, string>>,
    conflict?: string,
  ): Promise<AddonPlan> {
    const site = new Site({ template: JSON.stringify(settings(fieldsOf('KEY'))), ...files });
    const seen = {
      status: 'deployed',
      live: fieldsOf('Old.77'),
      applied: fieldsOf(files['key']!),
      ...(conflict !== undefined && { conflict }),
    };
    return site.plan(SHOP, seen, { records: await site.records(SHOP) });
  }

  it.each<[string, (key: string) => object, string, string]>([
    ['a key', (key) => ({ data: { [`user-${key}`]: 'admin' } }), '.data.user-Old.77', 'data.(hidden)'],
    ['the name of an item', (key) => ({ users: [{ name: key }] }), '.users[name="Old.77"].name', 'users[(hidden)]'],
  ])('stays out of the plan and the record as %s, and so does the old one', async (_name, fieldsOf, conflict, path) => {
    const { changes, work } = await rotation(fieldsOf, { key: 'N.88' }, conflict);
    expect(changes[0]?.objects).toMatchObject([
      {
        fields: [
          { path, to: '(hidden)' },
          { path, from: '(hidden)' },
        ],
        owners: [`${path} from kubectl`],
      },
    ]);
    expect(JSON.stringify([changes, work[0]?.about])).not.toMatch(/\.(77|88|11)/);
  });

  it("stays out of the record's list of fields, which still shows a manual edit", async () => {
    const site = new Site({ template: JSON.stringify(settings({ data: { KEY: 'admin' } })), key: 'N.88' });
    const listing = (data: object): string =>
      `v1\tConfigMap\tshop\tset"tin"gs\tu1\t1\tshop/shop\t\t\t\t\thelm=${JSON.stringify({ 'f:data': data })}\t\n`;
    const applied = listing({ 'f:N.88': {}, 'k:{"name":"N.88\\"}': { '.': {} } });
    const { about, digest } = (await site.records(SHOP))['shop']!;
    const node = new FakeRoot();
    onTestFinished(() => node.remove());
    writeFileSync(node.at('listing'), applied);
    node.standIn('cp', 'echo object > "$KW_IN/applied.helm"');
    node.standIn(
      'kubectl',
      `case "$*" in *' get '*) cat ${node.at('listing')} ;; *' apply '*) cat > ${node.at('record')} ;; esac`,
    );
    expect(
      node.run([{ role: 'goal', action: { kind: 'addon-recorded', addon: 'shop', state: 'applied', about, digest } }])
        .exitCode,
    ).toBe(0);
    const stored = gunzipSync(
      Buffer.from(
        (JSON.parse(node.read('record')) as { binaryData: { objects: string } }).binaryData.objects,
        'base64',
      ),
    ).toString();
    expect(stored).not.toContain('88');

    const roundTrips = async (then: string, now: string): Promise<number> => {
      await site.plan(
        SHOP,
        { status: 'deployed', listing: now, secrets: '{"key":"N.88"}' },
        { records: await site.records(SHOP, then) },
      );
      return site.roundTrips;
    };
    // Earlier records have the names.
    for (const then of [stored, applied])
      expect([await roundTrips(then, applied), await roundTrips(then, listing({ 'f:N.88': {} }))]).toEqual([1, 2]);
  });

  it('stays out of the plan if the chart accepts no other value', async () => {
    const { changes } = await rotation((key) => ({ data: { [key]: 'admin' } }), { key: 'N.88', rejected: 'A.11' });
    expect(changes[0]?.objects[0]?.fields?.map(({ path }) => path)).toEqual(['data.(hidden)', 'data.(hidden)']);
  });

  it('leaves the path of a plain key', async () => {
    const { changes } = await rotation((key) => ({ data: { password: key } }), { key: 'N.88' });
    expect(changes[0]?.objects[0]?.fields).toEqual([{ path: 'data.password', from: '(hidden)', to: '(hidden)' }]);
  });
});

describe('an add-on that somebody has touched', () => {
  const BASE = '{ manifests: { base: { path: base, namespace: shop } } }';
  const right = { data: { mode: 'a' } };
  const listing = (version: number, fields = '{}'): string =>
    `v1\tConfigMap\tshop\tsettings\tu1\t${version}\t/\t\t\t\t\tkubewright-base=${fields}\t\n`;

  async function installed(comparisons = 'cache') {
    const site = new Site({ 'base/a.yaml': JSON.stringify(settings(right)) });
    const request = {
      records: await site.records(BASE, listing(1, '{"f:data":{}}')),
      comparisons: join(site.folder, comparisons),
    };
    const look = async (version: number, live: object) => {
      const { work } = await site.plan(BASE, { listing: listing(version), live, applied: right }, request);
      return [site.roundTrips, ...work.map(({ operation }) => operation)];
    };
    return { site, look };
  }

  it('is compared only once while it is as the file has it', async () => {
    const { site, look } = await installed();
    expect(await look(2, right)).toEqual([2]);
    utimesSync(join(site.folder, 'base/a.yaml'), 1, 1);
    expect(await look(2, right)).toEqual([1]);
  });

  it('shows a later edit in every plan, although its manager no longer owns the field', async () => {
    const { look } = await installed();
    await look(2, right);
    for (const _plan of [1, 2]) expect(await look(3, { data: { mode: 'b' } })).toEqual([2, 'repair']);
  });

  it('is compared again if the cache cannot be written', async () => {
    const { look } = await installed('helm/below-a-file');
    expect([await look(2, right), await look(2, right)]).toEqual([[2], [2]]);
  });
});

describe('the removal of a chart with a delete hook', () => {
  const job = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'clean', annotations: { 'helm.sh/hook': 'pre-delete' } },
  };

  async function removal(status: string, changes: Partial<AddonRequest> = {}) {
    const site = new Site({ template: JSON.stringify(job) });
    const records = await site.records('{ charts: { shop: { chart: shop.tgz, namespace: shop } } }');
    const plan = await site.plan('{}', { status }, { records, ...changes });
    return { change: plan.changes[0], why: plan.consents[0]?.why, uninstall: addonActions(plan.work[0]!)[1]?.action };
  }

  it('names the way through after a failure', async () => {
    expect((await removal('deployed')).change?.notes).toEqual([]);
    expect(await removal('uninstalling')).toMatchObject({
      change: { hooks: ['Job clean (pre-delete)'], notes: [expect.stringContaining('--allow skip-hooks=shop')] },
      uninstall: { hooks: { run: true, jobs: [{ kind: 'Job', namespace: 'shop', name: 'clean' }] } },
    });
  });

  it('skips the hook only for the named add-on', async () => {
    expect(await removal('uninstalling', { withoutHooks: ['other'] })).toMatchObject({
      uninstall: { hooks: { run: true } },
    });
    expect(await removal('uninstalling', { withoutHooks: ['shop'] })).toMatchObject({
      change: { hooks: [], notes: ['skips the hooks Job clean (pre-delete)'] },
      why: expect.not.stringContaining('runs its hooks') as unknown,
      uninstall: { hooks: { run: false } },
    });
  });
});
