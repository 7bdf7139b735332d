import pLimit from 'p-limit';
import { AppError } from '../errors/app-error.ts';
import { scaled } from '../hosts/timeout-factor.ts';
import { runProgram } from '../process/run-program.ts';
import { setFrozen } from './cgroups.ts';
import { isCloudSystem } from './cloud/cloud-images.ts';
import { withLabLock, type LabRun } from './lab-lock.ts';
import { consoleTail, machineProcesses, observeMachine, type LabMachine } from './lab-machine.ts';
import { cgroupName, type MachineRef } from './lab-names.ts';
import { requireLabHost } from './lab-requirements.ts';
import { sshArguments } from './lab-ssh.ts';
import { requireLabState, rootfsOf, systemOf, type LabMachineState, type LabState } from './lab-state.ts';
import { startMachine } from './machine-start.ts';
import { attachLink } from './network.ts';
import { requireRootfs } from './rootfs.ts';
import { sshAnswers } from './ssh-banner.ts';
import { waitUntil } from './wait-until.ts';
import { prepareHost } from './lab-host.ts';

const START_TIMEOUT_MS = 120_000;
/** An emulated machine boots in about a minute, if it has a processor for itself. */
const VM_START_TIMEOUT_MS = 600_000;
const MACHINES_AT_ONCE = 8;

/** Starts a stopped machine and waits until its sshd answers. Does nothing if it already runs. */
export async function labStart(machine: MachineRef, run: LabRun): Promise<LabMachine> {
  await requireLabHost();
  return withLabLock(machine.lab, run, async () => {
    const lab = await requireLabState(machine.lab);
    const [started] = await startMachines(lab, [machine.name], run);
    if (!started) throw new AppError('usage', `lab ${machine.lab} has no machine ${machine.name}`);
    return started;
  });
}

/** Starts the named machines at the same time and waits for their sshd. The caller must hold the lab's lock. */
export async function startMachines(
  lab: LabState,
  names: readonly string[],
  run: LabRun,
): Promise<readonly LabMachine[]> {
  const machines = lab.machines.filter((machine) => names.includes(machine.name));
  if (machines.some(({ isVm }) => isVm)) await requireLabHost({ isVm: true });
  for (const rootfs of new Set(names.map((name) => rootfsOf(lab, name)))) await requireRootfs(lab.name, rootfs);
  if (!(await prepareHost(lab, run)))
    throw new AppError('lab-failed', `another lab now uses the bridge of lab ${lab.name}`, {
      hint: `remove the lab with: kubewright lab down --name ${lab.name}`,
    });
  const limit = pLimit(MACHINES_AT_ONCE);
  return Promise.all(machines.map((machine) => limit(() => startAndWait(lab, machine, run))));
}

async function startAndWait(lab: LabState, machine: LabMachineState, run: LabRun): Promise<LabMachine> {
  const { signal, onProgress } = run;
  const ref = { lab: lab.name, name: machine.name };
  const wasRunning = (await machineProcesses(ref)).all.length > 0;
  if (wasRunning) {
    // A killed `lab save` may have left the machine paused.
    await setFrozen(cgroupName(ref), false, signal);
    await attachLink(lab, machine.name);
  } else await startMachine(lab, machine, run);
  await waitUntil(() => answersOrFails(ref, machine.address), {
    what: `the SSH server of ${machine.name} to answer`,
    deadlineMs: machine.isVm === true ? VM_START_TIMEOUT_MS : START_TIMEOUT_MS,
    signal,
    details: () => consoleTail(ref),
  });
  if (isCloudSystem(systemOf(lab, machine))) await awaitCloudInit(ref, machine.address, signal);
  onProgress?.({
    machine: machine.name,
    message: wasRunning ? 'already running' : `started; SSH answers at ${machine.address}`,
  });
  return observeMachine(lab.name, machine);
}

/** Throws if the machine died during its start, instead of waiting for it. */
async function answersOrFails(ref: MachineRef, address: string): Promise<boolean> {
  if (await sshAnswers(address)) return true;
  if ((await machineProcesses(ref)).all.length > 0) return false;
  throw new AppError('lab-failed', `machine ${ref.name} of lab ${ref.lab} stopped during its start`, {
    details: await consoleTail(ref),
    retry: 'safe',
  });
}

const TIMEOUT_MS = 600_000;
const SSH_FAILED = 255;
/** `cloud-init status` ends with 2 after mere warnings. */
const FINISHED: ReadonlySet<number> = new Set([0, 2]);

/** Waits for the end of cloud-init. sshd may answer before the machine has its keys. Throws `lab-failed`. */
async function awaitCloudInit(machine: MachineRef, address: string, signal: AbortSignal): Promise<void> {
  const args = ['-o', 'BatchMode=yes', ...sshArguments({ ...machine, address }, ['cloud-init status --wait'])];
  const hasFinished = async (): Promise<boolean> => {
    const { exitCode } = await runProgram('ssh', args, { signal, expect: 'any', deadlineMs: scaled(TIMEOUT_MS) });
    if (exitCode === SSH_FAILED) return false;
    if (FINISHED.has(exitCode)) return true;
    throw new AppError('lab-failed', `cloud-init failed on machine ${machine.name} of lab ${machine.lab}`, {
      hint: `see why with: kubewright lab ssh ${machine.lab}/${machine.name} -- cloud-init status --long`,
      details: await consoleTail(machine),
    });
  };
  await waitUntil(hasFinished, {
    what: `cloud-init to finish on ${machine.name}`,
    deadlineMs: TIMEOUT_MS,
    signal,
    details: () => consoleTail(machine),
  });
}
