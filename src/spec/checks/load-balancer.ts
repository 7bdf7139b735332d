import { parseRange, type IPv4Range } from '../../model/ranges.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import { nodeWords, placedNodes, type Check } from './check.ts';

type Bounds = Pick<IPv4Range, 'first' | 'last'>;

const ADDONS = ['spec', 'addons'];

/** Of an address, a range with a prefix, or `FIRST-LAST`. Undefined unless it is IPv4. */
function boundsOf(text = ''): Bounds | undefined {
  const ends = text.split('-').map((end) => parseRange(end.includes('/') ? end : `${end}/32`));
  const [first, last] = [ends[0]?.first, ends.at(-1)?.last];
  return first === undefined || last === undefined ? undefined : { first, last };
}

function overlap(one: string | undefined, other: string | undefined): boolean {
  const [a, b] = [boundsOf(one), boundsOf(other)];
  return a !== undefined && b !== undefined && a.first <= b.last && b.first <= a.last;
}

/**
 * MetalLB can give all its addresses to services, and the Gateway asks for one of them.
 * Otherwise, `apply` would fail only at its end.
 */
export const checkLoadBalancer: Check = (file, { isRefused }) => {
  const pools = file.spec?.addons?.loadBalancer?.addresses ?? [];
  const unusable = pools.flatMap((pool, index): readonly SpecFinding[] => {
    const why = whyUnusable(file, pool, pools.slice(0, index));
    return why === undefined
      ? []
      : [
          {
            code: 'addresses-unusable',
            path: [...ADDONS, 'loadBalancer', 'addresses', index],
            message: `${pool} ${why}`,
          },
        ];
  });
  return [
    ...unusable,
    ...(pools.includes(undefined) || isRefused([...ADDONS, 'loadBalancer', 'addresses']) ? [] : gatewayFindings(file)),
  ];
};

function whyUnusable(
  file: PartlyClusterFile,
  pool: string | undefined,
  earlier: readonly (string | undefined)[],
): string | undefined {
  const bounds = boundsOf(pool);
  if (bounds !== undefined && bounds.first > bounds.last) return 'ends before it begins';
  const node = placedNodes(file).find((each) => overlap(pool, each.node.address));
  if (node !== undefined) return `contains the address of node ${nodeWords(node)}`;
  const range = (['podCIDR', 'serviceCIDR'] as const).find((key) => overlap(pool, file.spec?.network?.[key]));
  const other = range === undefined ? earlier.find((each) => overlap(pool, each)) : `spec.network.${range}`;
  return other && `overlaps ${other}`;
}

function gatewayFindings({ spec }: PartlyClusterFile): readonly SpecFinding[] {
  const { gateway, loadBalancer, charts, manifests } = spec?.addons ?? {};
  const address = gateway?.address;
  // Without the preset, an entry of the user may bring the addresses.
  const mayHaveOthers = loadBalancer === undefined && Object.keys({ ...charts, ...manifests }).length > 0;
  if (
    address === undefined ||
    mayHaveOthers ||
    loadBalancer?.addresses?.some((pool) => overlap(pool, address)) === true
  )
    return [];
  return [
    {
      code: 'gateway-address-outside',
      path: [...ADDONS, 'gateway', 'address'],
      message: `${address} is not in spec.addons.loadBalancer.addresses`,
    },
  ];
}
