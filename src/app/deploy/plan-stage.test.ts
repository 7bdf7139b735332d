import { describe, expect, it } from 'vitest';
import { anyClusterArtifacts } from '../../artifacts/artifact.ts';
import { minorOf, release } from '../../catalogue/catalogue.ts';
import type { Minor } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { digestOfCluster } from '../../model/cluster-digest.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { runningSnapshot } from '../../planners/testing/running.ts';
import { withVersion } from '../../planners/testing/with-version.ts';
import { PREVIEW } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { sourceAtHand } from '../releases/artifact-source.ts';
import type { PlannedCluster } from './plan-context.ts';
import { planStage } from './plan-stage.ts';

const [FROM, BETWEEN, TO] = ['1.35.12', '1.36.3', '1.37.2'] as const;
const old = runningSnapshot(clusterOf({ ...plainEntry, version: FROM }));
const workerBehind = withVersion(runningSnapshot(clusterOf({ ...plainEntry, version: BETWEEN })), BETWEEN, {
  'w-1': FROM,
});

function fileFor(change: Partial<ClusterEntry> = {}): LoadedCluster {
  const cluster = clusterOf({ ...plainEntry, ...change, version: TO });
  return {
    path: 'cluster.yaml',
    text: '',
    cluster,
    minor: minorOf(TO) as Minor,
    desired: digestOfCluster(cluster),
    warnings: [],
  };
}

interface World {
  readonly seen?: typeof old;
  readonly missing?: number;
  readonly steps?: number;
  readonly plan?: () => never;
  readonly isShown?: boolean;
}

/** Plans with fake planners and sources. Returns the calls in order. */
async function stageOf(file: LoadedCluster, { seen = old, missing = 0, steps = 1, plan, isShown = false }: World = {}) {
  const log: string[] = [];
  const planned = await planStage(file, seen, {
    purpose: isShown ? PREVIEW : { kind: 'run', consents: { allowed: [] } },
    onProgress: () => undefined,
    between: {
      choose: async (minor) => ({ version: minor === '1.36' ? BETWEEN : '', why: 'a test' }),
      sourceOf: async () => sourceAtHand(release(BETWEEN), new Map()),
    },
    last: {
      ...sourceAtHand(release(TO), new Map()),
      names: anyClusterArtifacts,
      countMissing: async () => missing,
      obtain: async () => {
        log.push('get the last version');
        return new Map();
      },
    },
    plan: async (loaded, _source, isTrial) => {
      log.push(`${isTrial ? 'try' : 'plan'} ${loaded.cluster.wide.kubernetesVersion}`);
      return (
        plan?.() ?? ({ loaded, plan: { steps: Array.from({ length: steps }) }, json: {} } as unknown as PlannedCluster)
      );
    },
  }).catch((error: unknown) => error);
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
      throw new AppError('refused', 'a disk is full');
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
    expect((await stageOf(fileFor(), { seen: workerBehind })).planned).toMatchObject({
      json: { stages: [BETWEEN, TO] },
    });
    expect((await stageOf(fileFor(), { seen: workerBehind, steps: 0 })).planned).toBeUndefined();
  });
});
