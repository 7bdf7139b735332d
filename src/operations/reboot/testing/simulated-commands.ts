import { SILENT } from '../../../app/consents/consents.ts';
import { pollClockOf } from '../../../app/run/poll-clock.ts';
import { carryOut, never, type Command } from '../../../sim/deployment.ts';
import { asLines } from '../../../util/progress.ts';
import { planNodeCordons, planNodeReboots, type CordonRequest, type RebootRequest } from '../run/plan-maintenance.ts';

/** `kubewright node reboot --yes` or `kubewright os update --yes`. */
export const rebootsOn =
  (
    request: Pick<RebootRequest, 'choice' | 'reboots' | 'updates'> &
      Partial<Pick<RebootRequest, 'purpose' | 'deadlineMs'>>,
  ): Command =>
  (world, loaded, hooks) => {
    const context = {
      signal: never(),
      onProgress: asLines((line) => world.said.push(line)),
      purpose: SILENT,
      deadlineMs: 300_000,
      clock: pollClockOf(world.clock),
    };
    return carryOut(
      world,
      ({ fleet }) => world.clock.drive(planNodeReboots(loaded, { ...context, ...request, fleet })),
      hooks,
    );
  };

/** `kubewright node drain --yes` or `kubewright node uncordon --yes`. */
export const cordonsOn =
  (request: Pick<CordonRequest, 'choice' | 'want'> & Partial<Pick<CordonRequest, 'purpose'>>): Command =>
  (world, loaded, hooks) => {
    const context = { signal: never(), onProgress: asLines((line) => world.said.push(line)), purpose: SILENT };
    return carryOut(
      world,
      ({ fleet }) => world.clock.drive(planNodeCordons(loaded, { ...context, ...request, fleet })),
      hooks,
    );
  };
