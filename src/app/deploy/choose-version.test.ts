import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { AppError } from '../../errors/app-error.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, madeFor, never } from '../../sim/deployment.ts';
import { SimOperator } from '../../sim/sim-operator.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { PREVIEW, type Purpose } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { sourceAtHand, type ArtifactSource } from '../releases/artifact-source.ts';
import { planWithSources } from './plan-cluster.ts';
import { firstMode } from './plan-mode.ts';

vi.setConfig({ testTimeout: 120_000 });

const [FROM, BETWEEN, TO] = ['1.35.12', '1.36.3', '1.37.2'] as const;
const nodes = [...plainEntry.nodes, { ...plainEntry.nodes.at(-1)!, name: 'w-2', address: '10.0.0.22' }];
const fileFor = (change: Partial<ClusterEntry> = {}) =>
  loadedOf(clusterOf({ ...plainEntry, nodes, version: TO, ...change }));

async function deployed(): Promise<SimWorld> {
  const file = fileFor({ version: FROM });
  const world = new SimWorld(file.cluster, new VirtualClock());
  await applyOn(world, file);
  return world;
}
const old = await deployed();

/** Plans, and returns the requests to the sources in order. `plan` runs within each plan for the version between. */
async function stageOf(
  file: LoadedCluster,
  { world = old, missing = 0, plan = (): void => undefined, onChosen = (): void => undefined, isShown = false } = {},
) {
  const log: string[] = [];
  const sourceOf = (version: string, onObtain: () => void): ArtifactSource => {
    const source = sourceAtHand(madeFor(version).release, madeFor(version).artifacts);
    return { ...source, obtain: (wanted) => source.obtain(wanted).finally(onObtain) };
  };
  let isSilent = true;
  const onProgress = (line: string): void => void (isSilent = line.startsWith('upgrading from'));
  const sources = {
    last: { ...sourceOf(TO, () => log.push('get the last version')), countMissing: async () => missing },
    between: {
      choose: async (minor: string) => ({ version: minor === '1.36' ? BETWEEN : '', why: 'a test' }),
      sourceOf: async (version: string) => {
        onChosen();
        return sourceOf(version, () => (log.push(`${isSilent ? 'try' : 'plan'} ${version}`), plan()));
      },
    },
  };
  const purpose: Purpose = isShown ? PREVIEW : { kind: 'run', consents: { allowed: [] } };
  const context = { fleet: new SimOperator(world).fleet, signal: never(), onProgress, purpose, mode: firstMode(file) };
  const planned = await world.clock.drive(planWithSources(file, sources, context)).catch((error: unknown) => error);
  return { planned, log };
}

describe('the plan for a version on the way', () => {
  it('comes after everything for the last version is there', async () => {
    const { planned, log } = await stageOf(fileFor());
    expect(planned).toMatchObject({
      json: { stages: [BETWEEN, TO] },
      loaded: { minor: { minor: '1.36' }, cluster: { wide: { kubernetesVersion: BETWEEN } } },
    });
    expect(log).toEqual(['get the last version', `plan ${BETWEEN}`]);
  });

  it('is tried before the last version is built', async () => {
    expect((await stageOf(fileFor(), { missing: 3 })).log).toEqual([
      `try ${BETWEEN}`,
      'get the last version',
      `plan ${BETWEEN}`,
    ]);
    const plan = (): never => {
      throw new AppError('refused', 'a disk is full', { hint: 'fix it' });
    };
    expect((await stageOf(fileFor(), { missing: 3, plan })).log).toEqual([`try ${BETWEEN}`]);
  });

  it('needs nothing of the last version if it is only shown', async () =>
    expect((await stageOf(fileFor(), { missing: 3, isShown: true })).log).toEqual([`plan ${BETWEEN}`]));

  it('is rejected if that version does not know a setting of the file', async () => {
    const { planned, log } = await stageOf(
      fileFor({
        controllerManager: { extraArgs: { 'concurrent-disruption-syncs': '7' } },
        kubelet: { defaultPodSysctls: {} },
      }),
    );
    expect(planned).toMatchObject({
      code: 'refused',
      details: ['kube-controller-manager --concurrent-disruption-syncs', 'spec.kubelet.config.defaultPodSysctls'],
    });
    expect(log).toEqual([]);
  });

  it('is left out if only workers are missing that cannot be upgraded now', async () => {
    const world = await deployed();
    world.until = 'w-2';
    await applyOn(world, fileFor());
    expect((await stageOf(fileFor(), { world })).planned).toMatchObject({ json: { stages: [BETWEEN, TO] } });
    const { planned } = await stageOf(fileFor(), { world, onChosen: () => world.machine('w-1').cut() });
    expect(planned).toMatchObject({ loaded: { cluster: { wide: { kubernetesVersion: TO } } } });
    expect(planned).not.toHaveProperty('json.stages');
  });
});
