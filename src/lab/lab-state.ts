import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { checkLabName, type LabRole } from './lab-names.ts';
import type { LabSystem } from './lab-systems.ts';
import { labPaths, labsDirectory } from './lab-paths.ts';

export interface LabMachineState {
  readonly name: string;
  readonly role: LabRole;
  readonly address: string;
  /** The root filesystem of this machine, if it differs from that of the lab. */
  readonly rootfs?: string;
  /** Missing in labs of kubewright 0.1.0. Use `systemOf`. */
  readonly system?: LabSystem;
  readonly isVm?: true;
}

/** The contents of `lab.json`. It describes the lab, but not whether it runs. */
export interface LabState {
  readonly name: string;
  /** Number in the names of the lab's bridge and links. Each lab on a host has another one. */
  readonly index: number;
  readonly subnet: string;
  /** The root filesystem or cloud image of its machines. A lab keeps the one with which it was created. */
  readonly rootfs: string;
  /** The system in that root filesystem. Missing in labs of kubewright 0.1.0. Use `systemOf`. */
  readonly system?: LabSystem;
  /** Whether that root filesystem is for virtual machines. */
  readonly isVm?: true;
  /** Its machines also reach each other over IPv6. */
  readonly hasIPv6?: true;
  readonly machines: readonly LabMachineState[];
}

/** The lab's state, or undefined if there is no such lab. */
export async function readLabState(name: string): Promise<LabState | undefined> {
  const file = labPaths(name).stateFile;
  try {
    return JSON.parse(await readFile(file, 'utf8')) as LabState;
  } catch (cause) {
    if (isMissing(cause)) return undefined;
    throw new AppError('lab-failed', `${file} cannot be read`, { cause });
  }
}

/** The lab's state. Throws `usage` if there is no such lab. */
export async function requireLabState(name: string): Promise<LabState> {
  const state = await readLabState(name);
  if (state) return state;
  // Checks the name first. Otherwise, the suggested command would fail.
  checkLabName(name);
  const names = await labNames();
  throw new AppError('usage', `there is no lab ${name}`, {
    hint: names.length > 0 ? `labs here: ${names.join(', ')}` : `create it with: kubewright lab up --name ${name}`,
  });
}

/** Writes by rename, so that a reader sees either the old or the new state. */
export async function writeLabState(state: LabState): Promise<void> {
  const { directory, stateFile } = labPaths(state.name);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await writeFile(`${stateFile}.new`, `${JSON.stringify(state, undefined, 2)}\n`);
  await rename(`${stateFile}.new`, stateFile);
}

/** States of all labs of this user, sorted by name. */
export async function readLabStates(): Promise<readonly LabState[]> {
  const states = await Promise.all((await labNames()).map((name) => readLabState(name)));
  return states.filter((state) => state !== undefined);
}

async function labNames(): Promise<readonly string[]> {
  const entries = await readdir(labsDirectory()).catch(emptyIfMissing);
  const found = await Promise.all(
    entries.map(async (name) =>
      (await readdir(join(labsDirectory(), name)).catch(emptyIfMissing)).includes('lab.json') ? name : undefined,
    ),
  );
  return found.filter((name) => name !== undefined).sort();
}

export function emptyIfMissing(cause: unknown): string[] {
  if (isMissing(cause)) return [];
  throw cause;
}

export function isMissing(cause: unknown): boolean {
  const code = (cause as NodeJS.ErrnoException | undefined)?.code;
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** The root filesystem or cloud image of a machine. */
export function rootfsOf(lab: LabState, name: string): string {
  return lab.machines.find((machine) => machine.name === name)?.rootfs ?? lab.rootfs;
}

/**
 * The system of a machine, or of the lab's own root filesystem.
 * If the state does not name it, it is a Debian, and the path shows which.
 */
export function systemOf(
  lab: LabState,
  { system, rootfs = lab.rootfs }: Pick<LabMachineState, 'system' | 'rootfs'> = lab,
): LabSystem {
  return system ?? (rootfs.includes('/lab-rootfs-trixie-') ? 'debian-13' : 'debian-12');
}
