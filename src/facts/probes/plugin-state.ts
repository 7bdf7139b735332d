import { isPortNumber, type Tunnel } from '../../model/network-agent.ts';
import type { ApiRead } from '../api/api-reads.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { linesOf } from '../observe/sections.ts';
import { forwardsToResolver } from './resolver.ts';

/** What the objects of a network plugin and a DNS cache show besides their DaemonSets. */
export interface PluginState {
  /** Why Calico's operator does not apply its settings, in its words. */
  readonly complaints?: readonly string[];
  readonly ciliumTunnels?: readonly Tunnel[];
  /** Calico as manifests starts pods before their rules exist. */
  readonly startsPodsEarly?: true;
  /** The DNS cache forwards to the nameservers of its node. */
  readonly cacheUsesResolver?: true;
  readonly felixPorts?: { readonly vxlan?: number; readonly wireguard?: number };
}

/** Calico's operator has no setting for this name. */
export const OPERATED_AGENTS = 'calico-system/DaemonSet/calico-node';
/** The objects of the kind TigeraStatus that follow the Installation. */
export const OPERATOR_STATUSES: readonly string[] = ['calico', 'ippools'];
/** With these reasons for `Degraded`, the operator has applied the settings. A node that is down causes them. */
export const REASONS_OF_PODS: readonly string[] = ['PodFailure', 'ResourceScalingError'];

/** The CNI configuration of Calico as manifests. */
export const CALICO_CONFIG = { name: 'calico-config', key: 'cni_network_config' } as const;

/** The text has placeholders, so it may not be JSON. */
export const waitsForPolicies = (cniConfig: string): boolean =>
  /"policy_setup_timeout_seconds"\s*:\s*[1-9]/.test(cniConfig);

/** The ConfigMap of Kubespray's DNS cache. */
export const CACHE_CONFIG = 'nodelocaldns';

const PATHS = [
  ...OPERATOR_STATUSES.map((name) => `/apis/operator.tigera.io/v1/tigerastatuses/${name}`),
  '/apis/crd.projectcalico.org/v1/felixconfigurations/default',
  '/api/v1/namespaces/kube-system/configmaps/cilium-config',
  `/api/v1/namespaces/kube-system/configmaps/${CALICO_CONFIG.name}`,
  `/api/v1/namespaces/kube-system/configmaps/${CACHE_CONFIG}`,
];

/** One answer a line. The API answers with plain text for a group that it lacks. */
export const pluginSection: ApiRead = { name: 'plugin', form: 'lines', paths: PATHS };

interface Answer {
  readonly kind?: string;
  readonly metadata?: { readonly name?: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: { readonly vxlanPort?: number; readonly wireguardListeningPort?: number };
  readonly status?: {
    readonly conditions?: readonly Partial<Record<'type' | 'status' | 'reason' | 'message', string>>[];
  };
}

/** Empty for a cluster without such objects. */
export function parsePluginState(sections: ReadonlyMap<string, string>): { readonly plugin?: PluginState } {
  if (sections.get('plugin.exit')?.trim() !== '0') return {};
  const lines = linesOf(sections.get('plugin') ?? '').filter((line) => line.startsWith('{'));
  const answers = lines.map((line) => JSON.parse(line) as Answer);
  const complaints = answers.filter(({ kind }) => kind === 'TigeraStatus').flatMap(complaintsOf);
  const dataOf = (name: string): Answer['data'] =>
    answers.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata?.name === name)?.data;
  const cilium = dataOf('cilium-config');
  const felix = answers.find(({ kind }) => kind === 'FelixConfiguration')?.spec;
  const { vxlanPort: vxlan = 0, wireguardListeningPort: wireguard = 0 } = felix ?? {};
  const felixPorts = { ...(isPortNumber(vxlan) && { vxlan }), ...(isPortNumber(wireguard) && { wireguard }) };
  const plugin = {
    ...(complaints.length > 0 && { complaints }),
    ...(cilium !== undefined && { ciliumTunnels: ciliumTunnelsOf(cilium) }),
    ...(felix !== undefined && { felixPorts }),
    ...calicoStateOf(dataOf(CALICO_CONFIG.name)),
    ...cacheStateOf(dataOf(CACHE_CONFIG)),
  };
  return Object.keys(plugin).length === 0 ? {} : { plugin };
}

function calicoStateOf(data: Answer['data']): Pick<PluginState, 'startsPodsEarly'> {
  const cniConfig = data?.[CALICO_CONFIG.key];
  return cniConfig === undefined || waitsForPolicies(cniConfig) ? {} : { startsPodsEarly: true };
}

const cacheStateOf = (data: Answer['data']): Pick<PluginState, 'cacheUsesResolver'> =>
  forwardsToResolver(data?.['Corefile']) ? { cacheUsesResolver: true } : {};

function complaintsOf(answer: Answer): readonly string[] {
  return (answer.status?.conditions ?? [])
    .filter(
      ({ type, status, reason = '' }) => type === 'Degraded' && status === 'True' && !REASONS_OF_PODS.includes(reason),
    )
    .map(({ message = '' }) => plainLine(message));
}

const CILIUM_PORTS = { vxlan: 8472, geneve: 6081, wireguard: 51_871 } as const;

/** Reads the ConfigMap `cilium-config`. Before Cilium 1.14, the entry `tunnel` had both settings. */
export function ciliumTunnelsOf(config: Readonly<Record<string, string>>): readonly Tunnel[] {
  const kind = (config['tunnel-protocol'] ?? config['tunnel']) === 'geneve' ? 'geneve' : 'vxlan';
  const isRouted = config['routing-mode'] === 'native' || config['tunnel'] === 'disabled';
  const port = Number(config['tunnel-port']);
  const tunnels: Tunnel[] = [];
  if (!isRouted) tunnels.push({ kind, port: isPortNumber(port) ? port : CILIUM_PORTS[kind] });
  if (config['enable-wireguard'] === 'true') tunnels.push({ kind: 'wireguard', port: CILIUM_PORTS.wireguard });
  return tunnels;
}
