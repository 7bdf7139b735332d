import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { minors } from '../../catalogue/catalogue.ts';
import type { Cluster } from '../../model/cluster.ts';
import { loadCluster } from '../../spec/load-cluster.ts';

/** A node of the cluster file. Its values are unique, so none occurs elsewhere by chance. */
export interface NodeEntry {
  readonly name: string;
  readonly address: string;
  readonly ipv6Address?: string;
  readonly role: 'control-plane' | 'worker';
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly string[];
  readonly hold?: boolean;
  readonly pool?: string;
  readonly apiServer?: ComponentEntry;
  readonly controllerManager?: ComponentEntry;
  readonly scheduler?: ComponentEntry;
  readonly etcd?: ComponentEntry;
  readonly kubelet?: { readonly config: Readonly<Record<string, unknown>> };
}

interface ComponentEntry {
  readonly extraArgs: Readonly<Record<string, string>>;
  readonly resources?: object;
  readonly env?: object;
}

export interface ClusterEntry {
  readonly nodes: readonly NodeEntry[];
  readonly plugin: 'flannel' | 'none';
  readonly certSANs: readonly string[];
  /** Flags of the API servers. */
  readonly extraArgs: Readonly<Record<string, string>>;
  readonly apiServer?: Omit<ComponentEntry, 'extraArgs'>;
  readonly controllerManager?: ComponentEntry;
  readonly scheduler?: ComponentEntry;
  readonly etcd?: Partial<ComponentEntry> & { readonly version?: string };
  readonly kubeProxy?: Readonly<Record<string, unknown>>;
  readonly kubeProxyMode?: string;
  readonly schedulable?: boolean;
  readonly exposeMetrics?: boolean;
  readonly kubelet: Readonly<Record<string, unknown>>;
  readonly metricsServer: boolean;
  readonly machines?: Readonly<Record<string, unknown>>;
  /** Default: 1.36.3. */
  readonly version?: string;
  readonly podSecurity?: 'baseline' | 'privileged';
  readonly proxy?: object | undefined;
  readonly registries?: object;
  readonly endpoint?: object;
  /** These four have the form of their keys in the cluster file. */
  readonly pools?: Readonly<Record<string, object>> | undefined;
  readonly rollout?: object | undefined;
  readonly os?: object | undefined;
  readonly containerd?: object | undefined;
  /** Texts by their key below `spec.controlPlane.files`. */
  readonly files?: Readonly<Record<string, string>>;
}

const optional = <T>(value: T): fc.Arbitrary<T | undefined> => fc.constantFrom(undefined, value);

/** Settings of one control plane's components, each with its address. */
function ownComponents(address: string): Partial<NodeEntry> {
  const bound = { extraArgs: { 'bind-address': address } };
  return {
    apiServer: bound,
    controllerManager: bound,
    scheduler: bound,
    etcd: { extraArgs: { 'listen-metrics-urls': `http://127.0.0.1:2381,http://${address}:2381` } },
  };
}

/** A node whose name, address, labels, taints, flags and kubelet settings contain its number in unique forms. */
function anyNode(number: number, role: NodeEntry['role']): fc.Arbitrary<NodeEntry> {
  const mark = `${role === 'worker' ? 'w' : 'c'}q${number}z`;
  const address = `10.${role === 'worker' ? 78 : 77}.${100 + number}.${200 - number}`;
  return fc
    .record({ label: fc.boolean(), taint: fc.boolean(), args: fc.boolean(), config: fc.boolean() })
    .map(({ label, taint, args, config }) => ({
      name: `node-${mark}`,
      address,
      role,
      labels: label ? { [`label-${mark}`]: `value-${mark}` } : {},
      taints: taint ? [`taint-${mark}=v-${mark}:NoSchedule`] : [],
      ...(args && role === 'control-plane' && ownComponents(address)),
      ...(config && { kubelet: { config: { address, providerID: `provider-${mark}`, maxPods: 90 + number } } }),
    }));
}

const FEW = 4;

/** Usually a few, and sometimes up to the maximum, because large clusters take long. */
const mostlyFew = (most: number): fc.Arbitrary<number> =>
  most <= FEW
    ? fc.nat({ max: most })
    : fc.oneof(
        { weight: 19, arbitrary: fc.nat({ max: FEW }) },
        { weight: 1, arbitrary: fc.integer({ min: FEW, max: most }) },
      );

