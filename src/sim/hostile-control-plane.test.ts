import { describe, expect, it, vi } from 'vitest';
import { applyOn, planOn } from './deployment.ts';
import type { Behaviour } from './testing/hostile-machine.ts';
import { breakInto, foundElsewhere, grown, runningWorld } from './testing/hostile-worlds.ts';

vi.setConfig({ testTimeout: 300_000 });

const HOSTILE = 'cp-1';
const posing: Behaviour = { poses: true, says: {}, manner: 'answers', lock: undefined, ca: 'its own' };

/** A control plane with the cluster's own CA looks healthy. docs/security.md describes what it can do. */
describe('one of three control planes that has another CA', () => {
  it('does not speak for the cluster, and is named', async () => {
    const world = await runningWorld();
    breakInto(world, HOSTILE, posing);
    const { snapshot, controlPlanes } = await planOn(world, grown);
    expect(snapshot.cluster).toMatchObject({
      state: 'known',
      value: { via: expect.stringMatching(/^cp-[23]$/) as string },
    });
    expect(controlPlanes).toEqual(['cp-2', 'cp-3']);
    expect(world.said).toContainEqual(
      expect.stringContaining('kubewright ignores what cp-1 reports about the cluster'),
    );
  });

  it('gives a new node nothing of its own', async () => {
    const world = await runningWorld();
    breakInto(world, HOSTILE, posing);
    const { outcome } = await applyOn(world, grown);
    expect(outcome?.failed.filter(({ step }) => !step.startsWith(HOSTILE))).toEqual([]);
    expect(foundElsewhere(world, HOSTILE)).toEqual([]);
    expect(Object.keys(world.cluster?.nodes ?? {})).toContain('w-3');
  });
});
