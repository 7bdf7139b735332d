import type { SimCluster } from './sim-cluster.ts';
import type { TokensInUse } from './tokens-in-use.ts';

/** Settings that every kernel has. On a real machine, the bridge's setting exists only with its module. */
export const SYSCTLS = {
  'kernel.panic': '0',
  'net.ipv4.ip_forward': '0',
  'net.netfilter.nf_conntrack_max': '262144',
  'net.bridge.bridge-nf-call-iptables': '0',
};
/** Settings that the kubelet and kube-proxy change by themselves. */
export const SYSCTLS_OF_KUBERNETES = { 'kernel.panic': '10', 'net.netfilter.nf_conntrack_max': '131072' };
export const UNITS_DIR = '/etc/systemd/system';
export const DIRECTORIES: ReadonlySet<string> = new Set(
  [
    UNITS_DIR,
    '/etc/sysctl.d',
    '/etc/modules-load.d',
    '/opt',
    '/run',
    '/usr/local/bin',
    '/usr/local/lib',
    '/usr/libexec',
    '/var/lib',
    '/var/log',
  ].flatMap(withAbove),
);

/** State in memory that is not in the facts. It is lost when the power fails. */
export interface SimMemory {
  /** Network interfaces. */
  readonly links: ReadonlySet<string>;
  /** Chains of the packet filter. */
  readonly chains: ReadonlySet<string>;
  /** Containers of Kubernetes. */
  readonly containers: number;
  /** The encryption keys that the API server uses. */
  readonly encryption?: LoadedEncryption;
  /** Service account tokens, while their key is replaced. */
  readonly tokens?: TokensInUse;
}

/** An encryption configuration that an API server has loaded. */
export interface LoadedEncryption {
  readonly text: string;
  readonly startedMs: number;
  /** How often the API server has checked the file since its start. */
  readonly looks: number;
}

/** The contents of etcd at one index of its log. */
export interface SimReplica {
  readonly cluster: SimCluster;
  readonly index: number;
}

/** State that other software creates at each boot. */
export const AT_BOOT: SimMemory = { links: new Set(['docker0', 'eth0']), chains: new Set(['DOCKER']), containers: 0 };

/** The path and all its parent directories. */
export function withAbove(path: string): readonly string[] {
  return path.split('/').flatMap((_name, index, names) => (index === 0 ? [] : [names.slice(0, index + 1).join('/')]));
}
