import { readFile } from 'node:fs/promises';
import { stripVTControlCharacters } from 'node:util';
import { AppError } from '../errors/app-error.ts';
import { processesOf } from './cgroups.ts';
import { cgroupName, type LabRole, type MachineRef } from './lab-names.ts';
import { readLabStates, type LabMachineState } from './lab-state.ts';
import { machinePaths } from './lab-paths.ts';
import { QEMU_PROCESS } from './vm/qemu.ts';

/** The current state of a lab machine. */
export interface LabMachine extends MachineRef {
  readonly address: string;
  readonly role: LabRole;
  /** PID of the machine's init on this host, or of its QEMU, or undefined if it has none. */
  readonly pid: number | undefined;
  /** `running` as soon as the machine has any process. */
  readonly state: 'running' | 'stopped';
}

/** The processes of one machine. */
export interface MachineProcesses {
  readonly all: readonly number[];
  /** systemd-nspawn itself. */
  readonly supervisor: number | undefined;
  readonly init: number | undefined;
  /** QEMU, which is the only process of a virtual machine. */
  readonly qemu: number | undefined;
}

const CONSOLE_LINES = 20;

export async function observeMachine(lab: string, machine: LabMachineState): Promise<LabMachine> {
  const { all, init, qemu } = await machineProcesses({ lab, name: machine.name });
  return { lab, ...machine, pid: init ?? qemu, state: all.length > 0 ? 'running' : 'stopped' };
}

/** Processes of the machine, found only by its cgroup. */
export async function machineProcesses(machine: MachineRef): Promise<MachineProcesses> {
  const all = await processesOf(cgroupName(machine));
  const statuses = await Promise.all(all.map(async (pid) => ({ pid, ...parseStatus(await readStatus(pid)) })));
  return {
    all,
    supervisor: statuses.find((status) => status.name === 'systemd-nspawn' && status.innerPids.length === 0)?.pid,
    init: statuses.find((status) => status.innerPids.join() === '1')?.pid,
    qemu: statuses.find((status) => status.name === QEMU_PROCESS && status.innerPids.length === 0)?.pid,
  };
}

/**
 * The name of a process and its ids in inner pid namespaces, from `/proc/PID/status`. A machine's init has one id, 1.
 * A process in its pods has more.
 */
export function parseStatus(status: string): { readonly name: string; readonly innerPids: readonly string[] } {
  const field = (name: string): string => new RegExp(`^${name}:\\s*(.*)$`, 'm').exec(status)?.[1] ?? '';
  return { name: field('Name'), innerPids: field('NSpid').split(/\s+/).slice(1) };
}

async function readStatus(pid: number): Promise<string> {
  // The process may end between listing and reading.
  return readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
}

/** Finds `cp-1` or `demo/cp-1`. Throws `usage` if no lab has such a machine, or more than one. */
export async function findMachine(reference: string): Promise<LabMachine> {
  const [name = '', lab] = reference.split('/').reverse();
  const states = (await readLabStates()).filter((state) => lab === undefined || state.name === lab);
  const found = states.flatMap((state) =>
    state.machines.filter((machine) => machine.name === name).map((machine) => ({ lab: state.name, machine })),
  );
  const [only, another] = found;
  if (!only) throw new AppError('usage', `there is no lab machine ${reference}`, { hint: 'see kubewright lab list' });
  if (another)
    throw new AppError('usage', `several labs have a machine ${name}`, {
      hint: `use one of ${found.map((each) => `${each.lab}/${name}`).join(', ')}`,
    });
  return observeMachine(only.lab, only.machine);
}

/** The last lines of a machine's console. They help if the machine does not start. */
export async function consoleTail(machine: MachineRef): Promise<readonly string[]> {
  const { consoleLog } = machinePaths(machine.lab, machine.name);
  const text = await readFile(consoleLog, 'utf8').catch(() => '');
  const lines = stripVTControlCharacters(text)
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '');
  return [`console log: ${consoleLog}`, ...lines.slice(-CONSOLE_LINES)];
}
