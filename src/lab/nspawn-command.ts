import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { isUnified, readHierarchies } from './cgroup-hierarchies.ts';
import { bridgeName, nspawnName } from './lab-names.ts';
import { machinePaths } from './lab-paths.ts';
import { rootfsOf, type LabState } from './lab-state.ts';
import { DATA_DIRECTORIES } from './machine-files.ts';
import { mountRoot } from './mounts.ts';

const HOST_DEVICES = ['/dev/fuse', '/dev/kmsg'] as const;

/** Mounts the root of a container, and returns the command line that starts it. */
export async function prepareContainer(lab: LabState, machine: string): Promise<readonly string[]> {
  const paths = machinePaths(lab.name, machine);
  const { root, data } = paths;
  await mountRoot(rootfsOf(lab, machine), paths);
  return [
    'systemd-nspawn',
    // The machine gets its own terminal. On a pipe, systemd prints nothing, and the console log would be empty.
    ...['--quiet', '--settings=no', '--boot', '--console=read-only', `--directory=${root}`],
    ...[
      `--machine=${nspawnName(lab.index, machine)}`,
      `--hostname=${machine}`,
      `--network-bridge=${bridgeName(lab.index)}`,
    ],
    // Does not use the host's service manager, so that the machine stays in its cgroups.
    ...['--register=no', '--keep-unit', '--link-journal=no', '--resolv-conf=off', '--timezone=off'],
    // A node's container runtime needs the rights of a whole machine.
    ...['--capability=all', '--system-call-filter=@known'],
    // systemd 256 and later run on cgroup v1 only with this setting.
    ...(isUnified(await readHierarchies()) ? [] : ['--setenv=SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1']),
    ...(await presentDevices()).map((device) => `--bind=${device}`),
    ...DATA_DIRECTORIES.map((name) => `--bind=${join(data, name)}:/var/lib/${name}`),
  ];
}

async function presentDevices(): Promise<readonly string[]> {
  const present = await Promise.all(
    HOST_DEVICES.map((device) =>
      access(device).then(
        () => [device],
        () => [],
      ),
    ),
  );
  return present.flat();
}
