import { expect, it } from 'vitest';
import { compareWithFile } from '../../app/deploy/compare-with-file.ts';
import { verifyCluster } from '../../app/inspect/verify.ts';
import type { FakeVerbs } from '../../app/testing/fake-verbs.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { applyOn, never } from '../../sim/deployment.ts';
import { SimOperator } from '../../sim/sim-operator.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { fileWith } from '../../sim/testing/small-file.ts';
import type { CliContext } from '../context.ts';
import type { LiveCluster } from './live-cluster.ts';
import { looksAt } from './looks.ts';

it('the findings have a manual change, and no notice while the cluster matches its file', async () => {
  const loaded = fileWith();
  const world = new SimWorld(loaded.cluster, new VirtualClock());
  await applyOn(world, loaded);
  const live: Pick<LiveCluster, 'use'> = {
    use: (work) => work({ loaded, fleet: new SimOperator(world).fleet, reach: () => new Map() }),
  };
  const verbs: FakeVerbs = {
    verify: async () => ({ verifyCluster }),
    advice: async () => ({ compareWithFile, adviseFromPlan: async (report) => report }),
  };
  const context = { verbs, interruption: { signal: never() } } as unknown as CliContext;
  const looks = looksAt(live as LiveCluster, context, {});
  const found = async (): Promise<readonly string[]> =>
    (await looks.findings(() => undefined)).findings.flatMap(({ code, severity }) =>
      code === 'drift' || severity === 'notice' ? code : [],
    );
  expect(await found()).toEqual([]);
  world.machine('w-1').write(KUBELET_CONFIG, `${world.machine('w-1').text(KUBELET_CONFIG)}maxPods: 20\n`);
  expect(await found()).toEqual(['drift']);
}, 120_000);
