import type { CompanyCa } from './ca-chain.ts';
import type { AddonSpec } from './addon-spec.ts';
import type { KeyType } from './certificates.ts';
import type { CniProgram } from './cni-programs.ts';
import type { ControlPlaneComponent } from './control-plane-components.ts';
import type { ControlPlaneFile, FileSources } from './control-plane-files.ts';
import type { DnsSettings } from './dns.ts';
import type { AskedFeatures } from './features.ts';
import type { KubeProxyMode } from './kube-proxy-mode.ts';
import type { KubeVip, KubeVipEnv } from './kube-vip.ts';
import type { KubeletFilter } from './kubelet-filter.ts';
import type { MachineSettings } from './machines.ts';
import type { Membership } from './membership.ts';
import { PLAIN_SYSTEM, type NodeSystem } from './node-system.ts';
import type { OtherWorkers } from './other-workers.ts';
import type { PodSettings, PodsOfNode } from './pod-settings.ts';
import type { DrainPolicy, RolloutCommands, RolloutConditions, RolloutGroup } from './rollout.ts';
import type { RuntimeVersions } from './runtime-versions.ts';
import type { ClusterScoped, NodeName, NodeScoped } from './scope.ts';
import type { RegistryLogin, SecretSource } from './secret-source.ts';

export const roles = ['control-plane', 'worker'] as const;
export type Role = (typeof roles)[number];

/** One `--name=value` flag of a component. Entries with the same name are several values, in this order. */
export interface ComponentArg<S> {
  readonly name: S;
  readonly value: S;
}

export type ComponentArgs<S> = Readonly<Record<ControlPlaneComponent, readonly ComponentArg<S>[]>>;

/**
 * Settings that may enter shared state, such as `kubelet.config` and `kubeProxy.config`.
 * A map is a list of entries with scoped keys.
 */
export type SharedSetting =
  | ClusterScoped<string>
  | ClusterScoped<number>
  | ClusterScoped<true>
  | ClusterScoped<false>
  | null
  | readonly SharedSetting[]
  | SharedSettings;
export interface SharedSettings {
  readonly entries: readonly (readonly [key: ClusterScoped<string>, value: SharedSetting])[];
}

/** The proxy through which the nodes' runtimes and kubelets reach other networks. At least one URL is set. */
export interface OutboundProxy {
  readonly httpProxy?: ClusterScoped<string>;
  readonly httpsProxy?: ClusterScoped<string>;
  /** Hosts that nodes reach without the proxy, in addition to the cluster's own. */
  readonly noProxy: readonly ClusterScoped<string>[];
}

/** Nodes download published files themselves. Without this, the workstation uploads them. */
export interface Pull {
  /**
   * URL of a mirror, which has the files under the host names of their publishers.
   * Without it, nodes ask the publishers.
   */
  readonly mirror?: ClusterScoped<string>;
}

/** An image registry as the nodes' runtimes reach it. */
export interface Registry {
  /** `docker.io`, or a host with its port. */
  readonly name: ClusterScoped<string>;
  /** URLs that the runtimes try before the registry, in this order. */
  readonly mirrors: readonly ClusterScoped<string>[];
  /** Those of `mirrors` whose certificates are not checked. */
  readonly unverifiedMirrors?: readonly ClusterScoped<string>[];
  /** The URL of the registry itself, if its name does not give it. */
  readonly server?: ClusterScoped<string>;
  /** Whether the cluster file names a login for it. Planners never see the login itself. */
  readonly hasLogin: boolean;
  /** Certificates of a private CA, in PEM format. */
  readonly ca?: ClusterScoped<string>;
}

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute';
}

/** How the workstation reaches the nodes. For absent fields, ssh uses the user's own configuration. */
export interface SshAccess {
  /** Users other than root need sudo. */
  readonly user: string;
  /** `user` does not apply, and ssh has yet to be asked for its own. */
  readonly userFromConfig?: boolean;
  readonly port?: number;
  /** Hosts to jump through, as ssh's `-J` takes them; `none` for none. */
  readonly jump?: string;
  /** By `host[:port]`. */
  readonly jumpHostKeys?: Readonly<Record<string, string>>;
  /** Absolute path of a private key. */
  readonly identityFile?: string;
  /** Absolute path of a known_hosts file. */
  readonly knownHostsFile?: string;
}

