import { expect, it } from 'vitest';
import { reservationFor, sizeOf } from './reservation.ts';

const machine = (cpus: number, mebibytes: number) => sizeOf({ cpus, memoryBytes: mebibytes * 1024 ** 2 });

it.each([
  [1, 900, '60m', '256Mi'],
  [2, 1700, '70m', '382Mi'],
  [4, 7800, '80m', '689Mi'],
  [4, 8192, '80m', '689Mi'],
  [6, 11_900, '85m', '894Mi'],
  [16, 64_200, '110m', '3556Mi'],
])('a machine with %i cores and %i MiB reserves %s and %s', (cpus, mebibytes, cpu, memory) =>
  expect(reservationFor(machine(cpus, mebibytes), { cpuManagerPolicy: 'none' })).toEqual({ cpu, memory }),
);

it.each([
  { kubeReserved: {} },
  { systemReserved: { pid: '1000' } },
  { reservedSystemCPUs: '0' },
  { reservedMemory: [{ numaNode: 0, limits: { memory: '100Mi' } }] },
  { kubeReservedCgroup: '/kube.slice' },
  { systemReservedCgroup: '/system.slice' },
  { cpuManagerPolicy: 'static' },
  { memoryManagerPolicy: 'Static' },
])('adds nothing to %j', (config) => expect(reservationFor(machine(4, 8192), config)).toBeUndefined());

it.each([
  ['50Mi', '256Mi'],
  ['200Mi', '156Mi'],
  ['25%', '100Mi'],
  ['750Mi', '0Mi'],
])('with an eviction threshold of %s, the smallest machine reserves %s', (threshold, memory) =>
  expect(reservationFor(machine(1, 900), { evictionHard: { 'memory.available': threshold } })?.memory).toBe(memory),
);
