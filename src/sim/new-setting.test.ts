import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as z from 'zod';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { verifyCluster } from '../app/inspect/verify.ts';
import { textOfFile } from '../facts/applied-copy.ts';
import { systemOf } from '../model/cluster.ts';
import type { NodeSystem } from '../model/node-system.ts';
import { checkOn, deployed, draft, fileOf, foreign, nodeEntry, NODES } from '../operations/adopt/testing/adopting.ts';
import { textOn } from '../planners/machine/file-of-node.ts';
import type { Adoption, NodeSetting } from '../planners/machine/settings/node-setting.ts';
import { NODE_SETTINGS } from '../planners/machine/settings/node-settings.ts';
import { optionalFile } from '../planners/machine/system-actions.ts';
import { osSchema } from '../spec/system-schema.ts';
import { applyOn, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimOperator } from './sim-operator.ts';
import type { SimWorld } from './sim-world.ts';

/** The schema with the new key, and its field in `NodeSystem`. */
const withBanner = osSchema.extend({ banner: z.string().optional() });
const bannerOf = (system: NodeSystem & { readonly banner?: string }): string | undefined => system.banner;

const PATH = '/etc/motd.d/kubewright';

/** All that the module of a new setting contains. */
const banner: NodeSetting = {
  keys: { 'os.banner': 'later' },
  effect: 'counts from the next login on',
  actions: { last: (planning, context) => optionalFile(planning, context, PATH, bannerOf(systemOf(context.node))) },
  wanted: (_planning, { node }) => ({ 'os.banner': bannerOf(systemOf(node)) }),
  found: (planning, context) => ({ 'os.banner': textOn(planning, context, PATH) || undefined }),
  check: {
    probes: () => [{ probe: 'file', path: PATH, text: true }],
    differences: (system, { files }) =>
      textOfFile(files[PATH]) === (bannerOf(system) ?? '') ? [] : ['it has another banner'],
  },
};

const table = NODE_SETTINGS as Record<string, NodeSetting>;

beforeEach(() => {
  table['banner'] = banner;
  // The schemas of the cluster, a pool and a node all parse `os` with this function.
  vi.spyOn(osSchema._zod, 'run').mockImplementation((...given) => withBanner._zod.run(...given));
});

afterEach(() => {
  delete table['banner'];
  vi.restoreAllMocks();
});

const fileWithBanners = (): Promise<LoadedCluster> =>
  fileOf({ os: { banner: 'all' }, nodes: [...NODES.slice(0, 3), { ...nodeEntry('w-1', 21), os: { banner: 'own' } }] });

async function findingsOf(world: SimWorld, { cluster }: LoadedCluster): Promise<readonly string[]> {
  const { fleet } = new SimOperator(world);
  const { findings } = await verifyCluster({ cluster, fleet, signal: never(), withPods: false });
  return findings.flatMap(({ code, node, evidence }) =>
    code === 'node-settings' ? `${node}: ${evidence.join()}` : [],
  );
}

it('a setting with a line in the table is planned, applied, verified and removed', async () => {
  const [world, file] = [copyWorld(deployed, draft.cluster), await fileWithBanners()];
  const change = { key: 'os.banner', from: null, effect: 'counts from the next login on' };
  expect((await applyOn(world, file)).planned.json.settings).toEqual([
    { ...change, to: 'all', nodes: ['cp-1', 'cp-2', 'cp-3'] },
    { ...change, to: 'own', nodes: ['w-1'] },
  ]);
  expect(['cp-2', 'w-1'].map((node) => world.machine(node).text(PATH))).toEqual(['all', 'own']);
  expect((await planOn(world, file)).plan.steps).toEqual([]);
  expect(await findingsOf(world, file)).toEqual([]);

  world.machine('w-1').write(PATH, 'edited');
  expect(await findingsOf(world, file)).toEqual(['w-1: it has another banner']);

  const { planned } = await applyOn(world, draft);
  expect(planned.json.settings).toContainEqual({ ...change, from: 'edited', to: null, nodes: ['w-1'] });
  expect(world.machine('w-1').has(PATH)).toBe(false);
});

async function adopting(adoption: Adoption) {
  table['banner'] = { ...banner, keys: { 'os.banner': adoption } };
  const { report, loaded } = await checkOn(foreign('kubeadm'), await fileWithBanners());
  const codes = report.findings.flatMap(({ code, evidence }) => (evidence.join().includes('os.banner') ? code : []));
  return { codes: new Set(codes), banner: loaded && bannerOf(systemOf(loaded.cluster.nodes[0]!)) };
}

it('adopt applies, postpones or rejects the setting, as its module says', async () => {
  expect(await adopting('applied')).toEqual({ codes: new Set(), banner: 'all' });
  expect(await adopting('later')).toEqual({ codes: new Set(['adopt-later']), banner: undefined });
  expect((await adopting('rejected')).codes).toEqual(new Set(['adopt-file']));
});