export interface NodeSshAccess extends SshAccess {
  /**
   * The host that ssh connects to, if it is not the address that other nodes use.
   * It is an address, a name, or a `Host` of the user's ssh configuration.
   */
  readonly host?: string;
  readonly hostKey?: string;
}

/** The host key of a machine, and the way to it. Its removal needs both when the file no longer has the node. */
export interface PinnedMachine {
  readonly name: string;
  readonly address: string;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly key: string;
}

export interface PinnedKeys {
  readonly nodes: readonly PinnedMachine[];
  readonly jumps: Readonly<Record<string, string>>;
}

/** Pod Security Standards that API servers can enforce in every namespace. */
export type PodSecurityStandard = 'baseline';

/** How often control planes take snapshots of etcd, and how many each keeps. */
export interface SnapshotSchedule {
  /** 0 turns snapshots off. */
  readonly everyHours: number;
  readonly keep: number;
  /** Share of the disk that stays free above the eviction threshold, also if fewer than `keep` snapshots fit then. */
  readonly reservePercent?: number;
  /** If absent, snapshots stay on the control planes. */
  readonly upload?: SnapshotUpload;
}

/** An object store that speaks S3. Planners never see the login. */
export interface SnapshotUpload {
  /** `s3://bucket/folder`, as in the cluster file. */
  readonly address: ClusterScoped<string>;
  /** URL of the same folder, without a slash at its end. */
  readonly url: ClusterScoped<string>;
  readonly region: ClusterScoped<string>;
  /** Public keys of age. */
  readonly recipients: readonly ClusterScoped<string>[];
}

/** The access key for uploads. */
export interface UploadLogin {
  readonly accessKeyId: SecretSource;
  readonly secretAccessKey: SecretSource;
}

