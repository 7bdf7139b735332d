import type { Advice } from '../../errors/advice.ts';
import type { Role } from '../../model/cluster.ts';
import { controlPlaneComponents } from '../../model/control-plane-components.ts';

/**
 * One difference between the cluster file and the cluster.
 * Planners carry out the changes that they support. kubewright rejects the others.
 */
export type Change = NodeChange | ClusterChange;

/** A change of one node in the file or in the cluster. */
export type NodeChange =
  | { readonly change: 'joins'; readonly node: string; readonly role: Role }
  | { readonly change: 'stays'; readonly node: string; readonly role: Role }
  /** The node is in the cluster and not in the file. */
  | {
      readonly change: 'leaves';
      readonly node: string;
      readonly role: Role;
      readonly addresses: readonly string[];
      /** Others have joined it, and the user has named it. */
      readonly isOther?: true;
    }
  /**
   * It has another name, address or role in the file, or its machine is bare. kubeadm cannot change
   * any of these on a node.
   */
  | Rejoins
  | { readonly change: 'node-setting'; readonly node: string; readonly component: string; readonly what: string }
  /**
   * The machine is not the expected node of this name.
   * If the cluster has such a node, only the steps of this node are left out.
   */
  | { readonly change: 'strange'; readonly node: string; readonly why: string; readonly isMember: boolean };

/** A node that must leave the cluster and join again. */
export interface Rejoins {
  readonly change: 'rejoins';
  readonly node: string;
  /** Its role in the cluster. */
  readonly role: Role;
  /** Its name in the file. */
  readonly to: string;
  /** The difference, as text. */
  readonly what: string;
  /** The file has not changed, but the machine is bare. */
  readonly isBare?: true;
}

/** A change of what all nodes share. */
export type ClusterChange = SettingChange | VersionChange;

/** The file has another version of Kubernetes than the cluster, or than a part of it. */
export interface VersionChange {
  readonly change: 'version';
  /** Without a leading `v`. */
  readonly from: string;
  readonly to: string;
  /** A part of the cluster is newer than `to`. If that is only etcd, `from` may be the same. */
  readonly isRollback?: true;
  /** Why there is no upgrade between the two. */
  readonly why?: string;
}

export const rollbackIn = (changes: readonly Change[]): VersionChange | undefined =>
  changes.filter((change) => change.change === 'version').find(({ isRollback }) => isRollback);

/** A setting that all nodes share. */
export interface SettingChange {
  readonly change: 'setting';
  /** Its path in the cluster file, or the name of an object in the cluster that is missing or unreadable. */
  readonly field: string;
  readonly wanted: unknown;
  readonly found: unknown;
  /** Why it cannot change. Without it, the change is still rejected unless a planner claims the field. */
  readonly why?: string;
  /** `field` is an object in the cluster. The file is not at fault. */
  readonly isBroken?: true;
}

interface OfNode {
  readonly node: string;
}

/** `key`: of the cluster file. `configMap`: one that is missing or cannot be read, so the file is not at fault. */
type About = OfNode | { readonly key: string } | { readonly flag: string } | { readonly configMap: string };

export const isAboutNode = ({ about }: Unsupported, node: string): boolean => 'node' in about && about.node === node;
export const isAboutKey = ({ about }: Unsupported, key: string): boolean => 'key' in about && about.key === key;

/** A change that no planner supports, as text. Nothing may run while there are any. */
export type Unsupported = {
  readonly why: string;
  /** The command-line option that allows it anyway. */
  readonly option?: string;
} & (
  | { readonly about: OfNode; readonly fix: Advice }
  /** The advice follows from the subject, such as to revert a key. */
  | { readonly about: Exclude<About, OfNode>; readonly fix?: never }
);

/** Settings that a planner carries out. A path that ends with a dot stands for all fields below it. */
const CLAIMED_SETTINGS: readonly string[] = [
  // settings/plan-serving-certificate.ts
  'spec.controlPlane.certSANs',
  // settings/plan-components.ts
  ...controlPlaneComponents.map((component) => `spec.controlPlane.${component}.extraArgs`),
  'spec.controlPlane.files.',
  // settings/plan-settings.ts
  'spec.controlPlane.keyType',
  'spec.controlPlane.certificateLifetimeDays',
  // settings/plan-kubelets.ts
  'spec.kubelet.config.',
  // settings/plan-kube-proxy.ts
  'spec.kubeProxy.config.',
  // deploy/phases/settings.ts
  'spec.kubeProxy.mode',
  // built-ins/plan-built-ins.ts
  'spec.addons.',
  // Every planner reads `Planning.defaults`.
  'spec.defaults',
];

const isClaimed = (field: string): boolean =>
  CLAIMED_SETTINGS.some((path) => (path.endsWith('.') ? field.startsWith(path) : field === path));

/** Returns why a change is rejected, or undefined if it needs no planner of its own. */
export function rejectionOf(change: Change): Unsupported | undefined {
  if (change.change === 'version')
    return change.why === undefined ? undefined : { about: { key: 'spec.kubernetes.version' }, why: change.why };
  if (change.change === 'setting')
    return change.why === undefined && isClaimed(change.field)
      ? undefined
      : {
          about: change.isBroken ? { configMap: change.field } : { key: change.field },
          why: change.why ?? 'kubewright cannot change it on a running cluster',
        };
  const why = whyNot(change);
  const text = `check the address of ${change.node} in the cluster file. If it is right, and nobody needs what runs there, run kubeadm reset on that machine`;
  return why === undefined ? undefined : { about: { node: change.node }, why, fix: { text } };
}

function whyNot(change: NodeChange): string | undefined {
  switch (change.change) {
    case 'joins':
    case 'stays':
    case 'node-setting':
      return undefined;
    case 'leaves':
      return 'it is in the cluster and not in the file';
    case 'rejoins':
      return change.what;
    case 'strange':
      return change.isMember ? undefined : change.why;
  }
}
