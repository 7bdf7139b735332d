import { AppError } from '../errors/app-error.ts';
import type { LockHolder } from './host.ts';

/** How a run ended, from the trailer. `sizeBytes` is the size of the whole output, if the host stores it. */
export interface RunEnd {
  readonly exitCode: number;
  readonly sizeBytes: number | undefined;
}

/** Maximum length of an invalid answer in an error message. */
const LONGEST_SHOWN = 200;

/** The end of the message if a restart has ended a script. It needs no further cause. */
export const RESTARTED = 'was lost because the machine restarted';

interface Names {
  readonly host: string;
  readonly stepId: string;
}

/** Parses the trailer. Throws unless the script itself ended. */
export function runEnd(outcome: string, { host, stepId }: Names, remarks: readonly string[] = []): RunEnd {
  const [word = '', first = '', second] = outcome.split(' ');
  const stopped = (what: string): AppError =>
    new AppError('step-failed', `${stepId} on ${host} ${what}`, { retry: 'safe', details: remarks });
  switch (word) {
    case 'exited':
      return { exitCode: Number(first), sizeBytes: second === undefined ? undefined : Number(second) };
    case 'fenced':
      throw fenced(host, outcome);
    case 'busy':
      throw new AppError('locked', `another script is still running on ${host}`, { retry: 'safe' });
    case 'deadline':
      throw stopped('was stopped at its deadline');
    case 'killed':
      throw stopped(`was stopped by something else (${first})`);
    case 'absent':
      throw new AppError('step-failed', `${stepId} on ${host} ${RESTARTED}`, {
        retry: 'safe',
        hint: `wait until ${host} has started, then continue the run`,
      });
    case 'lost':
      throw stopped('ended without a result');
    case 'unstarted':
      throw stopped('could not be started: systemd refused the unit');
    default:
      throw new AppError(
        'remote-failed',
        `${host} reported an invalid result of ${stepId}: ${outcome.slice(0, LONGEST_SHOWN)}`,
      );
  }
}

function fenced(host: string, outcome: string): AppError {
  const holder = parseLockFile(outcome.slice('fenced '.length), host);
  return new AppError(
    'locked',
    `another run has locked ${host}: ${holder.owner}, number ${holder.token}, since ${holder.since}`,
    {
      details: [`run ${holder.runId}, lock expires ${holder.expires}`],
    },
  );
}

/** The holder in a host's lock file. Throws `remote-failed` if the file is invalid. */
export function parseLockFile(text: string, host: string): LockHolder {
  const holder = holderIn(text);
  if (holder !== undefined) return holder;
  throw new AppError('remote-failed', `the lock file of ${host} cannot be read: ${text.slice(0, LONGEST_SHOWN)}`);
}

function holderIn(text: string): LockHolder | undefined {
  try {
    const { holder } = JSON.parse(text) as { readonly holder?: Partial<LockHolder> };
    const { runId, token, owner, since, expires } = holder ?? {};
    const isWhole =
      [runId, owner, since, expires].every((word) => typeof word === 'string') && typeof token === 'number';
    return isWhole ? (holder as LockHolder) : undefined;
  } catch {
    // Not JSON, or not an object.
    return undefined;
  }
}
