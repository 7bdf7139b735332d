import type { Fields } from '../util/fields.ts';
import { evictionThreshold } from './quantity.ts';

const MEBIBYTE = 1024 ** 2;

export interface MachineSize {
  readonly cpus: number;
  readonly memoryMiB: number;
}

/**
 * Rounds the memory up to 1, 1.5, 2, 3, 4, 6 GiB and so on. Each kernel reports a little less than the machine has,
 * and a new kernel must not change the settings of the kubelet.
 */
export function sizeOf({ cpus, memoryBytes }: { readonly cpus: number; readonly memoryBytes: number }): MachineSize {
  const reported = Math.max(1024, memoryBytes / MEBIBYTE);
  const step = 2 ** Math.floor(Math.log2(reported)) / 2;
  return { cpus, memoryMiB: Math.ceil(reported / step) * step };
}

/** With a cgroup, the kubelet may enforce an amount as a limit. */
const OF_RESERVATIONS = [
  'kubeReserved',
  'systemReserved',
  'reservedSystemCPUs',
  'reservedMemory',
  'kubeReservedCgroup',
  'systemReservedCgroup',
];

/**
 * `kubeReserved` for a kubelet with these settings of the cluster file. Undefined if the user reserves resources, or
 * has a static policy, whose state on the node depends on the amounts. docs/design/scopes.md has the sources.
 */
export function reservationFor(
  { cpus, memoryMiB }: MachineSize,
  config: Fields,
): { readonly cpu: string; readonly memory: string } | undefined {
  const isStatic = config['cpuManagerPolicy'] === 'static' || config['memoryManagerPolicy'] === 'Static';
  if (isStatic || OF_RESERVATIONS.some((field) => Object.hasOwn(config, field))) return undefined;
  const coresAfter = (first: number, most = Infinity): number => Math.min(most, Math.max(0, cpus - first));
  const millicores = 60 + 10 * coresAfter(1, 1) + 5 * coresAfter(2, 2) + 2.5 * coresAfter(4);
  const wantedMiB = Math.min(280 + memoryMiB / 20, memoryMiB / 4);
  // A raised threshold keeps memory from pods too, and a kubelet does not start if both exceed the machine's memory.
  const thresholdOf = (fields: Fields): number => evictionThreshold(fields, 'memory.available', memoryMiB * MEBIBYTE);
  const raisedMiB = Math.max(0, thresholdOf(config) - thresholdOf({})) / MEBIBYTE;
  return { cpu: `${Math.floor(millicores)}m`, memory: `${Math.floor(Math.max(0, wantedMiB - raisedMiB))}Mi` };
}
