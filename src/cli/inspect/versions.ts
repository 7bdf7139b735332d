import type { ReleasesQuery } from '../../app/releases/available-releases.ts';
import type { StatusJson } from '../../contract/status.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderReleases } from '../../render/releases.ts';
import { exitWith, type CliContext } from '../context.ts';
import type { CommonFlags, FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { withFleet } from '../run/with-fleet.ts';
import { answer, say } from '../terminal.ts';

export interface VersionsFlags extends CommonFlags, FileFlag, SudoFlags {
  readonly source?: Exclude<ReleasesQuery['source'], undefined>;
}

export async function versions(this: CliContext, { file, source, ...sudo }: VersionsFlags): Promise<void> {
  const { availableReleases, listReleases } = await this.verbs.versions();
  const status = await runningIn(this, file, sudo);
  const available = await availableReleases({ source, signal: this.interruption.signal });
  // One source is enough.
  if (!available.isComplete) for (const failure of available.failures) say(this.terminal, failure);
  const list = await listReleases(available, status);
  answer(this.terminal, list, renderReleases);
  if (list.unknown.length > 0) exitWith(this, exitCodes.unreachable);
}

/**
 * The status of the cluster. Undefined without a cluster file.
 * Problems of a file that nobody named do not end the command, because its version may be the problem.
 */
async function runningIn(
  context: CliContext,
  file: string | undefined,
  sudo: SudoFlags,
): Promise<StatusJson | undefined> {
  let status: StatusJson | undefined;
  try {
    await withFleet(context, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
      const { clusterStatus } = await context.verbs.status();
      status = await clusterStatus({ cluster: loaded.cluster, fleet, signal: context.interruption.signal });
    });
  } catch (cause) {
    if (file !== undefined || !(cause instanceof AppError)) throw cause;
    if (cause.code !== 'cluster-file-missing' && cause.code !== 'cluster-file-invalid') throw cause;
    if (cause.code === 'cluster-file-invalid')
      say(context.terminal, `${cause.message}. kubewright does not look at its nodes`);
  }
  return status;
}
