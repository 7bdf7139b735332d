import { majority, tolerance } from '../../model/quorum.ts';
import { isIPv4Address, isWithinRange, parseRange, rangeContains } from '../../model/ranges.ts';
import type { SpecFinding } from '../problem.ts';
import { shown } from '../shown-value.ts';
import { suggest } from '../suggest.ts';
import { nodeWords, placedNodes, type Check, type PlacedNode } from './check.ts';

const MANY_CONTROL_PLANES = 7;
const NOT_DIALLED = [
  { range: '0.0.0.0/8', why: 'on every machine, it means that machine itself' },
  { range: '127.0.0.0/8', why: 'it is a loopback address, which means another machine on each machine' },
  { range: '169.254.0.0/16', why: 'machines choose link-local addresses themselves, and they may change' },
  { range: '224.0.0.0/3', why: 'it is not the address of a single machine' },
].flatMap(({ range, why }) => [{ range: parseRange(range), why }]);

/** Why no other machine can connect to an address. */
export function whyNotDialled(address: string): string | undefined {
  return NOT_DIALLED.find(({ range }) => range !== undefined && rangeContains(range, address))?.why;
}

/** No two nodes may have the same name or address. */
export const checkDuplicates: Check = (file) => {
  const nodes = placedNodes(file);
  return [...duplicates(nodes, 'name', 'node-name-duplicate'), ...duplicates(nodes, 'address', 'address-duplicate')];
};

function duplicates(
  nodes: readonly PlacedNode[],
  key: 'name' | 'address',
  code: 'node-name-duplicate' | 'address-duplicate',
): readonly SpecFinding[] {
  const first = new Map<string, PlacedNode>();
  return nodes.flatMap((placed) => {
    const value = placed.node[key];
    if (value === undefined) return [];
    const earlier = first.get(value);
    if (earlier === undefined) first.set(value, placed);
    if (earlier === undefined) return [];
    const message =
      key === 'address'
        ? `address ${value} of ${nodeWords(placed)} is also that of ${nodeWords(earlier)}`
        : `name ${value} is also that of spec.nodes[${earlier.index}]`;
    return [{ code, path: ['spec', 'nodes', placed.index, key], message }];
  });
}

/** Other nodes must be able to connect to every address. */
export const checkAddresses: Check = (file) =>
  placedNodes(file).flatMap((placed) => {
    const { address } = placed.node;
    if (address === undefined || !isIPv4Address(address)) return [];
    const found = NOT_DIALLED.find(({ range }) => range !== undefined && rangeContains(range, address));
    return found === undefined
      ? []
      : [
          {
            code: 'address-unusable' as const,
            path: ['spec', 'nodes', placed.index, 'address'],
            message: `other nodes cannot connect to the address ${address} of ${nodeWords(placed)}`,
            why: found.why,
          },
        ];
  });

/** There must be a control plane. An even number or too many cause a warning that explains the quorum. */
export const checkControlPlanes: Check = (file) => {
  const all = file.spec?.nodes;
  if (all === undefined || all.length === 0 || all.some((node) => node?.role === undefined)) return [];
  const count = all.filter((node) => node?.role === 'control-plane').length;
  const path = ['spec', 'nodes'];
  if (count === 0)
    return [
      { code: 'no-control-plane', path, at: 'key', message: `none of the ${all.length} nodes is a control plane` },
    ];
  if (count > MANY_CONTROL_PLANES)
    return [{ code: 'control-planes-many', path, at: 'key', message: `there are ${count} control planes` }];
  return count % 2 === 0 ? [evenFinding(count, path)] : [];
};

function evenFinding(count: number, path: readonly string[]): SpecFinding {
  return {
    code: 'control-planes-even',
    path,
    at: 'key',
    message: `there are ${count} control planes`,
    why: `etcd needs ${majority(count)} of ${count} members, so ${tolerance(count)} may be down. That is the same as with ${count - 1}`,
    fix: `${count - 1} or ${count + 1} control planes`,
  };
}

export const checkSchedulable: Check = ({ spec }) => {
  const nodes = spec?.nodes ?? [];
  const hasNoWorker = nodes.length > 0 && nodes.every((node) => node?.role === 'control-plane');
  if (!hasNoWorker || spec?.controlPlane?.schedulable === true) return [];
  return [{ code: 'no-schedulable-node', path: ['spec', 'nodes'], at: 'key', message: 'no node takes applications' }];
};

/** A key under a mistyped name would protect nothing. */
export const checkJumpHostKeys: Check = ({ spec }) => {
  const jumps = [spec, ...(spec?.nodes ?? [])].flatMap((owner) => owner?.ssh?.jump?.split(',') ?? []);
  const names = new Set(jumps.map((hop) => hop.slice(hop.indexOf('@') + 1)));
  const unused = Object.keys(spec?.ssh?.jumpHostKeys ?? {}).filter((name) => !names.has(name));
  return unused.map((name) => ({
    code: 'ssh-jump-unused',
    path: ['spec', 'ssh', 'jumpHostKeys', name],
    at: 'key',
    message: `no node has the jump host ${shown(name)}`,
  }));
};

/** ufw adds one rule at a time, and each node needs three for every other one. */
const MOST_SINGLE_NODES = 50;

export const checkNodeNetworks: Check = ({ spec }) => {
  if (spec?.machines?.firewall !== 'open') return [];
  const networks = spec.machines.nodeNetworks ?? [];
  const outside = (spec.nodes ?? []).filter(
    (node) => !networks.some((network) => isWithinRange(node?.address ?? '', network ?? '')),
  ).length;
  if (outside <= MOST_SINGLE_NODES) return [];
  return [
    {
      code: 'node-networks-missing',
      path: ['spec', 'machines', 'firewall'],
      message: `every firewall would list ${outside} single nodes`,
    },
  ];
};

/** Every pool that a node names must exist. */
export const checkPools: Check = (file, { isRefused }) => {
  const known = Object.keys(file.spec?.pools ?? {});
  return placedNodes(file).flatMap((placed): readonly SpecFinding[] => {
    const { pool } = placed.node;
    if (
      pool === undefined ||
      known.includes(pool) ||
      isRefused(['spec', 'pools', pool]) ||
      isRefused(['spec', 'pools'])
    )
      return [];
    const meant = suggest(pool, known);
    const fix = meant === undefined ? {} : { fix: `write ${meant}` };
    return [
      {
        code: 'pool-unknown',
        path: ['spec', 'nodes', placed.index, 'pool'],
        message: `${nodeWords(placed)} has the pool ${pool}, which does not exist`,
        ...fix,
      },
    ];
  });
};

/** Every node needs a role, its own or that of its pool. */
export const checkRoles: Check = (file, { isRefused }) => {
  const pools = file.spec?.pools ?? {};
  return placedNodes(file).flatMap((placed): readonly SpecFinding[] => {
    const { index, node } = placed;
    if (node.role !== undefined || isRefused(['spec', 'nodes', index, 'role'])) return [];
    const isPoolToBlame =
      node.pool !== undefined && (!Object.hasOwn(pools, node.pool) || isRefused(['spec', 'pools', node.pool, 'role']));
    if (isPoolToBlame) return [];
    const whose = node.pool === undefined ? '' : `: neither ${nodeWords(placed)} nor its pool ${node.pool} has one`;
    return [
      {
        code: 'key-missing',
        path: ['spec', 'nodes', index, 'role'],
        at: 'key',
        message: `spec.nodes[${index}].role is missing${whose}`,
        fix: 'write role: control-plane or role: worker',
      },
    ];
  });
};
