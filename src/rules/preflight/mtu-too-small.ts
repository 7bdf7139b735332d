import { hostOfNode } from '../../facts/observed.ts';
import { parseRange, rangeContains } from '../../model/ranges.ts';
import type { PreflightView } from './preflight-input.ts';
import { byTarget } from './evidence/by-target.ts';
import { complainOf } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const mtuTooSmall = definePreflightRule({
  code: 'mtu-too-small',
  severity: 'error',
  title: 'large packets do not reach the machine',
  why: 'small packets arrive and large ones are lost, so joins, image pulls and connections of pods hang',
  fix:
    'set the same MTU on all interfaces (ip link set dev NAME mtu N, and in their configuration), and at least ' +
    'that on switches and tunnels. If a router between the nodes passes less, write that as spec.network.mtu',
  judge: (view) => {
    if (view.fresh.length === 0) return [];
    const links = linksOf(view);
    const linkOf = new Map(links.map((link) => [link.name, link]));
    const leastMtu = Math.min(...links.map(({ mtu }) => mtu));
    const wider = links.filter(({ mtu }) => mtu > leastMtu);
    const lost = byTarget(lostPackets(view));
    return view.nodes.flatMap(({ name }) =>
      complainOf(
        [
          ...smallerLink(wider, linkOf.get(name), view.wide.network.mtu),
          ...(lost.get(name) ?? []).map(({ words }) => words),
        ],
        {
          node: name,
        },
      ),
    );
  },
});

interface NodeLink {
  readonly name: string;
  readonly address: string;
  readonly interface: string;
  readonly mtu: number;
  readonly network: string;
}

function linksOf({ nodes, snapshot }: PreflightView): readonly NodeLink[] {
  return nodes.flatMap(({ name, address }) => {
    const host = hostOfNode(snapshot, name);
    if (host.state !== 'known') return [];
    const { addresses, preflight } = host.value;
    const own = addresses.find((each) => each.address === address);
    const link = own === undefined ? undefined : preflight?.links.find((each) => each.name === own.interface);
    return own === undefined || link === undefined
      ? []
      : [{ name, address, interface: link.name, mtu: link.mtu, network: `${address}/${own.prefixLength}` }];
  });
}

const SHOWN = 3;

/** Within one network, nothing fragments large packets or informs the sender. */
function smallerLink(links: readonly NodeLink[], own: NodeLink | undefined, wanted = 0): readonly string[] {
  const range = own === undefined ? undefined : parseRange(own.network);
  if (own === undefined || range === undefined) return [];
  if (own.mtu < wanted) return [`MTU of its ${own.interface} is ${own.mtu}, and spec.network.mtu is ${wanted}`];
  const larger = links.filter((other) => other.mtu > own.mtu && rangeContains(range, other.address));
  const names = larger.slice(0, SHOWN).map((other) => other.name);
  return larger
    .slice(0, 1)
    .map(
      (first) => `MTU of its ${own.interface} is ${own.mtu}, of ${first.interface} on ${names.join(', ')} ${first.mtu}`,
    );
}

function lostPackets({ network = {} }: PreflightView): readonly { readonly to: string; readonly words: string }[] {
  return Object.entries(network).flatMap(([from, facts]) => {
    if (facts.state !== 'known') return [];
    return facts.value.sizes
      .filter(({ arrived }) => !arrived)
      .map(({ to, sizeBytes }) => ({
        to,
        words: `a packet of ${sizeBytes} bytes from ${from} did not arrive, a small one did`,
      }));
  });
}
