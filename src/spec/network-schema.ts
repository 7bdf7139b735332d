import * as z from 'zod';
import { NODE_POD_RANGE_PREFIX, parseRange } from '../model/ranges.ts';
import type { ProblemCode } from './problem-codes.ts';
import { ipv6Schema } from './ipv6-schema.ts';
import { form } from './value-schemas.ts';
import { MORE_CNI_PROGRAMS } from '../model/cni-programs.ts';

/** A /28 has addresses for 13 pods. */
const [LEAST_NODE_PREFIX, MOST_NODE_PREFIX] = [16, 28];
const NO_NODE_PREFIX = { error: 'node-prefix-invalid' satisfies ProblemCode };

const [LEAST_MTU, MOST_MTU] = [1000, 9216];
const NO_MTU = { error: 'mtu-invalid' satisfies ProblemCode };

function isRange(text: string): boolean {
  return parseRange(text) !== undefined;
}

/** Default ranges. */
export const DEFAULT_RANGES = { podCIDR: '10.244.0.0/16', serviceCIDR: '10.96.0.0/16' } as const;

export const network = z.strictObject({
  plugin: z
    .enum(['flannel', 'cilium', 'calico', 'addon', 'none'])
    .default('flannel')
    .describe(
      'CNI plugin. With addon, it is the entry of spec.addons that has networkPlugin: true. With none, you install one yourself',
    ),
  policy: z
    .enum(['enabled', 'disabled'])
    .optional()
    .describe(
      'with flannel: whether nodes enforce NetworkPolicies. It can change later. The default is enabled. An adopted flannel, and clusters made by kubewright 0.1.0, enforce them only after you write enabled',
    ),
  podCIDR: form('range-invalid', isRange)
    .default(DEFAULT_RANGES.podCIDR)
    .describe('IPv4 pod CIDR. Each node gets a subnet of it. It cannot change later'),
  nodePodPrefix: z
    .int()
    .min(LEAST_NODE_PREFIX, NO_NODE_PREFIX)
    .max(MOST_NODE_PREFIX, NO_NODE_PREFIX)
    .default(NODE_POD_RANGE_PREFIX)
    .describe(
      'prefix length of the part of podCIDR that each node gets. A /24 is enough for 253 pods. It cannot change later',
    ),
  serviceCIDR: form('range-invalid', isRange)
    .default(DEFAULT_RANGES.serviceCIDR)
    .describe('IPv4 service CIDR. It cannot change later'),
  mtu: z
    .int(NO_MTU)
    .min(LEAST_MTU, NO_MTU)
    .max(MOST_MTU, NO_MTU)
    .optional()
    .describe(
      'size of the largest packet between nodes, if it is below the MTU of their interfaces. The plugin subtracts its own header. A node follows a change after its next reboot',
    ),
  ipv6: ipv6Schema,
  cniPrograms: z
    .array(z.enum(MORE_CNI_PROGRAMS))
    .optional()
    .describe('more reference CNI binaries for /opt/cni/bin, for example for Multus. They stay until the node leaves'),
});
