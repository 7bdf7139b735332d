import {
  calicoCrdsUrl,
  GATEWAY_API_URL,
  LOCAL_CALICO,
  presetCharts,
  STORAGE_HELPER,
  type PresetChart,
} from '../catalogue/presets.ts';
import type { ChartSpec, ManifestsSpec, PresetKey, Values } from '../model/addon-spec.ts';
import type { ClusterWide } from '../model/cluster.ts';
import type { WrittenChart } from './addons-schema.ts';
import type { Partly } from './salvage.ts';
import type { ClusterFile } from './schema.ts';
import { PROPORTIONAL_ROLLOUT } from '../model/rollout.ts';

type Spec = ClusterFile['spec'];

interface Preset {
  readonly needs?: readonly string[];
  readonly isNetwork?: true;
  readonly isPrivileged?: true;
  readonly images?: readonly string[];
  readonly namespace: string;
}

export type ChartPreset = Preset & PresetChart & Pick<ChartSpec, 'newerValues'> & { readonly values: Values };
export type ManifestsPreset = Preset & Pick<ManifestsSpec, 'from'>;

/** The names of the add-ons that each preset stands for. */
const NAMES: Readonly<
  Record<PresetKey | 'cilium' | 'calico', { readonly chart: string; readonly manifests?: string }>
> = {
  cilium: { chart: 'cilium' },
  calico: { chart: 'calico' },
  loadBalancer: { chart: 'metallb', manifests: 'metallb-addresses' },
  gateway: { chart: 'traefik', manifests: 'gateway-api' },
  storage: { chart: 'local-path' },
};

/** The names of the add-ons of these presets. */
export function presetNames(
  isOn: (key: keyof typeof NAMES) => boolean,
): Readonly<Record<'charts' | 'manifests', readonly string[]>> {
  const all = (Object.keys(NAMES) as (keyof typeof NAMES)[]).filter(isOn).map((key) => NAMES[key]);
  return { charts: all.map(({ chart }) => chart), manifests: all.flatMap(({ manifests }) => manifests ?? []) };
}

/**
 * Cilium serves `hostPort` itself only if it replaces kube-proxy.
 * With any chained plugin, its chart would turn off the transparent DNS proxy.
 */
const HOST_PORTS = { cni: { chainingMode: 'portmap' }, dnsProxy: { enableTransparentMode: true } };

/** By default, the chart makes certificates for one year, and keeps them in every upgrade. */
const HUBBLE_RENEWAL = {
  hubble: { tls: { auto: { method: 'cronJob' } } },
  // `apply` waits for the first Job, also if all workers have taints.
  certgen: { tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }] },
};

/**
 * Agents reach the API through the proxy of their node, so they need neither kube-proxy nor a certain control plane.
 */
function cilium({ nodes }: Spec, { network, endpoint, kubeProxyMode }: ClusterWide): ChartPreset {
  const values = {
    ipam: { mode: 'kubernetes' },
    ...(network.mtu !== undefined && { MTU: network.mtu }),
    ipv6: { enabled: network.ipv6 !== undefined },
    hubble: { peerService: { clusterDomain: network.dnsDomain } },
    kubeProxyReplacement: kubeProxyMode === 'none',
    k8sServiceHost: endpoint.host,
    k8sServicePort: endpoint.port,
    // Its replicas exclude each other from a node.
    operator: { replicas: Math.min(2, nodes.length), rollOutPods: true },
    // Without these, changed values have no effect until somebody restarts the pods.
    rollOutCiliumPods: true,
    envoy: { rollOutPods: true },
  };
  const newerValues = [
    ['cilium-host-ports', kubeProxyMode === 'none' ? {} : HOST_PORTS],
    ['hubble-renewal', HUBBLE_RENEWAL],
    ['proportional-rollouts', { ...PROPORTIONAL_ROLLOUT, envoy: PROPORTIONAL_ROLLOUT }],
  ] as const;
  return { ...presetCharts.cilium, isNetwork: true, values, newerValues };
}

/** The images that the operator starts with these values. */
const calicoImages = (tag: string): readonly string[] =>
  ['cni', 'node', 'typha', 'kube-controllers', 'pod2daemon-flexvol'].map((name) => `quay.io/calico/${name}:${tag}`);

/** The keys of a preset's entry that decide its version. */
type Written = Partly<Pick<WrittenChart, 'chart' | 'repository' | 'version'>>;

export const isLocalChart = ({ chart, repository }: Written = {}): boolean =>
  chart !== undefined && repository === undefined && !chart.startsWith('oci://');

function calicoTag({ addons }: Spec): string {
  const written = addons.charts['calico'];
  const version = written?.version ?? (isLocalChart(written) ? LOCAL_CALICO : presetCharts.calico.version);
  return version.replace(/^v?/, 'v');
}

const CALICO_CRDS = 'calico-crds';

/** A chart with `needs` gets its CRDs from the user. An entry with the name of these manifests may name a mirror. */
function calicoCrds(spec: Spec): ManifestsPreset | undefined {
  const { charts } = spec.addons;
  const hasOwn = CALICO_CRDS in charts || (charts['calico']?.needs.length ?? 0) > 0;
  const url = spec.network.plugin === 'calico' && !hasOwn ? calicoCrdsUrl(calicoTag(spec)) : undefined;
  return url === undefined ? undefined : { namespace: 'default', from: { at: 'url', url } };
}

/**
 * The operator writes its defaults for missing fields into the list of pools (pkg/controller/ippool/defaults.go).
 * That list has only one owner, so every plan would want to remove them again.
 */
