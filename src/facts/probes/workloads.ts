import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { itemsIn, itemsRead } from '../api/api-reads.ts';
import { isProxyVariable } from '../machine/proxy-variables.ts';
import type { WorkloadFact } from '../cluster-facts.ts';
import { agentOf } from './agent-of.ts';
import type { WorkloadJson } from './workload-json.ts';
import type { Named } from '../api/api-lists.ts';

/** A pod of kube-system. Fields that it lacks are empty. */
export interface SystemPod {
  readonly name: string;
  /** `Kind/name`. */
  readonly owner: string;
  readonly node: string;
  readonly hostIP: string;
  readonly isEnding: boolean;
  readonly isUnready: boolean;
}

const NAMESPACE = 'kube-system';

export const podSection = itemsRead(
  'pods',
  { path: `/api/v1/namespaces/${NAMESPACE}/pods` },
  ({ metadata: { name, ownerReferences, deletionTimestamp }, spec, status }: Named<Pod>) => ({
    metadata: { name, ownerReferences, deletionTimestamp },
    spec: { nodeName: spec?.nodeName },
    status: { hostIP: status?.hostIP, conditions: status?.conditions?.filter(({ type }) => type === 'Ready') },
  }),
);

/** Throws if the answer is no list of pods. */
export function systemPodsIn(sections: ReadonlyMap<string, string>): readonly SystemPod[] {
  return itemsIn<Named<Pod>>(sections, 'pods').map(({ metadata, spec, status }) => {
    const [owner] = metadata.ownerReferences ?? [];
    const [node, hostIP] = [spec?.nodeName ?? '', status?.hostIP ?? ''];
    const isEnding = metadata.deletionTimestamp !== undefined;
    const isUnready = status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'False') === true;
    const { name } = metadata;
    return { name, owner: owner ? `${owner.kind}/${owner.name}` : '', node, hostIP, isEnding, isUnready };
  });
}

const outdatedOf = (outdated: number): Pick<WorkloadFact, 'outdated'> => (outdated > 0 ? { outdated } : {});

/** `lost`: workers of others that are down. As in `rollout.sh`, a Deployment need not wait for its pods there. */
export function workloadFact(
  workload: WorkloadJson,
  pods: readonly SystemPod[],
  lost?: readonly string[],
): WorkloadFact {
  const { status, spec, metadata } = workload;
  const isDaemonSet = workload.kind === 'DaemonSet';
  const desired = (isDaemonSet ? status.desiredNumberScheduled : spec.replicas) ?? 0;
  const ready = (isDaemonSet ? status.numberReady : status.readyReplicas) ?? 0;
  const updated = (isDaemonSet ? status.updatedNumberScheduled : status.updatedReplicas) ?? 0;
  const isSettled = isDaemonSet || (status.replicas ?? 0) === desired;
  const isReady = ready + lostPodsOf(workload, pods, lost) === desired;
  const isRolledOut = status.observedGeneration === metadata.generation && updated === desired && isReady && isSettled;
  const agent = agentOf(workload);
  return {
    annotations: metadata.annotations ?? {},
    desired,
    ready,
    isRolledOut,
    ...(isDaemonSet && outdatedOf(desired - updated)),
    podNodes: podNodes(workload, pods),
    ...imagesOf(workload),
    ...proxyVariablesOf(workload),
    ...(agent !== undefined && { agent, ...unreadyNodesOf(workload, pods) }),
  };
}

function lostPodsOf(workload: WorkloadJson, pods: readonly SystemPod[], lost: readonly string[] = []): number {
  if (workload.kind === 'DaemonSet' || (workload.status.readyReplicas ?? 0) === 0) return 0;
  const unready = pods.filter(({ isUnready, node }) => isUnready && lost.includes(node));
  return podNodes(workload, unready).length;
}

function unreadyNodesOf(workload: WorkloadJson, pods: readonly SystemPod[]): Pick<WorkloadFact, 'unreadyNodes'> {
  const unready = pods.filter(({ isUnready }) => isUnready);
  const unreadyNodes = podNodes(workload, unready);
  return unreadyNodes.length === 0 ? {} : { unreadyNodes };
}

function imagesOf({ spec }: WorkloadJson): Pick<WorkloadFact, 'images'> {
  const images = (spec.template?.spec?.containers ?? []).flatMap(({ image }) => image ?? []);
  return images.length === 0 ? {} : { images };
}

function proxyVariablesOf({ spec }: WorkloadJson): Pick<WorkloadFact, 'proxyVariables'> {
  const names = (spec.template?.spec?.containers ?? []).flatMap(({ env = [] }) =>
    env.map(({ name }) => name).filter(isProxyVariable),
  );
  return names.length === 0 ? {} : { proxyVariables: names };
}

/** Pods of a Deployment belong to a ReplicaSet. Its name is that of the Deployment and one more word. */
function podNodes({ kind, metadata }: WorkloadJson, pods: readonly SystemPod[]): readonly string[] {
  if (metadata.namespace !== NAMESPACE) return [];
  const workloadOf = (owner: string): string => owner.replace(/^ReplicaSet\/(.*)-[^-]*$/, 'Deployment/$1');
  return pods
    .filter(({ owner, node, isEnding }) => workloadOf(owner) === `${kind}/${metadata.name}` && node !== '' && !isEnding)
    .map(({ node }) => node)
    .sort();
}
