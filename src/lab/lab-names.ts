import { AppError } from '../errors/app-error.ts';

export type LabRole = 'control-plane' | 'worker';

/** A machine of a lab, by name. */
export interface MachineRef {
  readonly lab: string;
  readonly name: string;
}

export interface MachineName {
  readonly name: string;
  readonly role: LabRole;
  /** Counts from 1 within each role. */
  readonly number: number;
}

const LAB_NAME = /^[a-z][a-z0-9-]{0,29}[a-z0-9]$/;
const CGROUP_PREFIX = 'kubewright-lab-';

/** Throws `usage` if a lab may not have this name. The name is used in cgroups, paths and the cluster's name. */
export function checkLabName(name: string): void {
  if (LAB_NAME.test(name)) return;
  throw new AppError('usage', `${JSON.stringify(name)} is not a valid name for a lab`, {
    hint: 'use 2 to 31 lower-case letters, digits and hyphens, starting with a letter',
  });
}

/** `cp-1`..`cp-N` and `w-1`..`w-N`. */
export function machineNames(controlPlanes: number, workers: number): readonly MachineName[] {
  return [...numbered('cp', 'control-plane', controlPlanes), ...numbered('w', 'worker', workers)];
}

function numbered(prefix: string, role: LabRole, count: number): readonly MachineName[] {
  return Array.from({ length: count }, (_, index) => ({ name: `${prefix}-${index + 1}`, role, number: index + 1 }));
}

/**
 * The machine's own cgroup, with the same name in every hierarchy.
 * A machine's name always has two parts, so two labs never have the same cgroup.
 */
export function cgroupName(machine: MachineRef): string {
  return `${CGROUP_PREFIX}${machine.lab}-${machine.name}`;
}

/** Name of the machine if `cgroup` belongs to this lab, or undefined. */
export function machineOfCgroup(lab: string, cgroup: string): string | undefined {
  const prefix = `${CGROUP_PREFIX}${lab}-`;
  const name = cgroup.startsWith(prefix) ? cgroup.slice(prefix.length) : '';
  return /^(cp|w)-\d+$/.test(name) ? name : undefined;
}

/**
 * The lab's bridge, and the host's link to it. Interface names have at most 15 characters,
 * so the lab's name is in the link's alias.
 */
export function bridgeName(index: number): string {
  return `kw${index}-br`;
}

/** The lab's network namespace, and the alias that marks the host's link as this lab's. */
export function networkName(lab: string): string {
  return `${CGROUP_PREFIX}${lab}`;
}

/** Name of the machine in systemd-nspawn. It is short, because the outer end of the link is named after it. */
export function nspawnName(index: number, machine: string): string {
  return `kw${index}-${machine}`;
}

/** The outer end of the machine's link. `systemd-nspawn --network-bridge` chooses this name. */
export function linkName(index: number, machine: string): string {
  return `vb-${nspawnName(index, machine)}`;
}
