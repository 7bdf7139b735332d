import { access, chmod, chown, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { runProgram } from '../process/run-program.ts';
import { makeCloudDisks } from './cloud/cloud-disks.ts';
import { cloudImages, isCloudSystem } from './cloud/cloud-images.ts';
import type { Seed } from './cloud/seed-files.ts';
import { gatewayOf, ipv6Of } from './lab-addresses.ts';
import { labPaths, machinePaths, machinePathsIn, type MachinePaths } from './lab-paths.ts';
import type { LabRun } from './lab-lock.ts';
import { rootfsOf, systemOf, type LabMachineState, type LabState } from './lab-state.ts';
import { describeSystem, type BuiltSystem } from './lab-systems.ts';
import { unmountUnder } from './mounts.ts';
import { isPrivate, type MachineLink } from './systems/network-files.ts';
import { USER_ID } from './systems/traits.ts';
import { VM_DEVICE } from './vm/vm-command.ts';
import { makeDisks, VM_FSTAB } from './vm/vm-disks.ts';

/**
 * Directories outside the overlay, because the kernel does not allow the containers' overlays on
 * top of another overlay.
 */
export const DATA_DIRECTORIES = ['containerd', 'kubelet', 'etcd'] as const;
const HOST_KEY = 'etc/ssh/ssh_host_ed25519_key';
/**
 * A container can write to the kernel of its host. An empty file masks each of Debian's settings that the host would
 * share. It also masks the unit that would replace the host's formats of programs with Python's.
 */
const HOST_KERNEL_MASKS: Readonly<Record<string, string>> = {
  'etc/sysctl.d/10-coredump-debian.conf': '',
  'etc/sysctl.d/50-pid-max.conf': '',
  'etc/sysctl.d/99-protect-links.conf': '',
  'etc/systemd/system/systemd-binfmt.service': '',
};
/** A container sees the host's devices, and would announce them all to the host again. Only its links are its own. */
const OWN_DEVICES = {
  'etc/systemd/system/systemd-udev-trigger.service.d/lab.conf':
    '[Service]\nExecStart=\nExecStart=-udevadm trigger --action=add --subsystem-match=net\n',
};
/** systemd-nspawn makes its own `/sys/fs`, without this mount point. Calico's agent does not start without it. */
const BPF_FOLDER = { 'etc/tmpfiles.d/lab.conf': 'd /sys/fs/bpf\n' };

/** The key that gives access to all machines of the lab. */
export async function ensureLabKey(lab: string): Promise<void> {
  const { directory, identityFile } = labPaths(lab);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  if ((await exists(identityFile)) && (await exists(`${identityFile}.pub`))) return;
  await makeKey(identityFile, `kubewright-lab-${lab}`);
}

/**
 * Creates the machine's directory if it does not exist. It has the files that differ from the shared root filesystem.
 * An existing directory is always complete.
 */
export async function ensureMachineFiles(
  lab: LabState,
  machine: LabMachineState,
  { signal, onProgress }: LabRun,
): Promise<void> {
  const { directory } = machinePaths(lab.name, machine.name);
  if (await exists(directory)) return;
  const draft = machinePathsIn(`${directory}.new`);
  // A killed run may have left the root of a virtual machine mounted.
  await unmountUnder(draft.directory);
  await rm(draft.directory, { recursive: true, force: true });
  for (const path of ['', 'etc', dirname(HOST_KEY)]) await makeDirectory(join(draft.upper, path), 0o755);
  await makeKey(join(draft.upper, HOST_KEY), `root@${machine.name}`);
  const [system, rootfs] = [systemOf(lab, machine), rootfsOf(lab, machine.name)];
  if (machine.isVm === true) onProgress?.({ machine: machine.name, message: 'making its disks' });
  if (isCloudSystem(system)) {
    await makeCloudDisks(rootfs, await seedOf(lab, machine, cloudImages[system].user, draft), draft, signal);
  } else {
    await writeOwnFiles(lab, { ...machine, system }, draft);
    if (machine.isVm === true) await makeDisks(rootfs, draft, signal);
  }
  await rename(draft.directory, directory);
}

async function seedOf(lab: LabState, machine: LabMachineState, user: string, { upper }: MachinePaths): Promise<Seed> {
  return {
    name: machine.name,
    user,
    link: linkOf(lab, machine),
    authorizedKey: await readLabKey(lab),
    privateHostKey: await readFile(join(upper, HOST_KEY), 'utf8'),
    publicHostKey: await readFile(join(upper, `${HOST_KEY}.pub`), 'utf8'),
  };
}

export interface BuiltMachine extends LabMachineState {
  readonly system: BuiltSystem;
}

async function writeOwnFiles(lab: LabState, machine: BuiltMachine, { upper, data }: MachinePaths): Promise<void> {
  for (const name of DATA_DIRECTORIES) await makeDirectory(join(data, name), 0o755);
  for (const [path, content] of Object.entries(identityFiles(lab, machine)))
    await writeInto(upper, path, content, isPrivate(path) ? 0o600 : 0o644);
  const authorizedKeys = await readLabKey(lab);
  await makeHome(join(upper, 'root'), 0, authorizedKeys);
  const { user } = describeSystem(machine.system);
  if (user === undefined) return;
  await makeDirectory(join(upper, 'home'), 0o755);
  await makeHome(join(upper, 'home', user), USER_ID, authorizedKeys);
}

/** Text files that differ between machines. */
export function identityFiles(lab: LabState, machine: BuiltMachine): Readonly<Record<string, string>> {
  const { name, system, isVm = false } = machine;
  return {
    'etc/hostname': `${name}\n`,
    ...describeSystem(system).networkFiles(name, linkOf(lab, machine)),
    ...(isVm ? { 'etc/fstab': VM_FSTAB } : { ...HOST_KERNEL_MASKS, ...OWN_DEVICES, ...BPF_FOLDER }),
  };
}

function linkOf(lab: LabState, { address, isVm }: LabMachineState): MachineLink {
  const gateway = gatewayOf(lab.subnet);
  const ipv6 = lab.hasIPv6 === true && {
    ipv6: { address: ipv6Of(lab.index, address), gateway: ipv6Of(lab.index, gateway) },
  };
  return { device: isVm === true ? VM_DEVICE : 'host0', address, gateway, ...ipv6 };
}

function readLabKey({ name }: LabState): Promise<string> {
  return readFile(`${labPaths(name).identityFile}.pub`, 'utf8');
}

async function makeHome(home: string, owner: number, authorizedKeys: string): Promise<void> {
  await makeDirectory(home, 0o700);
  await makeDirectory(join(home, '.ssh'), 0o700);
  await writeInto(home, '.ssh/authorized_keys', authorizedKeys, 0o600);
  for (const path of ['', '.ssh', '.ssh/authorized_keys']) await chown(join(home, path), owner, owner);
}

/**
 * Writes the lab's known_hosts. All host keys are known before the first connection,
 * so none is accepted without a check.
 */
export async function writeKnownHosts(lab: LabState): Promise<void> {
  const { knownHostsFile } = labPaths(lab.name);
  const lines = await Promise.all(lab.machines.map((machine) => knownHost(lab.name, machine)));
  await writeFile(`${knownHostsFile}.new`, lines.join(''));
  await rename(`${knownHostsFile}.new`, knownHostsFile);
}

async function knownHost(lab: string, machine: LabMachineState): Promise<string> {
  const key = await readFile(join(machinePaths(lab, machine.name).upper, `${HOST_KEY}.pub`), 'utf8');
  const [type = '', base64 = ''] = key.split(' ');
  return `${machine.address} ${type} ${base64.trim()}\n`;
}

async function makeKey(path: string, comment: string): Promise<void> {
  await Promise.all([path, `${path}.pub`].map((file) => rm(file, { force: true })));
  await runProgram('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', comment, '-f', path]);
}

async function writeInto(root: string, path: string, content: string, mode: number): Promise<void> {
  await mkdir(dirname(join(root, path)), { recursive: true, mode: 0o755 });
  await writeFile(join(root, path), content);
  await chmod(join(root, path), mode);
}

/** The machine sees the modes of directories in the upper layer, so the user's umask must not change them. */
async function makeDirectory(path: string, mode: number): Promise<void> {
  await mkdir(path, { recursive: true });
  await chmod(path, mode);
}

async function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