/** Cluster scope: everything that may enter state that all nodes share. */
export interface ClusterWide {
  readonly name: ClusterScoped<string>;
  /** `1.36.3`, without `v`. */
  readonly kubernetesVersion: ClusterScoped<string>;
  /** Absent if the file names neither. Planners find the versions to install in their release. */
  readonly runtimeVersions?: RuntimeVersions;
  /** The patch release of etcd that the file names. */
  readonly etcdVersion?: string;
  /**
   * The name and port of the API in every kubeconfig, cluster-info and kube-proxy. The name belongs to no single node.
   */
  readonly endpoint: {
    readonly host: ClusterScoped<string>;
    readonly port: ClusterScoped<number>;
    /** Workers also serve the API at this port of their loopback. */
    readonly workerPort?: 6443;
  };
  /** An address for people, which one control plane holds. `certSANs` contains it. */
  readonly virtualAddress?: ClusterScoped<string>;
  /** Absent if the file has none, or if `virtualAddress` replaces it. */
  readonly kubeVip?: KubeVip;
  /** The user's DNS name or load balancer for the API. `certSANs` contains its host. */
  readonly external?: { readonly host: ClusterScoped<string>; readonly port: ClusterScoped<number> };
  /**
   * The user's files for the components of control planes. A file comes after those that it refers to.
   * Absent if there are none.
   */
  readonly files?: readonly ControlPlaneFile[];
  /** The folder of the file's `--audit-log-path`. Absent if it has no such flag. */
  readonly auditLogFolder?: ClusterScoped<string>;
  readonly network: {
    readonly plugin: 'flannel' | 'cilium' | 'calico' | 'addon' | 'none';
    /** If absent, the cluster's defaults decide. */
    readonly policy?: 'enabled' | 'disabled';
    /** Sorted. Absent if there are none. */
    readonly cniPrograms?: readonly CniProgram[];
    readonly podCIDR: ClusterScoped<string>;
    /** Prefix length of each node's part of `podCIDR`. If absent, 24. */
    readonly nodePodPrefix?: ClusterScoped<number>;
    readonly serviceCIDR: ClusterScoped<string>;
    /** Set in a dual-stack cluster. */
    /** Of the network between the nodes. If absent, that of their interfaces. */
    readonly mtu?: ClusterScoped<number>;
    readonly ipv6?: {
      readonly podCIDR: ClusterScoped<string>;
      readonly serviceCIDR: ClusterScoped<string>;
      /** If absent, 64. */
      readonly nodePodPrefix?: ClusterScoped<number>;
    };
    readonly dnsDomain: ClusterScoped<string>;
    /** Address of the DNS service. By default the tenth of `serviceCIDR`, as in kubeadm. */
    readonly dnsAddress: ClusterScoped<string>;
  };
  /** If absent, kubewright runs CoreDNS with kubeadm's settings. */
  readonly dns?: DnsSettings;
  /** The user's cloud controller initialises each Node. */
  readonly cloudProvider?: 'external';
  readonly certSANs: readonly ClusterScoped<string>[];
  readonly args: ComponentArgs<ClusterScoped<string>>;
  readonly kubeletConfig: SharedSettings;
  readonly kubeProxyConfig: SharedSettings;
  /** If absent, iptables. With the user's own network plugin, the user may then delete kube-proxy. */
  readonly kubeProxyMode?: KubeProxyMode;
  /** Whether everybody may read the ConfigMap cluster-info. If absent, it stays as the cluster has it. */
  readonly clusterInfo?: 'public' | 'private';
  /** Absent for the usual one. */
  readonly keyType?: KeyType;
  /** If absent, the cluster's CA is self-signed. */
  readonly companyCa?: CompanyCa;
  /** If absent, kubelets have no packet filter. */
  readonly kubeletFilter?: KubeletFilter;
  /** On control planes that join, `/var/lib/etcd` becomes a link to this folder. */
  readonly etcdDataDir?: ClusterScoped<string>;
  /** Control planes run applications too. */
  readonly isSchedulable?: true;
  /**
   * Other machines and pods may read the metrics of the components.
   * `args` and `kubeProxyConfig` already have the addresses for that.
   */
  readonly exposesMetrics?: true;
  /** As the file has it. `podSecurityOf` adds the default. */
  readonly podSecurity?: PodSecurityStandard | 'privileged';
  /** Whether each add-on is enabled, by its key below `spec.addons`. */
  readonly addons: Readonly<Record<string, boolean>>;
  /** `apply` renews certificates of control planes that expire within this number of days. If absent, 60. */
  readonly renewalDays?: number;
  /** Lifetime of new certificates of control planes, in kubeadm's form. If absent, a year. */
  readonly validityPeriod?: ClusterScoped<string>;
  /** Defaults that a running cluster turns on. If absent, it keeps its own. */
  readonly defaults?: AskedFeatures;
  readonly proxy?: OutboundProxy;
  readonly registries: readonly Registry[];
  /** If absent, `DEFAULT_DRAIN`. */
  readonly drain?: DrainPolicy;
  readonly conditions?: RolloutConditions;
  readonly commands?: RolloutCommands;
  /** Only if the file has the key. `scheduleOf` adds the default. */
  readonly backup?: SnapshotSchedule;
  /** If absent, the workstation uploads everything. */
  readonly pull?: Pull;
  /** If absent, kubewright leaves swap, SELinux and firewalls as they are. */
  readonly machines?: MachineSettings;
}

/** One node as its own planner sees it. */
export interface ClusterNode {
  readonly name: NodeName;
  readonly role: Role;
  /** IPv4 address that other nodes use. */
  readonly address: NodeScoped<string>;
  /** Set in a dual-stack cluster. etcd and the API servers do not use it. */
  readonly ipv6Address?: NodeScoped<string>;
  /** Further addresses and DNS names that the kubelet may have in its serving certificate, sorted. */
  readonly extraAddresses?: NodeScoped<readonly string[]>;
  readonly labels: NodeScoped<Readonly<Record<string, string>>>;
  readonly taints: NodeScoped<readonly Taint[]>;
  /** Flags only for this node's components. Workers have none. */
  readonly args: NodeScoped<ComponentArgs<string>>;
  /** Read it with `podSettingsOf`. It has the shared values too. Absent if there are none. */
  readonly pods?: NodeScoped<PodsOfNode>;
  /** KubeletConfiguration fields only for this node's kubelet. They override the fields for all nodes. */
  readonly kubeletConfig: NodeScoped<Readonly<Record<string, unknown>>>;
  /** Flags of the kubelet from the cluster, the pool and the node. Absent if there are none. */
  readonly kubeletArgs?: NodeScoped<readonly ComponentArg<string>[]>;
  /** Read it with `systemOf`. Absent if the file has no such settings for the node. */
  readonly system?: NodeScoped<NodeSystem>;
  /** Variables of kube-vip only for this control plane. */
  readonly kubeVipEnv?: NodeScoped<KubeVipEnv>;
  /** Only for commands that select nodes. Its settings are already among those of the node. */
  readonly pool?: string;
  /** The user has put this worker on hold. Absent if a `node` command overrides that. */
  readonly isHeld?: true;
}

