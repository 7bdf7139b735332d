import type {
  Pod as PodJson,
  PodAffinity,
  PodSpec,
  PodStatus,
  ResourceRequirements,
  TopologySpreadConstraint,
} from 'kubernetes-types/core/v1.d.ts';
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import type { Named } from '../api/api-lists.ts';
import { amountsOf, larger, plus } from './amounts.ts';
import { SAFE_TO_EVICT, writableHostPaths } from './host-data.ts';
import type { Amounts, Labels, LabelSelector, Pod, PodTerm, Spread } from './workload-facts.ts';

/** The published types are older than the requests of a whole pod. */
type SpecJson = Partial<PodSpec> & { readonly resources?: ResourceRequirements };

const MIRROR = 'kubernetes.io/config.mirror';
const FAULTS: ReadonlySet<string> = new Set([
  'CrashLoopBackOff',
  'ImagePullBackOff',
  'ErrImagePull',
  'CreateContainerConfigError',
]);
const GRACE_SECONDS = 30;

export function parsePod({ metadata, spec: given, status = {} }: Named<PodJson>): Pod {
  const spec: SpecJson = given ?? {};
  const { name, namespace = '', labels = {}, finalizers = [] } = metadata;
  const controller = metadata.ownerReferences?.find((owner) => owner.controller === true);
  const { volumes = [] } = spec;
  return {
    namespace,
    name,
    node: spec.nodeName ?? '',
    labels,
    created: metadata.creationTimestamp ?? '',
    controller: controller && { kind: controller.kind, name: controller.name },
    sort: sortOf(metadata),
    ...stateOf(status),
    deleted: metadata.deletionTimestamp,
    finalizers,
    graceSeconds: spec.terminationGracePeriodSeconds ?? GRACE_SECONDS,
    priority: spec.priority ?? 0,
    requests: requestsOf(spec),
    ...parseConstraints(spec, namespace, labels),
    hostPorts: hostPortsOf(spec),
    claims: volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []),
    emptyDirs: emptyDirsOf(spec),
    ephemerals: volumes.flatMap((volume) => (volume.ephemeral === undefined ? [] : [volume.name])),
    hostPaths: writableHostPaths(spec),
    isSafeToEvict: metadata.annotations?.[SAFE_TO_EVICT] === 'true',
    ...sysctlsOf(spec),
  };
}

function sysctlsOf({ securityContext: { sysctls = [] } = {} }: SpecJson): Pick<Pod, 'sysctls'> {
  return sysctls.length === 0 ? {} : { sysctls: sysctls.map(({ name }) => name) };
}

function sortOf({ annotations = {}, ownerReferences = [] }: ObjectMeta): Pod['sort'] {
  if (MIRROR in annotations) return 'static';
  return ownerReferences.some(
    ({ controller, kind, apiVersion }) => controller === true && kind === 'DaemonSet' && apiVersion === 'apps/v1',
  )
    ? 'daemon'
    : 'plain';
}

function stateOf({
  phase = '',
  qosClass = '',
  conditions = [],
  initContainerStatuses = [],
  containerStatuses = [],
}: PodStatus): Pick<Pod, 'phase' | 'qos' | 'isReady' | 'fault'> {
  return {
    phase,
    qos: qosClass,
    isReady: conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
    fault: [...initContainerStatuses, ...containerStatuses]
      .map(({ state }) => state?.waiting?.reason ?? '')
      .find((reason) => FAULTS.has(reason)),
  };
}

/**
 * As `PodRequests` of component-helpers. Sidecars run next to all later containers, and other init containers run
 * alone. Requests of the whole pod have precedence.
 */
function requestsOf({ containers = [], initContainers = [], resources, overhead }: SpecJson): Amounts {
  let sidecars: Amounts = {};
  let atStart: Amounts = {};
  for (const container of initContainers) {
    const now = plus(sidecars, amountsOf(container.resources?.requests));
    if (container.restartPolicy === 'Always') sidecars = now;
    atStart = larger(atStart, now);
  }
  const running = containers.reduce((sum, container) => plus(sum, amountsOf(container.resources?.requests)), sidecars);
  return { ...plus({ ...larger(running, atStart), ...amountsOf(resources?.requests) }, amountsOf(overhead)), pods: 1 };
}

/** Nobody expects files in memory or in `/tmp` to stay. */
function emptyDirsOf({ volumes = [], containers = [] }: SpecJson): readonly string[] {
  const temporary = containers.flatMap(({ volumeMounts = [] }) =>
    volumeMounts.flatMap(({ name, mountPath }) => (mountPath === '/tmp' ? [name] : [])),
  );
  return volumes.flatMap(({ name, emptyDir }) =>
    emptyDir === undefined || (emptyDir.medium ?? '') !== '' || temporary.includes(name) ? [] : [name],
  );
}

function hostPortsOf({ containers = [] }: SpecJson): Pod['hostPorts'] {
  return containers.flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort = 0, hostIP = '', protocol = 'TCP' }) =>
      hostPort === 0 ? [] : [{ port: `${hostPort}/${protocol}`, address: hostIP === '0.0.0.0' ? '' : hostIP }],
    ),
  );
}

type Constraints = Pick<Pod, 'nodeSelector' | 'nodeTerms' | 'tolerations' | 'affinity' | 'antiAffinity' | 'spread'>;

/** The rules of a pod that the scheduler must follow. Preferences never leave a pod without a node. */
function parseConstraints(spec: SpecJson, namespace: string, labels: Labels): Constraints {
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
function termsOf(affinity: PodAffinity | undefined, own: string): readonly PodTerm[] {
  return (affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).flatMap(
    ({ labelSelector, namespaces = [], namespaceSelector, topologyKey }) => {
      const named = namespaces.length === 0 && namespaceSelector === undefined ? [own] : [...new Set(namespaces)];
      return labelSelector === undefined
        ? []
        : [{ selector: labelSelector, namespaces: named, namespaceSelector, topologyKey }];
    },
  );
}

function spreadOf(constraint: TopologySpreadConstraint, labels: Labels): Spread {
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
function countedBy(
  { labelSelector, matchLabelKeys = [] }: TopologySpreadConstraint,
  labels: Labels,
): LabelSelector | undefined {
  if (labelSelector === undefined) return undefined;
  const { matchLabels = {}, matchExpressions = [] } = labelSelector;
  const own = Object.entries(labels).flatMap(([key, value]) =>
    matchLabelKeys.includes(key) ? [{ key, operator: 'In', values: [value] }] : [],
  );
  return Object.keys(matchLabels).length + matchExpressions.length + own.length === 0
    ? undefined
    : { matchLabels, matchExpressions: [...matchExpressions, ...own] };
}
