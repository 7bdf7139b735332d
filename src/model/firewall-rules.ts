import { compareStrings } from '../util/canonical-json.ts';
import { API_SERVER_PORT, type ClusterWide, type Role } from './cluster.ts';
import type { FirewallSettings } from './machines.ts';
import { portsOf, sharePort, type NodePort, type Opening, type PortSettings } from './node-ports.ts';
import { isIPv4Address, isWithinRange } from './ranges.ts';

export const firewalls = ['firewalld', 'ufw'] as const;
export type Firewall = (typeof firewalls)[number];

/**
 * A rule that accepts packets: `6443/tcp from 10.0.0.1`, `vrrp from 10.0.0.1`, `forward from 10.244.0.0/16` or
 * `forward to 10.244.0.0/16`. Also `30000-32767/tcp from`, `ipip from`, and `all from RANGE to RANGE`.
 */
export type FirewallRule = string;

export type RuleParts =
  | { readonly chain: 'input'; readonly port: string; readonly protocol: string; readonly range: string }
  | { readonly chain: 'input'; readonly port?: undefined; readonly protocol: 'vrrp' | 'ipip'; readonly range: string }
  | { readonly chain: 'input'; readonly range: string; readonly to: string }
  | { readonly chain: 'forward'; readonly side: 'from' | 'to'; readonly range: string };

const RANGE = String.raw`(\d{1,3}(?:\.\d{1,3}){3}(?:/\d{1,2})?|[\da-f]*:[\da-f:]+(?:/\d{1,3})?)`;
const RULE = new RegExp(
  String.raw`^(?:(\d{1,5}(?:-\d{1,5})?)/(tcp|udp) from|(?:vrrp|ipip) from|forward (from|to)) ${RANGE}$`,
);
const BETWEEN = new RegExp(`^all from ${RANGE} to ${RANGE}$`);

/** As firewalld takes them. Systems have different names for the protocol 4. */
export const PROTOCOL_VALUES = { vrrp: 'vrrp', ipip: '4' } as const;

/** ufw has no rule for IP in IP. Calico's own rule admits it, and comes before those of ufw. */
export const rulesOfFirewall = (firewall: Firewall, rules: readonly FirewallRule[]): readonly FirewallRule[] =>
  firewall === 'ufw' ? rules.filter((rule) => !rule.startsWith('ipip ')) : rules;

/** Undefined if the text is no rule. The parts contain only digits, letters, dots, colons, a dash and a slash. */
export function partsOfRule(rule: FirewallRule): RuleParts | undefined {
  const [, from, to] = BETWEEN.exec(rule) ?? [];
  if (from !== undefined && to !== undefined) return { chain: 'input', range: from, to };
  const [, port, protocol = '', side, range] = RULE.exec(rule) ?? [];
  if (range === undefined) return undefined;
  if (rule.startsWith('vrrp ')) return { chain: 'input', protocol: 'vrrp', range };
  if (rule.startsWith('ipip ')) return { chain: 'input', protocol: 'ipip', range };
  return port === undefined
    ? { chain: 'forward', side: side === 'to' ? 'to' : 'from', range }
    : { chain: 'input', port, protocol, range };
}

export const familyOfRule = ({ range }: RuleParts): 'ipv4' | 'ipv6' => (range.includes(':') ? 'ipv6' : 'ipv4');

/** A node that the rules must admit. */
export interface Peer {
  readonly role: Role;
  readonly address: string;
}

interface RuleSettings extends PortSettings {
  readonly openings?: readonly Opening[];
  /** The API server's `--service-node-port-range`. */
  readonly nodePorts?: string | undefined;
  readonly virtualAddress?: string;
  readonly network: Pick<ClusterWide['network'], 'podCIDR' | 'serviceCIDR' | 'ipv6'>;
}

const SINGLE_ADDRESS = /(?<=\.\d+)\/32$|\/128$/;

/** ufw shows a range of one address as the address. */
const inputRule = ({ port, protocol }: Pick<NodePort, 'port' | 'protocol'>, range: string): FirewallRule =>
  `${port}/${protocol} from ${range.replace(SINGLE_ADDRESS, '')}`;

