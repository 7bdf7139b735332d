import * as z from 'zod';
import { formatRange, parseRange } from '../model/ranges.ts';
import type { ProblemCode } from './problem-codes.ts';
import { canonicalIPv6, ipv6Network, isIPv6Range } from '../model/ipv6.ts';

const hasNoHostBits = (text: string): boolean => {
  if (isIPv6Range(text)) return ipv6Network(text) === canonicalIPv6(text);
  const parsed = parseRange(text);
  return parsed === undefined || formatRange(parsed) === text;
};

const range = z
  .string()
  .refine((text) => parseRange(text) !== undefined || isIPv6Range(text), {
    error: 'range-invalid' satisfies ProblemCode,
  })
  .refine(hasNoHostBits, { error: 'network-host-bits' satisfies ProblemCode })
  .overwrite(canonicalIPv6);

/** `spec.otherWorkers`. */
export const otherWorkersSchema = z.strictObject({
  namePrefix: z
    .string()
    .regex(/^[a-z][a-z0-9.-]{0,61}$/, { error: 'name-prefix-invalid' satisfies ProblemCode })
    .describe('the start of their node names, like spot-'),
  network: z
    .string()
    .refine((text) => parseRange(text) !== undefined, { error: 'range-invalid' satisfies ProblemCode })
    .refine(hasNoHostBits, { error: 'network-host-bits' satisfies ProblemCode })
    .describe('IPv4 CIDR that contains their addresses'),
});

/** `spec.machines`. */
export const machinesSchema = z.strictObject({
  swap: z.enum(['keep', 'disable']).default('keep').describe('disable: turn swap off, now and at every boot'),
  selinux: z
    .enum(['keep', 'label', 'permissive'])
    .default('keep')
    .describe(
      'label: install a policy module for the binaries and the API proxy, and leave the mode as it is. permissive: change the mode, now and at every boot',
    ),
  kernelModules: z
    .enum(['keep', 'install'])
    .default('keep')
    .describe('install: on release 10 of the RHEL family, install kernel-modules-extra if the kernel lacks modules'),
  reservedCgroups: z
    .enum(['keep', 'create'])
    .default('keep')
    .describe(
      'create: start the slices that kubeReservedCgroup and systemReservedCgroup of the kubelet name, and run containerd in the first. It takes effect when these services next start',
    ),
  firewall: z
    .enum(['keep', 'open'])
    .default('keep')
    .describe(
      'open: where ufw or firewalld is active, add the rules that the cluster needs, and update them when nodes join or leave',
    ),
  nodeNetworks: z
    .array(range)
    .default([])
    .describe(
      'with firewall: open, CIDRs that the rules admit instead of single nodes. A worker in them joins without a change on other workers. etcd still admits only control planes',
    ),
  apiClients: z
    .array(range)
    .default(['0.0.0.0/0'])
    .describe('with firewall: open, CIDRs from which clients reach the API servers'),
});
