import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { command } from '../../shell/quote.ts';
import { bridgeName, linkName } from '../lab-names.ts';
import { machinePaths } from '../lab-paths.ts';
import { rootfsOf, systemOf, type LabMachineState, type LabState } from '../lab-state.ts';
import { describeSystem } from '../lab-systems.ts';
import { bootArguments, QEMU, type Accelerator } from './qemu.ts';
import { diskPaths } from './vm-disks.ts';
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
  const rootfs = rootfsOf(lab, machine.name);
  // QEMU makes the link and calls this script with its name. The link then ends with QEMU.
  const attach = join(paths.directory, 'attach-link');
  await writeFile(attach, `#!/bin/sh\nexec ip link set dev "$1" ${command('master', bridgeName(lab.index), 'up')}\n`, {
    mode: 0o700,
  });
  const options = [...KERNEL_OPTIONS, ...(describeSystem(systemOf(lab, machine)).hasAppArmor ? [] : ['apparmor=0'])];
  return [
    ...[
      QEMU,
      ...bootArguments(accelerator, rootfs),
      '-initrd',
      join(rootfs, 'initrd.img'),
      '-append',
      options.join(' '),
    ],
    ...[
      '-smp',
      String(PROCESSOR_COUNT),
      '-m',
      String(MEMORY_MIB),
      '-uuid',
      uuidOf(machine.address),
      '-device',
      'virtio-rng-pci',
      ...(await makeMonitor(paths)),
    ],
    // cache=unsafe: this host keeps the written data when the machine loses power,
    // so it need not reach the host's disk.
    ...diskPaths(paths).flatMap((disk) => ['-drive', `file=${disk},format=raw,if=virtio,cache=unsafe`]),
    ...['-netdev', `tap,id=lab,ifname=${linkName(lab.index, machine.name)},script=${attach},downscript=no`],
    ...['-device', `virtio-net-pci,netdev=lab,romfile=,mac=${macOf(machine.address)}`],
  ];
}

/** Kubernetes wants a different product UUID on each node. */
function uuidOf(address: string): string {
  return `00000000-0000-4000-8000-${macOf(address).replaceAll(':', '')}`;
}

/** A locally administered MAC address that contains the IPv4 address. Kubernetes needs a different one on each node. */
function macOf(address: string): string {
  return ['52', '54', ...address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
}
