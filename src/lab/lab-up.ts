import { mkdir, statfs } from 'node:fs/promises';
import { AppError } from '../errors/app-error.ts';
import { topCgroups } from './cgroups.ts';
import { isCloudSystem } from './cloud/cloud-images.ts';
import { ensureCloudImage } from './cloud/ensure-cloud-image.ts';
import { hostRanges } from './host-routes.ts';
import {
  addressOf,
  checkSubnet,
  chooseSubnet,
  MAX_CONTROL_PLANES,
  MAX_LAB_INDEX,
  MAX_WORKERS,
  overlapping,
} from './lab-addresses.ts';
import { withLabLock, type LabRun } from './lab-lock.ts';
import { bridgeName, checkLabName, machineNames, machineOfCgroup } from './lab-names.ts';
import { labPaths, labsDirectory } from './lab-paths.ts';
import { requireLabHost } from './lab-requirements.ts';
import { startMachines } from './lab-start.ts';
import { DEFAULT_SYSTEM, type LabSystem } from './lab-systems.ts';
import { readLabState, readLabStates, systemOf, writeLabState, type LabState } from './lab-state.ts';
import type { LabMachine } from './lab-machine.ts';
import { ensureLabKey, ensureMachineFiles, writeKnownHosts } from './machine-files.ts';
import { checkMountablePath } from './mounts.ts';
import { hostLinkNames } from './network.ts';
import { ensureRootfs } from './rootfs.ts';
import { prepareHost } from './lab-host.ts';

export interface LabRequest {
  readonly name: string;
  readonly controlPlanes: number;
  readonly workers: number;
  /** System of new machines. Default: that of the lab, or Debian 12. */
  readonly system?: LabSystem | undefined;
  /** New machines are virtual machines, not containers. Those from a cloud image always are. */
  readonly isVm?: boolean | undefined;
  /** An IPv4 /24. Default: the first demo range that nothing on this host uses. */
  readonly subnet?: string | undefined;
  /** The machines of a new lab also get IPv6 addresses. */
  readonly hasIPv6?: boolean | undefined;
}

/** From linux/magic.h. An overlayfs cannot have another overlayfs as its upper directory. */
const OVERLAYFS_MAGIC = 0x794c7630;

/**
 * Creates missing machines of a lab and starts stopped ones. Resolves with all machines when each sshd answers. It
 * never removes machines, even if the request has fewer.
 * Throws `lab-unsupported`, `lab-failed`, `usage`, `refused`, `artifact-failed`, `interrupted`.
 */
export async function labUp(request: LabRequest, run: LabRun): Promise<readonly LabMachine[]> {
  checkRequest(request);
  const { system, isVm } = kindOf(request, DEFAULT_SYSTEM);
  await requireLabHost({ isVm, isCloud: isCloudSystem(system) });
  await checkStorage(request.name);
  return withLabLock(request.name, run, async () => {
    const lab = await ensureState(request, run);
    await ensureLabKey(lab.name);
    for (const machine of lab.machines) await ensureMachineFiles(lab, machine, run);
    await writeKnownHosts(lab);
    return startMachines(
      lab,
      lab.machines.map((machine) => machine.name),
      run,
    );
  });
}

interface MachineKind {
  readonly system: LabSystem;
  readonly isVm: boolean;
}

function kindOf(request: LabRequest, usual: LabSystem): MachineKind {
  const { system = usual, isVm = false } = request;
  return { system, isVm: isVm || isCloudSystem(system) };
}

/** The path of the cloud image or root filesystem from which such machines start. */
function ensureBase({ system, isVm }: MachineKind, run: LabRun): Promise<string> {
  return isCloudSystem(system) ? ensureCloudImage(system, run) : ensureRootfs({ system, isVm }, run);
}

function checkRequest({ name, controlPlanes, workers }: LabRequest): void {
  checkLabName(name);
  const isCount = (count: number, most: number): boolean => Number.isInteger(count) && count >= 0 && count <= most;
  if (isCount(controlPlanes, MAX_CONTROL_PLANES) && isCount(workers, MAX_WORKERS) && controlPlanes + workers > 0)
    return;
  throw new AppError('usage', `a lab cannot have ${controlPlanes} control planes and ${workers} workers`, {
    hint: `use at most ${MAX_CONTROL_PLANES} control planes and ${MAX_WORKERS} workers`,
  });
}

