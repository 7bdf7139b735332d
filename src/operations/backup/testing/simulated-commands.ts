import { SILENT } from '../../../app/consents/consents.ts';
import type { Restoring } from '../../../app/deploy/restoring.ts';
import { pollClockOf } from '../../../app/run/poll-clock.ts';
import { carryOut, never, planFor, type Command } from '../../../sim/deployment.ts';
import { asLines } from '../../../util/progress.ts';
import { planClusterRecovery } from '../run/plan-cluster-recovery.ts';
import { planEtcdDefragmentation } from '../run/plan-etcd-defragmentation.ts';

/** `kubewright restore --yes` with this backup. */
export const restoreOn =
  (restoringOf: () => Restoring): Command =>
  (world, loaded, hooks) =>
    carryOut(
      world,
      async ({ fleet }) => {
        const restoring = restoringOf();
        const planned = await world.clock.drive(
          planFor(loaded, fleet, { collect: true, restoring, onProgress: asLines((line) => world.said.push(line)) }),
        );
        return { ...planned, ownFiles: new Map([[restoring.restoration?.blob.artifact ?? '', '/backup']]) };
      },
      hooks,
    );

/** `kubewright recover --yes`, with `--dead` for the world's dead nodes. */
export const recoverOn: Command = (world, loaded, hooks) => {
  const context = {
    signal: never(),
    onProgress: asLines((line) => world.said.push(line)),
    purpose: SILENT,
    dead: world.dead,
    clock: pollClockOf(world.clock),
  };
  return carryOut(world, ({ fleet }) => world.clock.drive(planClusterRecovery(loaded, { ...context, fleet })), hooks);
};

/** `kubewright etcd defrag --yes`. */
export const defragOn: Command = (world, loaded, hooks) =>
  carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planEtcdDefragmentation(loaded, {
          fleet,
          signal: never(),
          onProgress: asLines((line) => world.said.push(line)),
          purpose: SILENT,
        }),
      ),
    hooks,
  );