export function calicoPool(cidr: string, family: 4 | 6): Values {
  const defaults = {
    allowedUses: ['Workload', 'Tunnel'],
    assignmentMode: 'Automatic',
    disableNewAllocations: false,
    nodeSelector: 'all()',
  };
  return {
    ...defaults,
    name: `default-ipv${family}-ippool`,
    blockSize: family === 4 ? 26 : 122,
    cidr,
    encapsulation: 'VXLAN',
    natOutgoing: 'Enabled',
  };
}

/** By default, a pod starts before Felix has its rules, and Felix sends usage reports to upstream. */
const CLOSED_CALICO = {
  installation: { calicoNetwork: { linuxPolicySetupTimeoutSeconds: 30 } },
  defaultFelixConfiguration: { enabled: true, usageReportingEnabled: false },
};

/** Without kube-proxy, Calico's eBPF data plane implements services. */
function calico(spec: Spec, { network, endpoint, kubeProxyMode }: ClusterWide): ChartPreset {
  const dataplane = kubeProxyMode === 'none' ? 'BPF' : kubeProxyMode === 'nftables' ? 'Nftables' : 'Iptables';
  const values = {
    installation: {
      cni: { type: 'Calico' },
      calicoNetwork: {
        bgp: 'Disabled',
        linuxDataplane: dataplane,
        // Calico takes the MTU of pods, which lacks the header of vxlan.
        ...(network.mtu !== undefined && { mtu: network.mtu - (network.ipv6 === undefined ? 50 : 70) }),
        nodeAddressAutodetectionV4: { kubernetes: 'NodeInternalIP' },
        ...(network.ipv6 !== undefined && { nodeAddressAutodetectionV6: { kubernetes: 'NodeInternalIP' } }),
        ipPools: [
          calicoPool(network.podCIDR, 4),
          ...(network.ipv6 === undefined ? [] : [calicoPool(network.ipv6.podCIDR, 6)]),
        ],
      },
    },
    ...(kubeProxyMode === 'none' && {
      kubernetesServiceEndpoint: { host: endpoint.host, port: String(endpoint.port) },
    }),
    apiServer: { enabled: false },
    goldmane: { enabled: false },
    whisker: { enabled: false },
  };
  const needs = calicoCrds(spec) === undefined ? [] : [CALICO_CRDS];
  const newerValues = [
    ['proportional-rollouts', { installation: { nodeUpdateStrategy: PROPORTIONAL_ROLLOUT.updateStrategy } }],
    ['closed-pod-network', CLOSED_CALICO],
  ] as const;
  return { ...presetCharts.calico, isNetwork: true, needs, images: calicoImages(calicoTag(spec)), values, newerValues };
}

function traefik({ addons: { gateway, loadBalancer } }: Spec): ChartPreset {
  const values = {
    providers: { kubernetesGateway: { enabled: true } },
    gateway: { listeners: { web: { namespacePolicy: { from: 'All' } } } },
    ...(gateway?.address !== undefined && {
      service: { annotations: { 'metallb.io/loadBalancerIPs': gateway.address } },
    }),
  };
  return {
    ...presetCharts.traefik,
    needs: ['gateway-api', ...(loadBalancer === undefined ? [] : ['metallb-addresses'])],
    values,
    // Traefik's daily check for a new release tells upstream its version.
    newerValues: [['closed-pod-network', { global: { checkNewVersion: false, sendAnonymousUsage: false } }]],
  };
}

function localPath(path: string): ChartPreset {
  const values = {
    storageClass: { defaultClass: true },
    nodePathMap: [{ node: 'DEFAULT_PATH_FOR_NON_LISTED_NODES', paths: [path] }],
    helperImage: STORAGE_HELPER,
  };
  return {
    ...presetCharts['local-path'],
    isPrivileged: true,
    images: [`${STORAGE_HELPER.repository}:${STORAGE_HELPER.tag}`],
    values,
  };
}

/** The charts of the presets that the file switches on, by name. */
export function chartPresets(spec: Spec, wide: ClusterWide): Readonly<Record<string, ChartPreset>> {
  const { loadBalancer, gateway, storage } = spec.addons;
  return {
    ...(spec.network.plugin === 'cilium' && { cilium: cilium(spec, wide) }),
    ...(spec.network.plugin === 'calico' && { calico: calico(spec, wide) }),
    // Layer 2 needs no FRR.
    ...(loadBalancer !== undefined && {
      metallb: { ...presetCharts.metallb, isPrivileged: true, values: { frrk8s: { enabled: false } } },
    }),
    ...(gateway !== undefined && { traefik: traefik(spec) }),
    ...(storage !== undefined && { 'local-path': localPath(storage.path) }),
  };
}

export function manifestsPresets(spec: Spec): Readonly<Record<string, ManifestsPreset>> {
  const { loadBalancer, gateway } = spec.addons;
  const crds = calicoCrds(spec);
  const pool = (addresses: readonly string[]): readonly object[] => [
    { apiVersion: 'metallb.io/v1beta1', kind: 'IPAddressPool', metadata: { name: 'default' }, spec: { addresses } },
    {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'L2Advertisement',
      metadata: { name: 'default' },
      spec: { ipAddressPools: ['default'] },
    },
  ];
  const { namespace } = presetCharts.metallb;
  return {
    ...(crds !== undefined && { [CALICO_CRDS]: crds }),
    ...(loadBalancer !== undefined && {
      'metallb-addresses': {
        namespace,
        needs: ['metallb'],
        from: { at: 'preset', objects: pool(loadBalancer.addresses) },
      },
    }),
    ...(gateway !== undefined && {
      'gateway-api': { namespace: 'default', from: { at: 'url', url: GATEWAY_API_URL } },
    }),
  };
}