/** A control plane as other nodes see it: an upstream of the API proxy. */
export interface ControlPlanePeer {
  readonly name: NodeName;
  readonly address: string;
}

/**
 * The desired cluster: a resolved cluster file. `nodes` is sorted by name, so the order in the file does not matter.
 */
export interface Cluster {
  readonly wide: ClusterWide;
  /** For machines that the file does not name. */
  readonly ssh: SshAccess;
  /** For every node in the file. Only the workstation uses it, never a planner. */
  readonly sshOf: ReadonlyMap<NodeName, NodeSshAccess>;
  /** Host keys from the lock. Those in the cluster file have precedence. */
  readonly pinnedKeys?: PinnedKeys;
  /** By registry name. Only the workstation uses the values, never a planner. */
  readonly logins: ReadonlyMap<string, RegistryLogin>;
  /** Set if `spec.distribution` names a mirror for the workstation. Mirrors of images are in `wide.registries`. */
  readonly mirrors?: { readonly files: string | undefined };
  /** Set if control planes upload snapshots. Like `logins`, only for the workstation. */
  readonly uploadLogin?: UploadLogin;
  /** The key of `wide.companyCa`. Only for the workstation, which needs it only while the cluster gets that CA. */
  readonly caKey?: SecretSource;
  /** By the name of kube-vip's variable. Only for the workstation. */
  readonly kubeVipSecrets?: ReadonlyMap<string, SecretSource>;
  /**
   * Set if the file names files for control planes.
   * `unread`: they are missing or wrong, so `wide` lacks them, and nothing may plan their flags.
   */
  readonly fileSources?: FileSources | 'unread';
  /**
   * Charts and manifests, each after those that it needs. Absent if there are none.
   * Only the workstation reads their files.
   */
  readonly addonSpecs?: readonly AddonSpec[];
  /** The same with another version of the network plugin. Set if the file leaves that version to its preset. */
  readonly addonSpecsWith?: (version: string) => readonly AddonSpec[];
  /** What only the workstation knows about `os.files`. */
  readonly userFiles?: {
    readonly secrets: ReadonlyMap<string, SecretSource>;
    /** The texts without secrets, by their absolute path on the workstation. */
    readonly originals: ReadonlyMap<string, string>;
  };
  readonly nodes: readonly ClusterNode[];
  readonly otherWorkers?: OtherWorkers | undefined;
  readonly controlPlanes: Membership<ControlPlanePeer>;
  /** How many workers an upgrade may change at the same time. Each worker is in exactly one group. */
  readonly rollout: readonly RolloutGroup[];
}

/**
 * Data that the planner of one node may see: that node, the cluster scope and the membership, but not the other nodes.
 */
export interface NodeContext {
  readonly node: ClusterNode;
  readonly wide: ClusterWide;
  readonly controlPlanes: Membership<ControlPlanePeer>;
}

/** Port of every API server. The proxy on each node forwards the endpoint's port to it. */
export const API_SERVER_PORT = 6443;

export function contextOf(cluster: Cluster, node: ClusterNode): NodeContext {
  return { node, wide: cluster.wide, controlPlanes: cluster.controlPlanes };
}

export function systemOf({ name, system }: ClusterNode): NodeSystem {
  return system?.openFor(name) ?? PLAIN_SYSTEM;
}

export function podSettingsOf({ name, pods }: ClusterNode, component: ControlPlaneComponent): PodSettings {
  return pods?.openFor(name)[component] ?? {};
}

/** The same cluster, in which these nodes are not on hold. Default: all nodes. */
export function withoutHolds(cluster: Cluster, names?: readonly string[]): Cluster {
  const nodes = cluster.nodes.map((node) => {
    const { isHeld, ...released } = node;
    return isHeld === true && names?.includes(node.name) !== false ? released : node;
  });
  return { ...cluster, nodes };
}
