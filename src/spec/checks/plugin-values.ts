import { canonicalIPv6 } from '../../model/ipv6.ts';
import { isWithinRange, parseRange } from '../../model/ranges.ts';
import { valueAt } from '../document-path.ts';
import { API_HOST, CALICO_NETWORK } from '../plugin-values.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import { nodeWords, placedNodes, type Check } from './check.ts';

type Spec = NonNullable<PartlyClusterFile['spec']>;

/** A value that the preset derives from another key of the file. */
interface Derived {
  readonly path: readonly string[];
  /** The key with its value. */
  readonly from: string;
  readonly contradicts: (value: unknown) => boolean;
}

/** Cilium can also replace a kube-proxy that runs, so only the opposite is wrong. */
function ofCilium({ network = {}, kubeProxy, dns }: Spec): readonly Derived[] {
  const [{ mtu, ipv6 }, dnsDomain] = [network, dns?.domain];
  return [
    {
      path: ['kubeProxyReplacement'],
      from: 'spec.kubeProxy.mode: none',
      contradicts: (value) => kubeProxy?.mode === 'none' && value !== true && value !== 'true',
    },
    {
      path: ['ipv6', 'enabled'],
      from: `a file ${ipv6 === undefined ? 'without' : 'with'} spec.network.ipv6`,
      contradicts: (value) => (value === true) !== (ipv6 !== undefined),
    },
    { path: ['MTU'], from: `spec.network.mtu: ${mtu}`, contradicts: (value) => mtu !== undefined && value !== mtu },
    {
      path: ['hubble', 'peerService', 'clusterDomain'],
      from: `spec.dns.domain: ${dnsDomain}`,
      contradicts: (value) => dnsDomain !== undefined && value !== null && value !== dnsDomain,
    },
  ];
}

/** eBPF works with every mode of kube-proxy. Own pools may have no tunnel, and then need no room for its header. */
function ofCalico({ network = {}, kubeProxy }: Spec, values: unknown): readonly Derived[] {
  const { mtu = Infinity, ipv6, podCIDR } = network;
  const mode = kubeProxy?.mode ?? 'iptables';
  const dataplane = mode === 'none' ? 'BPF' : mode === 'nftables' ? 'Nftables' : 'Iptables';
  const pools = valueAt(values, [...CALICO_NETWORK, 'ipPools']);
  const cidrs = (Array.isArray(pools) ? pools : []).map((pool) => valueAt(pool, ['cidr']));
  const header = cidrs.length > 0 ? 0 : ipv6 === undefined ? 50 : 70;
  const isOutside = (cidr: string): boolean =>
    parseRange(cidr) === undefined ? ipv6 === undefined : podCIDR !== undefined && !isWithinRange(cidr, podCIDR);
  return [
    {
      path: [...CALICO_NETWORK, 'linuxDataplane'],
      from: `spec.kubeProxy.mode: ${mode}`,
      contradicts: (value) => value !== 'BPF' && (value ?? 'Iptables') !== dataplane,
    },
    {
      path: [...CALICO_NETWORK, 'mtu'],
      from: `spec.network.mtu: ${mtu}, which leaves ${mtu - header} for pods`,
      contradicts: (value) => typeof value === 'number' && value > mtu - header,
    },
    {
      path: [...CALICO_NETWORK, 'ipPools'],
      from: `spec.network.podCIDR: ${podCIDR}${ipv6 === undefined ? ', without ipv6' : ''}`,
      contradicts: () => cidrs.some((cidr) => typeof cidr === 'string' && isOutside(cidr)),
    },
  ];
}

function apiFindings(file: PartlyClusterFile, host: unknown, path: readonly string[]): readonly SpecFinding[] {
  if (typeof host !== 'string') return [];
  const words = `${path.at(-1)} is ${host}`;
  if (host === file.spec?.endpoint?.virtualAddress)
    return [{ code: 'plugin-api-virtual', path, message: `${words}, the virtual IP` }];
  const owner = placedNodes(file).find(({ node: { name, address, ipv6Address } }) =>
    [name, address, ipv6Address && canonicalIPv6(ipv6Address)].includes(canonicalIPv6(host)),
  );
  return owner === undefined
    ? []
    : [{ code: 'plugin-api-one-node', path, message: `${words}, the address of ${nodeWords(owner)}` }];
}

/** The user's values for the chart of Cilium or Calico must not undo what the preset derives from the file. */
export const checkPluginValues: Check = (file) => {
  const { spec = {} } = file;
  const plugin = spec.network?.plugin;
  if (plugin !== 'cilium' && plugin !== 'calico') return [];
  const values = spec.addons?.charts?.[plugin]?.values;
  const under = ['spec', 'addons', 'charts', plugin, 'values'];
  const derived = plugin === 'cilium' ? ofCilium(spec) : ofCalico(spec, values);
  return [
    ...apiFindings(file, valueAt(values, API_HOST[plugin]), [...under, ...API_HOST[plugin]]),
    ...derived.flatMap(({ path, from, contradicts }): readonly SpecFinding[] => {
      const value = valueAt(values, path);
      if (value === undefined || !contradicts(value)) return [];
      const message = `${path.join('.')} contradicts ${from}`;
      return [{ code: 'plugin-value-contradicts', path: [...under, ...path], message }];
    }),
  ];
};
