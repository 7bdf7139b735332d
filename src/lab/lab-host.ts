import { join } from 'node:path';
import { runProgram } from '../process/run-program.ts';
import { prepareKernel, restoreKernel, type HostKernel } from './host-kernel.ts';
import { gatewayOf } from './lab-addresses.ts';
import { withLock, type LabRun } from './lab-lock.ts';
import { bridgeName, networkName } from './lab-names.ts';
import { labPaths } from './lab-paths.ts';
import type { LabState } from './lab-state.ts';
import { connectedLabs, ensureNetwork, removeNetwork } from './network.ts';

/** All labs share it, and it ends with a boot, as the kernel's settings do. */
const SHARED = '/run/kubewright-lab';
const LOCK = { directory: join(SHARED, 'lock'), subject: 'this host for a lab' };

const KERNEL: HostKernel = {
  settings: '/proc/sys',
  recordFile: join(SHARED, 'kernel.json'),
  modprobe: (module) =>
    runProgram('modprobe', [module], { env: { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` } }).then(
      () => true,
      () => false,
    ),
};

const teller = (run: LabRun) => (message: string) => run.onProgress?.({ message: `host: ${message}` });

/** Lists what the lab changes on this host, and then does it. Returns false if another lab has its link. */
export function prepareHost(lab: LabState, run: LabRun): Promise<boolean> {
  const { name, index, subnet, machines } = lab;
  const tell = teller(run);
  return withLock(LOCK, run, async () => {
    if (!(await connectedLabs()).includes(name)) {
      tell(`until lab down, the lab keeps files and mounts in ${labPaths(name).directory}`);
      tell(`the lab adds the link ${bridgeName(index)} with the address ${gatewayOf(subnet)}/24`);
      tell(`the lab adds a network namespace and cgroups whose names begin with ${networkName(name)}`);
    }
    if ([lab, ...machines].some(({ isVm }) => isVm !== true)) await prepareKernel(KERNEL, tell);
    return ensureNetwork(lab);
  });
}

/** Removes the network of a lab whose machines have ended. After the last lab, it restores the kernel's settings. */
export function leaveHost(lab: string, run: LabRun): Promise<void> {
  return withLock(LOCK, run, async () => {
    await removeNetwork(lab);
    if ((await connectedLabs()).length === 0) await restoreKernel(KERNEL, teller(run));
  });
}
