import type { Verification } from '../../app/deploy/verify-applied.ts';
import type { EventFields } from '../../contract/event.ts';
import { exitCodes } from '../../errors/codes.ts';

type Body<T> = T extends unknown ? Omit<T, 'seq' | 'time'> : never;
type Finished = Extract<EventFields, { readonly type: 'run.finished' }>;

const CHECK = { step: 'verify', title: 'verify the cluster' };
/** The longest waits are for pods that cannot start and for metrics that do not arrive. */
const TIMES = { usualMs: 15_000, mostMs: 240_000 };

/** Runs the checks after a run and shows them like one more step of it. */
export async function showCheck(check: (onProgress: (line: string) => void) => Promise<Verification>, accept: (event: EventFields) => void): Promise<Verification> {
  const sinceMs = Date.now();
  const show = (body: Body<EventFields>): void => accept({ seq: 1, time: new Date().toISOString(), ...body });
  show({ type: 'step.started', ...CHECK });
  const verification = await check((what) => show({ type: 'action.started', ...CHECK, action: 0, what, ...TIMES }));
  if (verification.exitCode === exitCodes.ok) show({ type: 'step.finished', ...CHECK, durationMs: Date.now() - sinceMs });
  return verification;
}

/** The result in the form of the event `run.finished`. */
export function findingsOf({ report: { ok, findings, unknown } }: Verification): NonNullable<Finished['verification']> {
  return { ok, findings, unknown };
}
