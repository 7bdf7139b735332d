import type { Architecture } from '../../catalogue/architectures.ts';
import type { PreflightFacts } from '../../facts/preflight/preflight-facts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { NetworkFacts } from '../../facts/network/network-facts.ts';
import { hostOfNode, type Observed } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { standingOf } from '../../facts/standing.ts';
import type { UpgradeFacts } from '../../facts/upgrade/upgrade-facts.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import type { PluginTraits } from '../../model/network-agent.ts';
import type { PartLists } from '../../model/part-lists.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import type { Survey } from '../../facts/surroundings/survey.ts';

/** Where machines get missing packages of their distribution. */
export interface PackagesWay {
  /**
   * Either the package mirror that the machine uses, which is not tested,
   * or an archive for machines of one release, or nowhere.
   */
  readonly from: 'mirror' | 'nowhere' | { readonly osId: string; readonly osVersion: string };
}

/** An upgrade that has not started yet. Versions have no leading `v`. */
export interface UpgradeInput {
  readonly from: string;
  readonly to: string;
  /** The tag of CoreDNS in the new release: `v1.14.6`. */
  readonly coreDns?: string | undefined;
  /** By node. */
  readonly facts: Readonly<Record<string, Observed<UpgradeFacts>>>;
}

/** A flag of a static pod that neither the cluster file nor kubeadm knows. */
export interface ManualFlagFact {
  readonly node: string;
  readonly program: string;
  readonly word: string;
}

interface Ranges {
  readonly podCIDR: string;
  readonly serviceCIDR: string;
}

/** Everything that preflight judges, before kubewright changes anything. */
export interface PreflightInput {
  readonly wide: {
    readonly endpoint: { readonly host: string; readonly port: number };
    readonly virtualAddress?: string;
    readonly proxy?: ClusterWide['proxy'];
    readonly kubeProxyMode?: ClusterWide['kubeProxyMode'];
    readonly dns?: ClusterWide['dns'];
    readonly machines?: ClusterWide['machines'];
    readonly network: Ranges & { readonly ipv6?: Ranges; readonly mtu?: number; readonly dnsDomain?: string };
  };
  readonly parts: PartLists;
  /** Only with the preset of Cilium or Calico. */
  readonly plugin?: PluginTraits | undefined;
  readonly nodes: readonly ExpectedNode[];
  /** The source has artifacts for these. */
  readonly architectures: readonly Architecture[];
  readonly packages: PackagesWay;
  /** The flags that the kubelet of the release knows, without dashes. */
  readonly kubeletFlags: readonly string[];
  /** The fields of KubeletConfiguration that the file sets for a node. Default: none. */
  readonly kubeletSettings?: (node: string) => Readonly<Record<string, unknown>>;
  readonly snapshot: Snapshot;
  /**
   * Results of the port tests, by node. Undefined if every node is a member already, because then there are no tests.
   */
  readonly network: Readonly<Record<string, Observed<NetworkFacts>>> | undefined;
  /** Absent if the first control plane has the version of the file already. */
  readonly upgrade?: UpgradeInput | undefined;
  /** Default: none. */
  readonly manualFlags?: readonly ManualFlagFact[];
  /** The nft in kube-proxy's image may crash on the sets of a newer one. */
  readonly hasFragileNft?: boolean | undefined;
  /** The rules about the system of a machine also judge members. */
  readonly isAdopting?: true | undefined;
}

/** A machine on which the deployment has not started yet. */
export interface FreshMachine {
  readonly node: ExpectedNode;
  readonly host: HostFacts;
  readonly preflight: PreflightFacts;
}

/** Input of the preflight rules. */
export interface PreflightView extends PreflightInput {
  /**
   * Machines that are neither members nor joining. On other machines, the files and processes belong to the cluster.
   */
  readonly fresh: readonly FreshMachine[];
  /** Only if members are judged. They then take the place of `fresh`. */
  readonly surveys?: ReadonlyMap<string, Survey>;
  /** The address of each node in the cluster file, by name. */
  readonly addresses: ReadonlyMap<string, string>;
}

export function preflightView(input: PreflightInput, { withMembers = false } = {}): PreflightView {
  const fresh = input.nodes.flatMap((node) => {
    const host = hostOfNode(input.snapshot, node.name);
    if (host.state !== 'known' || host.value.preflight === undefined) return [];
    if (!withMembers && standingOf(node, input.snapshot) === 'ours') return [];
    return [{ node, host: host.value, preflight: host.value.preflight }];
  });
  return { ...input, fresh, addresses: new Map(input.nodes.map(({ name, address }) => [name, address])) };
}
