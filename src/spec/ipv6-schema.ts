import * as z from 'zod';
import { canonicalIPv6, isIPv6Address, isIPv6Range, NODE_IPV6_PREFIX } from '../model/ipv6.ts';
import type { ProblemCode } from './problem-codes.ts';

const range = z
  .string()
  .refine(isIPv6Range, { error: 'ipv6-range-invalid' satisfies ProblemCode })
  .overwrite(canonicalIPv6);

const LONGEST_NODE_PREFIX = 124;
const PREFIX_INVALID = { error: 'ipv6-prefix-invalid' satisfies ProblemCode };

/** `spec.network.ipv6`. */
export const ipv6Schema = z
  .strictObject({
    podCIDR: range
      .default('fd00:10:244::/56')
      .describe('IPv6 pod CIDR. Each node gets a subnet of it. It cannot change later'),
    nodePodPrefix: z
      .int()
      .min(NODE_IPV6_PREFIX, PREFIX_INVALID)
      .max(LONGEST_NODE_PREFIX, PREFIX_INVALID)
      .optional()
      .describe("prefix length of each node's part of podCIDR. The default is 64. It cannot change later"),
    serviceCIDR: range.default('fd00:10:96::/112').describe('IPv6 service CIDR. It cannot change later'),
  })
  .optional()
  .describe(
    'makes a new cluster dual-stack: pods and services also get IPv6 addresses. Every node then needs an ipv6Address. It cannot be added or removed later',
  );

/** `spec.nodes[].ipv6Address`. */
export const ipv6AddressSchema = z
  .string()
  .refine(isIPv6Address, { error: 'ipv6-address-invalid' satisfies ProblemCode })
  .overwrite(canonicalIPv6)
  .optional()
  .describe(
    'with spec.network.ipv6: IPv6 address that other nodes use, on the same interface as address. If you change it, the node leaves the cluster and joins again',
  );