/** Rules for a node of this role. `peers`: the control planes, and nodes that the settings do not contain. */
export function rulesFor(
  role: Role,
  wide: RuleSettings,
  { nodeNetworks, otherNodes, apiClients }: FirewallSettings,
  peers: readonly Peer[],
): readonly FirewallRule[] {
  const families = [wide.network, ...(wide.network.ipv6 === undefined ? [] : [wide.network.ipv6])];
  const controlPlanes = peers.filter((peer) => peer.role === 'control-plane').map(({ address }) => address);
  const nodes = [...nodeNetworks, ...otherNodes.members, ...peers.map(({ address }) => address)];
  const sourcesOf = (port: NodePort): readonly string[] => {
    if (port.from !== 'all') return port.from === 'control-plane' ? controlPlanes : [];
    // Packets of pods reach their own node with the address of the pod.
    const pods = port.protocol === 'tcp' && port !== sharePort ? families.map(({ podCIDR }) => podCIDR) : [];
    return [...nodes, ...pods, ...(port.port === API_SERVER_PORT ? apiClients : [])];
  };
  const opened = (wide.openings ?? []).flatMap((opening) => (opening.for === 'port' ? [opening.port] : []));
  const input = [...portsOf(role, wide), ...opened, sharePort].flatMap((port) =>
    widest(sourcesOf(port)).map((range) => inputRule(port, range)),
  );
  const vrrp =
    role === 'control-plane' && wide.virtualAddress !== undefined
      ? controlPlanes.filter(isIPv4Address).map((address) => `vrrp from ${address}`)
      : [];
  return sortedRules([
    ...input,
    ...vrrp,
    ...openingRules(wide, families, widest(nodes)),
    ...families.flatMap(({ podCIDR, serviceCIDR }) => [
      `forward from ${podCIDR}`,
      `forward to ${podCIDR}`,
      `forward to ${serviceCIDR}`,
    ]),
  ]);
}

function openingRules(
  { openings = [], nodePorts = '30000-32767' }: RuleSettings,
  families: readonly { readonly podCIDR: string; readonly serviceCIDR: string }[],
  nodeRanges: readonly string[],
): readonly FirewallRule[] {
  const nodes = nodeRanges.map((range) => range.replace(SINGLE_ADDRESS, ''));
  const pods = families.map(({ podCIDR }) => podCIDR);
  const both = (port: string, sources: readonly string[]): readonly FirewallRule[] =>
    sources.flatMap((source) => [`${port}/tcp from ${source}`, `${port}/udp from ${source}`]);
  const services = families.map(({ podCIDR, serviceCIDR }) => `all from ${podCIDR} to ${serviceCIDR}`);
  const rules = {
    port: [],
    ipip: nodes.filter((range) => !range.includes(':')).map((range) => `ipip from ${range}`),
    'dns-cache': both('53', pods),
    ipvs: [...services, ...both(portRange(nodePorts), [...nodes, ...pods])],
  };
  return openings.flatMap((opening) => rules[opening.for]);
}

/** The API server also takes `FIRST+COUNT`. Firewalls reject a range of one port. */
function portRange(text: string): string {
  const [first = 0, second = first] = text.split(/[-+]/).map(Number);
  const last = text.includes('+') ? first + second : second;
  return last === first ? String(first) : `${first}-${last}`;
}

/** Leaves out sources that another one contains. */
function widest(sources: readonly string[]): readonly string[] {
  const ranges = sources.filter((source) => source.includes('/') && !SINGLE_ADDRESS.test(source));
  return sources.filter((source) => !ranges.some((range) => range !== source && isWithinRange(source, range)));
}

export function sortedRules(rules: readonly FirewallRule[]): readonly FirewallRule[] {
  return [...new Set(rules)].sort(compareStrings);
}

/** Whether one of the rules lets this address reach the port. */
export function admits(
  rules: readonly FirewallRule[],
  address: string,
  { port, protocol }: Pick<NodePort, 'port' | 'protocol'>,
): boolean {
  const start = `${port}/${protocol} from `;
  return rules.some((rule) => rule.startsWith(start) && isWithinRange(address, rule.slice(start.length)));
}