const anyNodes = (most: {
  readonly controlPlanes: number;
  readonly workers: number;
}): fc.Arbitrary<readonly NodeEntry[]> =>
  fc
    .tuple(fc.integer({ min: 1, max: most.controlPlanes }), mostlyFew(most.workers))
    .chain(([controlPlanes, workers]) => {
      const nodes = [
        ...Array.from({ length: controlPlanes }, (_, index) => anyNode(index + 1, 'control-plane')),
        ...Array.from({ length: workers }, (_, index) => anyNode(index + 1, 'worker')),
      ];
      return fc.tuple(...nodes).chain((all) => fc.shuffledSubarray(all, { minLength: all.length }));
    });

/** Any valid cluster file, with its nodes in any order. */
export function anyClusterEntry(most = { controlPlanes: 7, workers: 50 }): fc.Arbitrary<ClusterEntry> {
  return fc.record({
    nodes: anyNodes(most),
    plugin: fc.constantFrom('flannel', 'flannel', 'none'),
    certSANs: fc.subarray(['k8s.example.com', '203.0.113.7']),
    extraArgs: fc.constantFrom({}, { 'event-ttl': '2h' }, { 'event-ttl': '2h', 'request-timeout': '70s' }),
    kubelet: fc
      .record({
        maxPods: optional(200),
        serializeImagePulls: optional(false),
        evictionHard: optional({ 'memory.available': '100Mi' }),
      })
      .map((all) => Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined))),
    metricsServer: fc.boolean(),
    controllerManager: fc.constantFrom(
      { extraArgs: {} },
      { extraArgs: { 'node-monitor-period': '4s' } },
      { extraArgs: { 'node-monitor-grace-period': '20s' } },
    ),
    scheduler: fc.constantFrom({ extraArgs: {} }, { extraArgs: { 'kube-api-qps': '60' } }),
    etcd: fc.constantFrom({ extraArgs: {} }, { extraArgs: { 'quota-backend-bytes': '4294967296' } }),
    proxy: fc.constantFrom(undefined, { httpsProxy: 'http://proxy.example.com:3128', noProxy: ['.example.com'] }),
    registries: fc.constantFrom({}, { 'docker.io': { mirrors: ['https://mirror.example.com'] } }),
    kubeProxy: fc.constantFrom({}, { conntrack: { tcpCloseWaitTimeout: '30m' }, iptables: { minSyncPeriod: '2s' } }),
  });
}

function clusterFile({
  nodes,
  plugin,
  certSANs,
  extraArgs,
  kubelet,
  metricsServer,
  kubeProxy = {},
  ...entry
}: ClusterEntry): string {
  const { controllerManager, scheduler, etcd, proxy, podSecurity, registries = {}, version = '1.36.3' } = entry;
  const file = {
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'demo' },
    spec: {
      kubernetes: { version },
      network: {
        plugin,
        podCIDR: '10.244.0.0/16',
        serviceCIDR: '10.96.0.0/16',
        ...(nodes.some((node) => node.ipv6Address !== undefined) && { ipv6: {} }),
      },
      endpoint: entry.endpoint,
      controlPlane: {
        files: entry.files && Object.fromEntries(Object.keys(entry.files).map((key) => [key, `/${key}`])),
        certSANs,
        schedulable: entry.schedulable,
        apiServer: { extraArgs, ...entry.apiServer },
        controllerManager,
        scheduler,
        etcd,
      },
      podSecurity,
      kubelet: { config: kubelet },
      kubeProxy: { mode: entry.kubeProxyMode, config: kubeProxy },
      monitoring: { exposeMetrics: entry.exposeMetrics },
      ...(proxy !== undefined && { proxy }),
      registries,
      machines: entry.machines,
      pools: entry.pools,
      rollout: entry.rollout,
      os: entry.os,
      containerd: entry.containerd,
      addons: { metricsServer: { enabled: metricsServer } },
      nodes,
    },
  };
  return stringify(file, { aliasDuplicateObjects: false });
}

/** The cluster of a generated file. Throws if the file is not valid, which is a bug in the generator. */
export function clusterOf(entry: ClusterEntry): Cluster {
  const readFile = (path: string) => ({ text: entry.files?.[path.slice(1)] ?? '', isSecret: false });
  const loaded = loadCluster(clusterFile(entry), 'cluster.yaml', { minors, home: '/home/ops', readFile });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join('\n'));
  return loaded.cluster;
}

/** Three control planes and a worker, without special settings. */
export const plainEntry: ClusterEntry = {
  nodes: [
    ...[1, 2, 3].map((number) => ({
      name: `cp-${number}`,
      address: `10.0.0.${10 + number}`,
      role: 'control-plane' as const,
      labels: {},
      taints: [],
    })),
    { name: 'w-1', address: '10.0.0.21', role: 'worker', labels: {}, taints: [] },
  ],
  plugin: 'flannel',
  certSANs: [],
  extraArgs: {},
  kubelet: {},
  metricsServer: true,
};
