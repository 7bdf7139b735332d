import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, open } from 'node:fs/promises';
import { join } from 'node:path';
import { isUnified, readHierarchies } from './cgroup-hierarchies.ts';
import { ensureCgroup, removeCgroup } from './cgroups.ts';
import { isCloudSystem } from './cloud/cloud-images.ts';
import type { LabRun } from './lab-lock.ts';
import { bridgeName, cgroupName, linkName, nspawnName } from './lab-names.ts';
import { machinePaths } from './lab-paths.ts';
import { rootfsOf, systemOf, type LabMachineState, type LabState } from './lab-state.ts';
import { launcherScript } from './launcher-script.ts';
import { DATA_DIRECTORIES } from './machine-files.ts';
import { mountRoot } from './mounts.ts';
import { inNetwork, removeLink } from './network.ts';
import { removeNspawnDirectories } from './nspawn-remains.ts';
import { chooseAccelerator } from './vm/choose-accelerator.ts';
import { prepareVm } from './vm/vm-command.ts';

/**
 * Starts a stopped machine. It continues after this process has ended, because it has its own session and cgroups, and
 * its console is a file.
 */
export async function startMachine(lab: LabState, machine: LabMachineState, run: LabRun): Promise<void> {
  const cgroup = cgroupName({ lab: lab.name, name: machine.name });
  const link = linkName(lab.index, machine.name);
  await removeCgroup(cgroup);
  await removeLink(lab, machine.name);
  await removeNspawnDirectories(lab.index, machine.name);
  const argv = await prepare(lab, machine, run);
  const script = launcherScript(await ensureCgroup(cgroup), link);
  const { consoleLog } = machinePaths(lab.name, machine.name);
  await launch(consoleLog, inNetwork(lab.name, ['/bin/sh', '-c', script, 'sh', ...argv]));
}

async function prepare(
  lab: LabState,
  machine: LabMachineState,
  { signal, onProgress }: LabRun,
): Promise<readonly string[]> {
  if (machine.isVm !== true) {
    onProgress?.({ machine: machine.name, message: 'starting' });
    return prepareContainer(lab, machine.name);
  }
  const rootfs = isCloudSystem(systemOf(lab, machine)) ? undefined : rootfsOf(lab, machine.name);
  const accelerator = await chooseAccelerator(rootfs, signal);
  onProgress?.({
    machine: machine.name,
    message:
      accelerator === 'kvm'
        ? 'starting with KVM'
        : 'starting under emulation, which is slow, because KVM does not work on this host',
  });
  return prepareVm(lab, machine, accelerator);
}

async function launch(consoleLog: string, [program, ...args]: readonly [string, ...string[]]): Promise<void> {
  const log = await open(consoleLog, 'a');
  try {
    const child = spawn(program, args, {
      detached: true,
      cwd: '/',
      stdio: ['ignore', log.fd, log.fd],
      env: launchEnvironment(),
    });
    await once(child, 'spawn');
    child.unref();
  } finally {
    await log.close();
  }
}

/** No variables of the user's shell reach a machine. */
function launchEnvironment(): NodeJS.ProcessEnv {
  // Makes /proc/sys writable in the machine, because preparing a node changes kernel settings.
  return {
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    LANG: 'C.UTF-8',
    SYSTEMD_NSPAWN_API_VFS_WRITABLE: '1',
  };
}

const HOST_DEVICES = ['/dev/fuse', '/dev/kmsg'] as const;

/** Mounts the root of a container, and returns the command line that starts it. */
async function prepareContainer(lab: LabState, machine: string): Promise<readonly string[]> {
  const paths = machinePaths(lab.name, machine);
  const { root, data } = paths;
  await mountRoot(rootfsOf(lab, machine), paths);
  return [
    'systemd-nspawn',
    // The machine gets its own terminal. On a pipe, systemd prints nothing, and the console log would be empty.
    '--quiet',
    '--settings=no',
    '--boot',
    '--console=read-only',
    `--directory=${root}`,
    `--machine=${nspawnName(lab.index, machine)}`,
    `--hostname=${machine}`,
    `--network-bridge=${bridgeName(lab.index)}`,
    // Does not use the host's service manager, so that the machine stays in its cgroups.
    '--register=no',
    '--keep-unit',
    '--link-journal=no',
    '--resolv-conf=off',
    '--timezone=off',
    // A node's container runtime needs the rights of a whole machine.
    '--capability=all',
    '--system-call-filter=@known',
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
