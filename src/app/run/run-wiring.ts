import { channel } from 'node:diagnostics_channel';
import type { Action } from '../../actions/action.ts';
import type { Ports } from '../../engine/ports.ts';
import type { Gate } from '../../planners/board/step-types.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';

/** Not part of the library. Only tests subscribe, to compare predictions with lab machines. */
export const RUN_CHANNEL = 'kubewright:internal:run';

/** A run that is about to start. */
export interface RunWiring {
  readonly planned: RunnablePlan;
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  /** A subscriber may replace them. */
  ports: Ports<Action, Gate>;
}

/** The ports of the run, after subscribers in this process have wrapped them. */
export function publishWiring(wiring: RunWiring): Ports<Action, Gate> {
  channel(RUN_CHANNEL).publish(wiring);
  return wiring.ports;
}
