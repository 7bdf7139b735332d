import type { ImageRole, Release } from '../catalogue/release.ts';
import type { ClusterWide } from '../model/cluster.ts';
import type { Features } from '../model/features.ts';
import type { NodePort, Opening } from '../model/node-ports.ts';
import type { KernelFeatures, NetworkTraits, ObjectRef, Owner, Workload } from '../model/part-lists.ts';
import type { SharedDocument } from '../model/scope.ts';
import type { FoundNetwork } from '../model/network-agent.ts';

/** One ingredient of a cluster. A list that is absent is empty. */
export interface Part {
  readonly name: string;
  readonly owner: Owner;
  readonly artifacts?: PartArtifacts;
  readonly ports?: readonly NodePort[];
  readonly openings?: readonly Opening[];
  /** Paths of the node that its pods mount. Only parts that were found in the cluster list them. */
  readonly hostPaths?: readonly string[];
  readonly kernelFeatures?: KernelFeatures;
  /** The objects that it applies. A removal deletes them in this order, and the workload last. */
  readonly objects?: readonly ObjectRef[];
  readonly workloads?: readonly Workload[];
  readonly leftovers?: Leftovers;
}

export interface PartArtifacts {
  /** Programs in /usr/local/bin. */
  readonly programs?: readonly string[];
  /** Images that every node runs. A new node unpacks them before or during its join. */
  readonly nodeImages?: readonly ImageRole[];
  /** An archive of images that only clusters with this part get. */
  readonly archive?: OwnArchive;
}

export interface OwnArchive {
  readonly name: string;
  /**
   * For the error about a bundle that lacks it: "It lacks NAME, WHY", and what the user can do instead of a new bundle.
   */
  readonly why: string;
  readonly otherwise: string;
}

/** What a part makes on nodes by itself. `reset` removes it. */
export interface Leftovers {
  readonly directories?: readonly string[];
  /** Network interfaces. */
  readonly links?: readonly string[];
  /** Chains of the packet filter. */
  readonly chains?: readonly string[];
}

/** What decides which parts a cluster has. */
export interface Choices {
  readonly wide: ClusterWide;
  readonly defaults: Features;
  /** Undefined if there is no cluster yet. */
  readonly found?: FoundNetwork | undefined;
}

/** What the objects of a part may depend on. No value of a node is among it. */
export interface PartContext extends Choices {
  readonly release: Release;
  /** At most one node takes pods that tolerate only the taint of control planes. */
  readonly isSingleNode: boolean;
  /** The same for CoreDNS, if the cluster file chooses its nodes. */
  readonly hasOneDnsNode?: boolean;
}

/** A part that consists of objects of the API. */
export interface AppliedPart extends Part {
  /** Its objects in a plan: "apply TITLE". */
  readonly title: string;
  /** The last one is its first workload, which carries the digest of all. Empty if there is nothing to apply. */
  readonly documents: (context: PartContext) => readonly SharedDocument[];
}

export interface NetworkPlugin extends AppliedPart, NetworkTraits {
  /** It does not enforce NetworkPolicies, so an add-on does that by default. */
  readonly lacksPolicies: boolean;
  /** An entry of `spec.addons` installs it. */
  readonly isEntry?: true;
}

/** A part that the cluster file switches on and off. Its step is `cluster/NAME`. */
export interface BuiltInAddon extends AppliedPart {
  /** Titles of its step. */
  readonly steps: { readonly install: string; readonly remove: string };
  /** Its key below `spec.addons`, whose field `enabled` switches it. Absent if other settings do. */
  readonly key?: string;
  /** Further conditions. Default: none. */
  readonly isWanted?: (choices: Choices, network: NetworkPlugin) => boolean;
  /** Phases of its own install and remove it, because other steps must come before and after. */
  readonly hasOwnPhases?: true;
  /** It serves `kubectl top`. */
  readonly hasMetrics?: true;
  /** Replaces the workload before a removal, with pods that undo its work on the nodes. */
  readonly cleanup?: Pick<AppliedPart, 'title' | 'documents'>;
}

/** The workload that carries the digest of a part's objects. */
export function mainWorkloadOf({ name, workloads: [first] = [] }: Part): string {
  if (first === undefined) throw new Error(`part ${name} has objects, but no workload`);
  return first.name;
}
