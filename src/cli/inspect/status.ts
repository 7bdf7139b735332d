import type { StatusJson } from '../../contract/status.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderStatus } from '../../render/status.ts';
import { visibleJson } from '../../util/hidden-characters.ts';
import { pollUntil } from '../../util/poll.ts';
import { exitWith, type CliContext } from '../context.ts';
import type { CommonFlags, FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { withFleet } from '../run/with-fleet.ts';
import { answer, show, type Terminal } from '../terminal.ts';

export interface StatusFlags extends CommonFlags, FileFlag, SudoFlags {
  readonly watch?: boolean;
  /** Seconds. */
  readonly interval?: number;
}

const CLEAR_SCREEN = '\u001B[H\u001B[2J';
const SECOND_MS = 1000;
const DEFAULT_SECONDS = 5;

export async function status(this: CliContext, { file, watch, interval, ...sudo }: StatusFlags): Promise<void> {
  const { signal } = this.interruption;
  if (interval !== undefined && watch !== true)
    throw new AppError('usage', '--interval needs --watch', { hint: 'add --watch, or remove --interval' });
  await withFleet(this, { file, sudo, onlyLooks: true, takesStandIns: true }, async ({ loaded, fleet, reach }) => {
    const { clusterStatus } = await this.verbs.status();
    const look = (): Promise<StatusJson> =>
      clusterStatus({ cluster: loaded.cluster, unanswered: loaded.unanswered, fleet, reach, signal });
    if (watch !== true) {
      const seen = await look();
      answer(this.terminal, seen, renderStatus);
      if (seen.unknown.length > 0) exitWith(this, exitCodes.unreachable);
      return;
    }
    const showNext = async (): Promise<true | undefined> =>
      this.terminal.hasReader() ? showAgain(await look(), this.terminal) : true;
    // Ends when no one reads the output any more, which shows only after a write.
    // Otherwise it ends with Ctrl-C, which is not an error to report.
    await pollUntil(showNext, {
      what: 'Ctrl-C',
      deadlineMs: Number.POSITIVE_INFINITY,
      everyMs: (interval ?? DEFAULT_SECONDS) * SECOND_MS,
      signal,
    }).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
    if (signal.aborted) exitWith(this, exitCodes.interrupted);
  });
}

/** Shows one of several looks. On a terminal, it replaces the previous one. Elsewhere, it follows below. */
function showAgain(seen: StatusJson, terminal: Terminal): undefined {
  const { format, stdout, env } = terminal;
  if (format === 'json') stdout.write(`${visibleJson(seen)}\n`);
  else
    show(
      terminal,
      seen,
      (value, paint) =>
        `${stdout.isTTY === true && env['TERM'] !== 'dumb' ? CLEAR_SCREEN : ''}` +
        `${renderStatus(value, paint)}${stdout.isTTY === true ? '' : '\n'}`,
    );
}
