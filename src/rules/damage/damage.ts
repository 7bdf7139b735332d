import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { runAdvice, type Advice } from '../../errors/advice.ts';
import type { Inspection } from '../../facts/damage/inspection.ts';
import type { Flaws } from '../../facts/damage/flaws.ts';
import type { MemberHash } from '../../facts/damage/member-hashes.ts';
import type { Observed } from '../../facts/observed.ts';
import type { ClusterOverview } from '../../facts/probes/cluster-overview.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Workload } from '../../model/part-lists.ts';
import type { StaticPod } from '../../facts/kubernetes-paths.ts';
import type { ExpectedCluster } from '../verify/expected-cluster.ts';
import type { ObjectDamage, WantedEntry, WantedObject } from './wanted.ts';
import type { ServedCluster } from '../../facts/damage/served-cluster.ts';
import type { Subject } from '../subjects.ts';

/** What the search for damage needs of a cluster. `status` reads less than a plan. */
export type SeenCluster = ClusterOverview & Pick<ClusterFacts, 'via'> & Partial<ClusterFacts>;

export interface DamageInput {
  readonly expected: ExpectedCluster;
  readonly snapshot: Pick<Snapshot, 'hosts'> & { readonly cluster: Observed<SeenCluster> };
  /** Those of built-in add-ons. Each needs those before it. */
  readonly workloads: readonly Workload[];
  readonly objects: readonly WantedObject[];
  readonly entries: readonly WantedEntry[];
  /** By node. Only suspects are asked. */
  readonly inspections: ReadonlyMap<string, Inspection>;
  /** Empty if the data of the members was not compared. */
  readonly hashes: readonly MemberHash[];
  /** By control plane. Undefined if they were not asked. */
  readonly served?: ReadonlyMap<string, ServedCluster> | undefined;
  readonly nowMs: number;
}

/** A part of a node that others depend on. */
export type Link = 'containerd' | 'kubelet' | 'the API proxy' | StaticPod;

/** What `apply` does about a damage. */
export type Cure =
  /** It creates these files again, if there are any, and restarts what does not work. */
  | { readonly by: 'files'; readonly flaws: Flaws; readonly ownFlaws: Flaws }
  | { readonly by: 'objects'; readonly objects: readonly ObjectDamage[] }
  | { readonly by: 'pods'; readonly workloads: readonly string[] }
  | { readonly by: 'rebuild' }
  /** The component gets the version or the settings that the cluster file asks for. */
  | { readonly by: 'rollback' }
  | { readonly by: 'admin-binding'; readonly through: string }
  /** Its usual plan may help, because that puts back settings, kubewright's own files and images. */
  | { readonly by: 'plan' }
  | { readonly by: 'nothing' };

export const DAMAGE_CODES = [
  'service-stopped',
  'component-down',
  'api-not-ready',
  'disk-full',
  'file-damaged',
  'object-damaged',
  'no-leader',
  'addon-down',
] as const;

/** One way to end a damage. */
export interface Remedy {
  readonly fix: Advice;
  readonly cure: Cure;
  /** `apply` withholds the cure without this value of `--allow`. */
  readonly allow?: { readonly code: string; readonly name: string };
  /** Why it needs that. Each continues "the repair". */
  readonly costs?: readonly string[];
  /** It is for an etcd without a quorum, and the repair of another control plane may make it needless. */
  readonly lacksQuorum?: true;
}

/** A cause, with its mildest remedy. Its consequences are not listed. */
export interface Damage extends Remedy {
  /** One of `DAMAGE_CODES`, unless it is a condition. */
  readonly code: string;
  readonly node?: string;
  readonly title: string;
  readonly evidence: readonly string[];
  /** The broken link of `node`. */
  readonly link?: Link;
  /** Each is advised when the one before it has failed. */
  readonly stronger?: readonly Remedy[];
  /** Only a repair may change its node. Any other start of a component may do harm. */
  readonly isLeftAlone?: true;
  /** Any request may reach the wrong cluster, so the ordinary plan must not run at all. */
  readonly isSplit?: true;
  /** Something does not work now. Other damage shows only at the next start or join. */
  readonly isDown: boolean;
  /** What fails, if the node shows no cause in its own files and data. */
  readonly fails?: readonly Subject[];
  /** It is a broken condition around the components. Other changes still reach its node. */
  readonly condition?: { readonly why: string };
  /** It explains no failure below this subject. */
  readonly lowest?: Subject;
  /** A condition explains it, so reports leave it out. */
  readonly isConsequence?: true;
  /** It may still become ready by itself. */
  readonly isStarting?: true;
}

export const applyAdvice = (effect: string, allow?: Remedy['allow']): Advice =>
  runAdvice(`kubewright apply${allow === undefined ? '' : ` --allow ${allow.code}=${allow.name}`}`, effect);

export const NO_CURE: Cure = { by: 'nothing' };

export const UNKNOWN_CAUSE = 'the cause is unknown';

export const seenClusterOf = ({ snapshot: { cluster } }: Pick<DamageInput, 'snapshot'>): SeenCluster | undefined =>
  cluster.state === 'known' ? cluster.value : undefined;
