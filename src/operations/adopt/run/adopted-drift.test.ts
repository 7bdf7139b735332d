import { expect, it, vi } from 'vitest';
import { driftOn } from '../../../sim/testing/drift-on.ts';
import { adoptOn, completedFile, finishOn, foreign, run } from '../testing/adopting.ts';

vi.setConfig({ testTimeout: 300_000 });

it.each(['kubeadm', 'kubespray'] as const)(
  'verify finds no manual change in a cluster of %s that was adopted',
  async (layout) => {
    const world = foreign(layout);
    const loaded = await completedFile(world);
    expect(await run(adoptOn, world, loaded)).toEqual([]);
    expect((await driftOn(world, loaded)).edits).toEqual([]);
    expect(await run(finishOn, world, loaded)).toEqual([]);
    // The first apply starts the snapshots.
    const pending = [{ what: 'spec.backup.everyHours' }, { what: 'spec.backup.keep' }];
    expect(await driftOn(world, loaded)).toMatchObject({ edits: [], pending, unseen: [] });
  },
);
