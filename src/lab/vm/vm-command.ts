import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { command } from '../../shell/quote.ts';
import { cloudBootArguments } from '../cloud/cloud-disks.ts';
import { cloudImages, isCloudSystem } from '../cloud/cloud-images.ts';
import { macOf } from '../lab-addresses.ts';
import { bridgeName, linkName } from '../lab-names.ts';
import { machinePaths } from '../lab-paths.ts';
import { rootfsOf, systemOf, type LabMachineState, type LabState } from '../lab-state.ts';
import { describeSystem } from '../lab-systems.ts';
import { kernelArguments, machineArguments, QEMU, type Accelerator } from './qemu.ts';
import { diskPaths, driveArguments } from './vm-disks.ts';
import { makeMonitor } from './vm-monitor.ts';

/** The name of the link in a virtual machine. */
export const VM_DEVICE = 'eth0';
/** kubeadm wants two processors on a control plane. */
const PROCESSOR_COUNT = 2;
const MEMORY_MIB = 3072;
/**
 * The mitigations are slow under emulation, and a lab is no sandbox.
 * On a busy host, services need more than systemd's 90 s to start.
 */
const KERNEL_OPTIONS = [
  'root=/dev/vda',
  'rw',
  'console=ttyS0',
  'net.ifnames=0',
  'mitigations=off',
  'systemd.default_timeout_start_sec=600',
] as const;

/** Writes the files that QEMU needs, and returns its command line. */
export async function prepareVm(
  lab: LabState,
  machine: LabMachineState,
  accelerator: Accelerator,
): Promise<readonly string[]> {
  const paths = machinePaths(lab.name, machine.name);
  // QEMU makes the link and calls this script with its name. The link then ends with QEMU.
  const attach = join(paths.directory, 'attach-link');
  await writeFile(attach, `#!/bin/sh\nexec ip link set dev "$1" ${command('master', bridgeName(lab.index), 'up')}\n`, {
    mode: 0o700,
  });
  return [
    QEMU,
    ...bootArguments(lab, machine, accelerator),
    '-smp',
    String(PROCESSOR_COUNT),
    '-m',
    String(MEMORY_MIB),
    '-uuid',
    uuidOf(machine.address),
    '-device',
    'virtio-rng-pci',
    ...(await makeMonitor(paths)),
    '-netdev',
    `tap,id=lab,ifname=${linkName(lab.index, machine.name)},script=${attach},downscript=no`,
    '-device',
    `virtio-net-pci,netdev=lab,romfile=,mac=${macOf(machine.address)}`,
  ];
}

/** The processor, the disks, and where the kernel comes from. */
function bootArguments(lab: LabState, machine: LabMachineState, accelerator: Accelerator): readonly string[] {
  const paths = machinePaths(lab.name, machine.name);
  const system = systemOf(lab, machine);
  if (isCloudSystem(system))
    return [...machineArguments(accelerator, cloudImages[system].needsAvx2), ...cloudBootArguments(paths)];
  const rootfs = rootfsOf(lab, machine.name);
  return [
    ...machineArguments(accelerator),
    ...kernelArguments(rootfs, [...KERNEL_OPTIONS, ...(describeSystem(system).hasAppArmor ? [] : ['apparmor=0'])]),
    '-initrd',
    join(rootfs, 'initrd.img'),
    ...diskPaths(paths).flatMap((disk) => driveArguments(disk, 'raw')),
  ];
}

/** Kubernetes wants a different product UUID on each node. */
function uuidOf(address: string): string {
  return `00000000-0000-4000-8000-${macOf(address).replaceAll(':', '')}`;
}