async function checkStorage(name: string): Promise<void> {
  const directory = labsDirectory();
  checkMountablePath(labPaths(name).directory);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  if ((await statfs(directory)).type !== OVERLAYFS_MAGIC) return;
  throw new AppError('lab-unsupported', `${directory} is on an overlay filesystem, which lab machines cannot use`, {
    hint: 'set XDG_STATE_HOME to a directory on a disk (in a container: on a volume)',
  });
}

/**
 * The lab's state with the requested machines. It is written before anything else is created, so that `lab down` finds
 * everything after a killed run.
 */
async function ensureState(request: LabRequest, run: LabRun): Promise<LabState> {
  const known = await readLabState(request.name);
  if (known && request.subnet !== undefined && request.subnet !== known.subnet)
    throw new AppError('refused', `lab ${known.name} has range ${known.subnet}, not ${request.subnet}`, {
      hint: `remove --subnet, or delete the lab with: kubewright lab down --name ${known.name}`,
    });
  if (known && request.hasIPv6 === true && known.hasIPv6 !== true)
    throw new AppError('refused', `lab ${known.name} has no IPv6`, {
      hint: `remove --ipv6, or delete the lab with: kubewright lab down --name ${known.name}`,
    });
  const lab = await withMachines(known ?? (await newState(request, run)), request, run);
  await writeLabState(lab);
  return lab;
}

async function newState(request: LabRequest, run: LabRun): Promise<LabState> {
  await refuseForeignRemains(request.name);
  const { system, isVm } = kindOf(request, DEFAULT_SYSTEM);
  const rootfs = await ensureBase({ system, isVm }, run);
  checkMountablePath(rootfs);
  const others = await readLabStates();
  const taken = [...others.map((other) => other.subnet), ...(await hostRanges())];
  if (request.subnet !== undefined) checkSubnet(request.subnet, taken);
  const usedIndexes = new Set(others.map((other) => other.index));
  const usedLinks = new Set(await hostLinkNames());
  for (let index = 0; index <= MAX_LAB_INDEX; index += 1) {
    const subnet = request.subnet ?? chooseSubnet(index, taken);
    if (subnet === undefined || usedIndexes.has(index) || usedLinks.has(bridgeName(index))) continue;
    const lab: LabState = {
      name: request.name,
      index,
      subnet,
      rootfs,
      system,
      ...(isVm && { isVm }),
      ...(request.hasIPv6 === true && { hasIPv6: true }),
      machines: [],
    };
    await writeLabState(lab);
    if (await prepareHost(lab, run)) return lab;
  }
  throw new AppError('lab-failed', 'all ranges for labs are in use', {
    hint: 'name another one with --subnet, such as 10.88.200.0/24',
    details: taken.filter((range) => overlapping('10.88.0.0/13', [range]) !== undefined),
  });
}

/**
 * Throws if machines of this lab run but there is no state.
 * They belong to another user's lab or to a lab in another directory.
 */
async function refuseForeignRemains(name: string): Promise<void> {
  const remains = (await topCgroups()).filter((cgroup) => machineOfCgroup(name, cgroup) !== undefined);
  if (remains.length === 0) return;
  throw new AppError(
    'refused',
    `this host has machines of another lab ${name}, whose files are not in ${labPaths(name).directory}`,
    {
      hint: `choose another name, or remove these machines with: kubewright lab down --name ${name}`,
      details: remains,
    },
  );
}

async function withMachines(lab: LabState, request: LabRequest, run: LabRun): Promise<LabState> {
  const { system, isVm } = kindOf(request, systemOf(lab));
  const present = new Set(lab.machines.map((machine) => machine.name));
  const added = machineNames(request.controlPlanes, request.workers).filter((machine) => !present.has(machine.name));
  if (added.length === 0) {
    if (request.isVm === true || request.system !== undefined)
      run.onProgress?.({ message: 'no machine is new, and --os and --vm apply only to new machines' });
    return lab;
  }
  const isLikeLab = request.system === undefined && isVm === (lab.isVm ?? false);
  const rootfs = isLikeLab ? lab.rootfs : await ensureBase({ system, isVm }, run);
  const kind = { ...(rootfs !== lab.rootfs && { rootfs }), system, ...(isVm && { isVm }) };
  return {
    ...lab,
    machines: [
      ...lab.machines,
      ...added.map((machine) => ({
        name: machine.name,
        role: machine.role,
        address: addressOf(lab.subnet, machine),
        ...kind,
      })),
    ],
  };
}
