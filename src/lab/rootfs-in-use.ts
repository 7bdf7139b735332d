import { join, relative, sep } from 'node:path';
import { readLabStates } from './lab-state.ts';
import { builtSystems } from './lab-systems.ts';
import { readMounts } from './mount-table.ts';
import { rootfsId } from './rootfs.ts';

/**
 * Ids of cache entries that labs need: the root filesystems of this version, those of all labs of this user, and all
 * that are mounted. A lab keeps the root filesystem with which it was created.
 */
export async function rootfsInUse(cacheRoot: string): Promise<readonly string[]> {
  const entries = join(cacheRoot, 'entries');
  const ofLabs = (await readLabStates()).flatMap(({ rootfs, machines }) =>
    [rootfs, ...machines.flatMap((machine) => machine.rootfs ?? [])].flatMap((path) => idUnder(entries, path)),
  );
  const current = builtSystems.flatMap((system) => [false, true].map((isVm) => rootfsId({ system, isVm })));
  return [...current, ...ofLabs, ...(await mountedIds(entries))];
}

/** Finds root filesystems of other users' labs in the layers of mounted overlays. */
async function mountedIds(entries: string): Promise<readonly string[]> {
  const mounts = await readMounts().catch((cause: NodeJS.ErrnoException) => {
    // This system is not Linux, so it has no labs.
    if (cause.code === 'ENOENT') return [];
    throw cause;
  });
  return mounts
    .flatMap(({ superOptions }) =>
      superOptions.flatMap((option) =>
        option.startsWith('lowerdir=') ? option.slice('lowerdir='.length).split(':') : [],
      ),
    )
    .flatMap((path) => idUnder(entries, path));
}

function idUnder(entries: string, path: string): readonly string[] {
  const [id = '..'] = relative(entries, path).split(sep);
  return id === '..' || id === '' ? [] : [id];
}
