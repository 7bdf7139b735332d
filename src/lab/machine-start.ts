import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { ensureCgroup, removeCgroup } from './cgroups.ts';
import { isCloudSystem } from './cloud/cloud-images.ts';
import type { LabRun } from './lab-lock.ts';
import { cgroupName, linkName } from './lab-names.ts';
import { machinePaths } from './lab-paths.ts';
import { rootfsOf, systemOf, type LabMachineState, type LabState } from './lab-state.ts';
import { launcherScript } from './launcher-script.ts';
import { removeLink } from './network.ts';
import { prepareContainer } from './nspawn-command.ts';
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
  await removeLink(link);
  const argv = await prepare(lab, machine, run);
  await launch(machinePaths(lab.name, machine.name).consoleLog, launcherScript(await ensureCgroup(cgroup), link), argv);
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

async function launch(consoleLog: string, script: string, argv: readonly string[]): Promise<void> {
  const log = await open(consoleLog, 'a');
  try {
    const child = spawn('/bin/sh', ['-c', script, 'sh', ...argv], {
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
