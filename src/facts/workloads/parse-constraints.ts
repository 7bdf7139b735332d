import type { LabelSelector, Labels, NodeTerm, Pod, PodTerm, Spread, Toleration } from './workload-facts.ts';

interface PodTermJson {
  readonly labelSelector?: LabelSelector;
  readonly namespaces?: readonly string[];
  readonly namespaceSelector?: LabelSelector;
  readonly topologyKey: string;
}

interface PodAffinityJson {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly PodTermJson[];
}

interface SpreadJson {
  readonly labelSelector?: LabelSelector;
  readonly matchLabelKeys?: readonly string[];
  readonly topologyKey: string;
  readonly whenUnsatisfiable: string;
  readonly maxSkew: number;
  readonly minDomains?: number;
  readonly nodeAffinityPolicy?: string;
  readonly nodeTaintsPolicy?: string;
}

export interface ConstraintsJson {
  readonly nodeSelector?: Labels;
  readonly tolerations?: readonly Toleration[];
  readonly affinity?: {
    readonly nodeAffinity?: {
      readonly requiredDuringSchedulingIgnoredDuringExecution?: { readonly nodeSelectorTerms?: readonly NodeTerm[] };
    };
    readonly podAffinity?: PodAffinityJson;
    readonly podAntiAffinity?: PodAffinityJson;
  };
  readonly topologySpreadConstraints?: readonly SpreadJson[];
}

type Constraints = Pick<Pod, 'nodeSelector' | 'nodeTerms' | 'tolerations' | 'affinity' | 'antiAffinity' | 'spread'>;

/** The rules of a pod that the scheduler must follow. Preferences never leave a pod without a node. */
export function parseConstraints(spec: ConstraintsJson, namespace: string, labels: Labels): Constraints {
  const { nodeSelector = {}, tolerations = [], affinity = {}, topologySpreadConstraints = [] } = spec;
  return {
    nodeSelector,
    nodeTerms: affinity.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms,
    tolerations,
    affinity: termsOf(affinity.podAffinity, namespace),
    antiAffinity: termsOf(affinity.podAntiAffinity, namespace),
    spread: topologySpreadConstraints
      .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule')
      .map((constraint) => spreadOf(constraint, labels)),
  };
}

/** The API server has already merged `matchLabelKeys` and `mismatchLabelKeys` into the selector. */
function termsOf(affinity: PodAffinityJson | undefined, own: string): readonly PodTerm[] {
  return (affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).flatMap(
    ({ labelSelector, namespaces = [], namespaceSelector, topologyKey }) => {
      const named = namespaces.length === 0 && namespaceSelector === undefined ? [own] : [...new Set(namespaces)];
      return labelSelector === undefined
        ? []
        : [{ selector: labelSelector, namespaces: named, namespaceSelector, topologyKey }];
    },
  );
}

function spreadOf(constraint: SpreadJson, labels: Labels): Spread {
  const { topologyKey, maxSkew, minDomains = 1, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
  return {
    selector: countedBy(constraint, labels),
    topologyKey,
    maxSkew,
    minDomains,
    honorsAffinity: nodeAffinityPolicy !== 'Ignore',
    honorsTaints: nodeTaintsPolicy === 'Honor',
  };
}

/**
 * An empty selector counts no pod here (podtopologyspread/common.go).
 * Pods from before Kubernetes 1.34 lack `matchLabelKeys` in their selector.
 */
function countedBy({ labelSelector, matchLabelKeys = [] }: SpreadJson, labels: Labels): LabelSelector | undefined {
  if (labelSelector === undefined) return undefined;
  const { matchLabels = {}, matchExpressions = [] } = labelSelector;
  const own = Object.entries(labels).flatMap(([key, value]) =>
    matchLabelKeys.includes(key) ? [{ key, operator: 'In', values: [value] }] : [],
  );
  return Object.keys(matchLabels).length + matchExpressions.length + own.length === 0
    ? undefined
    : { matchLabels, matchExpressions: [...matchExpressions, ...own] };
}
