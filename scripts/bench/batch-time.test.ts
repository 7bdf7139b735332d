import { expect, it } from 'vitest';
import { defaultVersion } from '../../src/catalogue/catalogue.ts';
import { applyOn, loadedOf } from '../../src/sim/deployment.ts';
import { clusterOf, deployedWorld } from './large-cluster.ts';

/** This change drains each node, and starts with a canary. */
const CHANGE = {
  rollout: { workers: { maxUnavailable: '25%' } },
  kubelet: { config: { topologyManagerPolicy: 'best-effort' } },
};
/** The default grace period of a pod. */
const DRAIN_MS = 30_000;

it('100 workers at 25% take at most six times as long as one', { timeout: 900_000 }, async () => {
  const world = await deployedWorld(clusterOf(103));
  world.drainMs = DRAIN_MS;
  const times = new Map<string, number>();
  const { outcome } = await applyOn(world, loadedOf(clusterOf(103, defaultVersion, CHANGE)), {
    onRecord: ({ records }) => {
      const record = records.at(-1)!;
      if ('step' in record) times.set(`${record.type} ${record.step}`, world.clock.now());
    },
  });
  expect(outcome).toMatchObject({ result: 'succeeded' });
  const firstTime = (event: RegExp): number => [...times].find(([key]) => event.test(key))![1];
  const canaryMs = firstTime(/^step.finished .*\/return-/) - firstTime(/^step.started .*\/drain-/);
  // The control planes come between the canary and the other workers.
  const othersMs = Math.max(...times.values()) - times.get('step.finished n-3/return-after-kubelet')!;
  const ratio = (canaryMs + othersMs) / canaryMs;
  expect(ratio).toBeGreaterThanOrEqual(5);
  expect(ratio).toBeLessThanOrEqual(6);
});
