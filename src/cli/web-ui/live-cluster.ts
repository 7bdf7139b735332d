import { stat } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { OpenFleet } from '../../app/fleet/open-fleet.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import type { CliContext } from '../context.ts';
import type { FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { sudoPasswordFor } from '../run/sudo-password.ts';
import { usersOf, type LoadedFleet } from '../run/with-fleet.ts';

/** A cluster whose file may change while the command runs. */
export interface LiveCluster extends AsyncDisposable {
  /** Its name when the file was last read. */
  readonly name: () => string;
  /** Changes whenever the file is written. It does not read the file. */
  readonly fileStamp: () => Promise<string>;
  /**
   * Reads the file again. Connections stay open from one use to the next, until the file changes.
   * `secrets`: whether the secrets that it refers to must exist.
   */
  readonly use: <T>(work: (now: LoadedFleet) => Promise<T>, options?: { readonly secrets: boolean }) => Promise<T>;
}

interface Generation {
  readonly loaded: LoadedCluster;
  readonly open: OpenFleet;
  users: number;
}

/** Reads the cluster file and the sudo password. Throws like every command if the file has problems. */
export async function openLiveCluster(
  context: CliContext,
  { file, ...sudo }: FileFlag & SudoFlags,
): Promise<LiveCluster> {
  const { verbs } = context;
  const { signal } = context.interruption;
  const { readClusterFile } = await verbs.clusterFile();
  const first = await readClusterFile(file, signal, { isDialled: true });
  const sudoPassword = await sudoPasswordFor(() => usersOf(first.cluster), sudo, context);
  const { openFleet } = await verbs.openFleet();
  const generationOf = (loaded: LoadedCluster, former?: Generation): Generation => ({
    loaded,
    open: openFleet(loaded.cluster, { signal, onlyLooks: true, sudoPassword, sudoAttempts: former?.open.sudoAttempts }),
    users: 0,
  });
  const kept = (await isRegularFile(first.path)) ? {} : { text: first.text };
  let current = generationOf(first);
  const closeIfUnused = async (generation: Generation): Promise<void> => {
    if (generation !== current && generation.users === 0) await generation.open[Symbol.asyncDispose]();
  };
  return {
    name: () => current.loaded.cluster.wide.name,
    fileStamp: async () => ('text' in kept ? '' : stampOf(first.path)),
    use: async (work, options) => {
      const loaded = await readClusterFile(file, signal, { isDialled: true, ...options, ...kept });
      const former = current;
      if (!isSame(loaded, former.loaded)) current = generationOf(loaded, former);
      const used = current;
      used.users += 1;
      try {
        await closeIfUnused(former);
        return await work({ loaded, fleet: used.open.fleet, reach: used.open.reach });
      } finally {
        used.users -= 1;
        await closeIfUnused(used);
      }
    },
    [Symbol.asyncDispose]: async () => current.open[Symbol.asyncDispose](),
  };
}

/** Nodes and logins may also come from other files. */
function isSame(a: LoadedCluster, b: LoadedCluster): boolean {
  return (
    a.text === b.text &&
    a.desired === b.desired &&
    isDeepStrictEqual([a.cluster.sshOf, a.cluster.pinnedKeys], [b.cluster.sshOf, b.cluster.pinnedKeys])
  );
}

/** Standard input and pipes can be read only once. */
async function isRegularFile(path: string): Promise<boolean> {
  return path !== '-' && (await stat(path).catch(allowMissing))?.isFile() === true;
}

/** A file that cannot be read has a stamp too. The next look reports the reason. */
function stampOf(path: string): Promise<string> {
  return stat(path).then(
    ({ ino, size, ctimeMs }) => `${ino} ${size} ${ctimeMs}`,
    () => 'unreadable',
  );
}
