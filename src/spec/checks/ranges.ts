import {
  NODE_POD_RANGE_PREFIX,
  formatRange,
  nodeCapacity,
  parseRange,
  prefixForNodes,
  rangeContains,
  rangesOverlap,
  type IPv4Range,
} from '../../model/ranges.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import { nodeWords, placedNodes, type Check } from './check.ts';
import { placedFields } from './placed-settings.ts';

type RangeKey = 'podCIDR' | 'serviceCIDR';

/**
 * Prefixes that kubeadm accepts. A node mask may be at most 16 bits longer than the pod range.
 * A service range may have at most 20 host bits, and needs 10 addresses.
 */
const prefixesOf = (
  nodePrefix: number,
): Readonly<Record<RangeKey, { readonly least: number; readonly most: number }>> => ({
  podCIDR: { least: Math.max(8, nodePrefix - 16), most: nodePrefix },
  serviceCIDR: { least: 12, most: 28 },
});
const nodePrefixOf = (file: PartlyClusterFile): number => file.spec?.network?.nodePodPrefix ?? NODE_POD_RANGE_PREFIX;
const RESERVED = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'];
/** A node's range without the network address, the broadcast address and the address of the bridge. */
const podsPerNode = (file: PartlyClusterFile): number => 2 ** (32 - nodePrefixOf(file)) - 3;
const DEFAULT_MAX_PODS = 110;

interface Written {
  readonly key: RangeKey;
  readonly text: string;
  readonly range: IPv4Range;
}

function writtenRange(file: PartlyClusterFile, key: RangeKey): readonly Written[] {
  const text = file.spec?.network?.[key];
  const range = text === undefined ? undefined : parseRange(text);
  return text === undefined || range === undefined ? [] : [{ key, text, range }];
}

function bothRanges(file: PartlyClusterFile): readonly Written[] {
  return [...writtenRange(file, 'podCIDR'), ...writtenRange(file, 'serviceCIDR')];
}

const pathOf = (key: RangeKey): readonly string[] => ['spec', 'network', key];

/** Checks each range separately: host bits, size, reserved addresses. */
export const checkRanges: Check = (file) =>
  bothRanges(file).flatMap((written) => [
    ...hostBits(written),
    ...size(written, nodePrefixOf(file)),
    ...reserved(written),
  ]);

function hostBits({ key, text, range }: Written): readonly SpecFinding[] {
  const network = formatRange(range);
  return network === text
    ? []
    : [
        {
          code: 'range-host-bits',
          path: pathOf(key),
          message: `${key} ${text} has host bits set`,
          fix: `write ${network}`,
        },
      ];
}

function size({ key, text, range }: Written, nodePrefix: number): readonly SpecFinding[] {
  const { least, most } = prefixesOf(nodePrefix)[key];
  if (range.prefix >= least && range.prefix <= most) return [];
  return [
    {
      code: 'range-size',
      path: pathOf(key),
      message: `${key} ${text} is too ${range.prefix > most ? 'small' : 'large'}`,
      fix: `a prefix from /${least} to /${most}`,
    },
  ];
}

function reserved({ key, text, range }: Written): readonly SpecFinding[] {
  const found = RESERVED.find((other) => overlapsText(range, other));
  return found === undefined
    ? []
    : [{ code: 'range-reserved', path: pathOf(key), message: `${key} ${text} overlaps ${found}` }];
}

function overlapsText(range: IPv4Range, text: string): boolean {
  const other = parseRange(text);
  return other !== undefined && rangesOverlap(range, other);
}

/** The two ranges and the nodes' addresses may not overlap. */
export const checkOverlaps: Check = (file) => {
  const [pods, services] = [writtenRange(file, 'podCIDR')[0], writtenRange(file, 'serviceCIDR')[0]];
  const both = pods !== undefined && services !== undefined && rangesOverlap(pods.range, services.range);
  const overlap: readonly SpecFinding[] = both
    ? [
        {
          code: 'ranges-overlap',
          path: pathOf('serviceCIDR'),
          otherPath: pathOf('podCIDR'),
          message: `serviceCIDR ${services.text} and podCIDR ${pods.text} overlap`,
        },
      ]
    : [];
  return [...overlap, ...bothRanges(file).flatMap((each) => [...overNodes(file, each), ...overWorkers(file, each)])];
};

/** A worker could get a certificate for the address of a pod or a service. */
function overWorkers(file: PartlyClusterFile, { key, text, range }: Written): readonly SpecFinding[] {
  const network = file.spec?.otherWorkers?.network;
  if (network === undefined || !overlapsText(range, network)) return [];
  return [
    {
      code: 'range-over-node',
      path: ['spec', 'otherWorkers', 'network'],
      message: `the network ${network} of other workers overlaps ${key} ${text}`,
      fix: 'write the network of their machines',
    },
  ];
}

function overNodes(file: PartlyClusterFile, { key, text, range }: Written): readonly SpecFinding[] {
  return placedNodes(file).flatMap((placed) => {
    const { address } = placed.node;
    if (address === undefined || !rangeContains(range, address)) return [];
    return [
      {
        code: 'range-over-node',
        path: ['spec', 'nodes', placed.index, 'address'],
        message: `address ${address} of ${nodeWords(placed)} is in ${key} ${text}`,
        fix: `change spec.network.${key} to a CIDR that contains no node address`,
      } as const,
    ];
  });
}

/** The pod range must have a part for each node. */
export const checkPodRange: Check = (file) => {
  const nodes = file.spec?.nodes?.length ?? 0;
  return writtenRange(file, 'podCIDR').flatMap(({ text, range }) => {
    const capacity = nodeCapacity(range, nodePrefixOf(file));
    if (capacity === 0 || capacity >= nodes) return [];
    return [
      {
        code: 'pod-range-too-small',
        path: pathOf('podCIDR'),
        message: `podCIDR ${text} has ${capacity} subnets of /${nodePrefixOf(file)} for ${nodes} nodes`,
        fix: `a prefix of at most /${prefixForNodes(nodes, nodePrefixOf(file))}`,
      } as const,
    ];
  });
};

/** maxPods must fit into a node's part of the pod range. */
export const checkMaxPods: Check = (file) =>
  placedFields(file).flatMap(({ kind, fields, under }): readonly SpecFinding[] => {
    const maxPods = kind === 'KubeletConfiguration' ? fields['maxPods'] : undefined;
    if (file.spec?.network?.plugin !== 'flannel') return [];
    if (maxPods === undefined && under[1] === 'kubelet' && podsPerNode(file) < DEFAULT_MAX_PODS) {
      const message = `a node has ${podsPerNode(file)} addresses for pods, and maxPods is ${DEFAULT_MAX_PODS} by default`;
      return [
        {
          code: 'max-pods-over-range',
          path: ['spec', 'network', 'nodePodPrefix'],
          message,
          fix: `write spec.kubelet.config.maxPods: ${podsPerNode(file)}`,
        } as const,
      ];
    }
    if (typeof maxPods !== 'number' || maxPods <= podsPerNode(file)) return [];
    return [
      {
        code: 'max-pods-over-range',
        path: [...under, 'maxPods'],
        message: `maxPods ${maxPods} is above the ${podsPerNode(file)} addresses that a node has for pods`,
      } as const,
    ];
  });
