import { allowFlags } from '../../app/consents/consent-words.ts';
import { deployOperation, type DeployRequest } from '../../app/deploy/deploy-operation.ts';
import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import type { ClusterFileOptions, LoadedCluster } from '../../app/files/cluster-file.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import { acceptingOf, type AcceptingFlags } from '../../app/fleet/accepting.ts';
import type { SummaryView } from '../../render/summary.ts';
import type { CliContext } from '../context.ts';
import type { DeadFlag, FileFlag, SourceFlag, UntilFlag } from '../flags/flags.ts';
import type { BootTimeoutFlag, HostKeysFlag, SudoFlags } from '../flags/login-flags.ts';
import type { Job } from '../run/carry-out.ts';
import { settleContextOf, withFleet } from '../run/with-fleet.ts';

export interface DeployFlags extends DeadFlag, FileFlag, HostKeysFlag, SourceFlag, SudoFlags, UntilFlag {}

export interface DeployWish
  extends
    Pick<DeployRequest, 'purpose' | 'changed' | 'verify' | 'reviewed' | 'planWith'>,
    Pick<ClusterFileOptions, 'readFile'> {
  readonly edits?: readonly FileEdit[] | undefined;
}

/** Reads the cluster file, and keeps its machines reachable until `use` has ended. */
export async function withDeployment(
  context: CliContext,
  { file, source, dead, until, bootTimeout, ...login }: DeployFlags & BootTimeoutFlag & AcceptingFlags,
  { edits, readFile, ...wish }: DeployWish,
  use: (deployment: Omit<Job<PlannedCluster>, 'wording'>) => Promise<unknown>,
): Promise<void> {
  await withFleet(
    context,
    {
      file,
      sudo: login,
      accepting: acceptingOf(login),
      onlyLooks: wish.purpose.kind === 'preview',
      secrets: true,
      judgesFile: true,
      edits,
      readFile,
    },
    async ({ loaded, fleet, reach }) => {
      await use({
        fleet,
        operation: deployOperation(
          loaded,
          { ...settleContextOf(context, fleet, wish.purpose), ...wish, reach, source, dead, until, bootTimeout },
          context.verbs,
        ),
      });
    },
  );
}

/** Values that differ between nodes even if their steps are the same. */
export function ownValuesOf({ cluster }: LoadedCluster): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(cluster.nodes.map((node) => [node.name, [node.address.openFor(node.name)]]));
}

/** Data for the summary of a plan, in addition to its steps. */
export function summaryViewOf({
  snapshot: { cluster },
  consentsNeeded,
}: PlannedCluster): Pick<SummaryView, 'members' | 'consents'> {
  return {
    members: cluster.state === 'known' ? Object.keys(cluster.value.nodes) : [],
    consents: consentsNeeded.map((consent) => allowFlags(consent)),
  };
}
