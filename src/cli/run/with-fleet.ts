import type { Purpose } from '../../app/consents/consents.ts';
import type { ClusterFileOptions, LoadedCluster } from '../../app/files/cluster-file.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import type { FleetAccess, OpenFleet } from '../../app/fleet/open-fleet.ts';
import type { SettleContext } from '../../app/look/observe-settled.ts';
import type { CliContext } from '../context.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { progressOn, say } from '../terminal.ts';
import { sudoPasswordFor } from './sudo-password.ts';

export interface LoadedFleet extends Pick<OpenFleet, 'tryTls'> {
  readonly loaded: LoadedCluster;
  readonly fleet: OpenFleet['fleet'];
  readonly reach: OpenFleet['reach'];
}

/** The parts of a cluster file that a command needs, and how it uses them. */
export interface FleetRequest extends Pick<ClusterFileOptions, 'readFile'>, Pick<FleetAccess, 'accepting'> {
  readonly file: string | undefined;
  /** True if the command changes no machine. A person then waits for the answer. */
  readonly onlyLooks: boolean;
  readonly sudo: SudoFlags;
  /** Whether the secrets that the file refers to must exist. */
  readonly secrets?: boolean;
  /** Whether the command plans the state in the file. Only then are unwise settings reported. */
  readonly judgesFile?: boolean;
  /** Whether the command works with `LoadedCluster.unanswered`. */
  readonly takesStandIns?: boolean;
  /** The text of a file that does not exist yet. */
  readonly text?: string;
  /** Edits of the file. They are not written here. */
  readonly edits?: readonly FileEdit[] | undefined;
}

/**
 * Reads the cluster file, and keeps its machines reachable until `use` has ended.
 * Opens no connection if the file has problems.
 */
export async function withFleet(
  context: CliContext,
  request: FleetRequest,
  use: (loaded: LoadedFleet) => Promise<void>,
): Promise<void> {
  const { file, onlyLooks, sudo, secrets = false, judgesFile = false, edits = [], text, readFile, accepting } = request;
  const { terminal, verbs, interruption } = context;
  const { readClusterFile } = await verbs.clusterFile();
  const options = { secrets, isDialled: true, edits, ...(readFile !== undefined && { readFile }) };
  let loaded = await readClusterFile(file, interruption.signal, {
    ...options,
    recorded: 'later',
    ...(text !== undefined && { text }),
  });
  for (const warning of judgesFile ? loaded.warnings : []) say(terminal, warning);
  const { cluster, unedited } = loaded;
  const sudoPassword = await sudoPasswordFor(
    () => [...usersOf(cluster), ...(unedited === undefined ? [] : usersOf(unedited))],
    sudo,
    context,
  );
  const { openFleet } = await verbs.openFleet();
  // The first request to stop must not close the connections to running steps.
  await using open = openFleet(cluster, {
    signal: interruption.hardSignal,
    onlyLooks,
    sudoPassword,
    unedited,
    accepting,
  });
  for (const node of loaded.unanswered ?? []) say(terminal, `the DNS name of ${node} has no answer`);
  if (loaded.unanswered !== undefined && request.takesStandIns !== true) {
    const { recordedAddresses } = await verbs.recordedAddresses();
    const recorded = await recordedAddresses(cluster, open.fleet, interruption.signal);
    const before = loaded.edited?.before ?? loaded.text;
    loaded = await readClusterFile(file, interruption.signal, { ...options, text: before, recorded });
  }
  await use({ loaded, fleet: open.fleet, reach: open.reach, tryTls: open.tryTls });
}

/** What every planning function needs. Its progress goes to stderr. */
export function settleContextOf(
  { terminal, interruption }: CliContext,
  fleet: LoadedFleet['fleet'],
  purpose: Purpose,
): SettleContext {
  return { fleet, purpose, signal: interruption.signal, onProgress: progressOn(terminal) };
}

/** Login users on the machines of a cluster. */
export function usersOf({ ssh, sshOf, nodes }: LoadedCluster['cluster']): readonly string[] {
  return nodes.map(({ name }) => (sshOf.get(name) ?? ssh).user);
}
