import { isProxyVariable } from '../machine/proxy-variables.ts';
import type { WorkloadFact } from '../cluster-facts.ts';
import { agentOf } from './agent-of.ts';
import type { WorkloadJson } from './workload-json.ts';
import type { ApiQuestion } from '../api/api-questions.ts';

/** The fields of a pod that show its workload and its node. */
const POD_FIELDS = [
  '.metadata.namespace',
  '.metadata.ownerReferences.0.kind',
  '.metadata.ownerReferences.0.name',
  '.spec.nodeName',
  '.metadata.deletionTimestamp',
];

/** Lists the pods of kube-system, one a line. `further` are more fields of each pod. */
export function podSection(further: readonly string[] = []): ApiQuestion {
  return { name: 'pods', paths: ['/api/v1/namespaces/kube-system/pods'], form: [...POD_FIELDS, ...further] };
}

const outdatedOf = (outdated: number): Pick<WorkloadFact, 'outdated'> => (outdated > 0 ? { outdated } : {});

/** `pods` are the lines that `podSection` printed. */
export function workloadFact(workload: WorkloadJson, pods: readonly string[]): WorkloadFact {
  const { status, spec, metadata } = workload;
  const isDaemonSet = workload.kind === 'DaemonSet';
  const desired = (isDaemonSet ? status.desiredNumberScheduled : spec.replicas) ?? 0;
  const ready = (isDaemonSet ? status.numberReady : status.readyReplicas) ?? 0;
  const updated = (isDaemonSet ? status.updatedNumberScheduled : status.updatedReplicas) ?? 0;
  const isSettled = isDaemonSet || (status.replicas ?? 0) === desired;
  const isRolledOut =
    status.observedGeneration === metadata.generation && updated === desired && ready === desired && isSettled;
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
    ...(agent !== undefined && { agent }),
  };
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
function podNodes(workload: WorkloadJson, pods: readonly string[]): readonly string[] {
  return pods
    .flatMap((line) => {
      const [namespace, kind, owner = '', node = '', deleted] = line.split('|');
      const isOfDeployment =
        workload.kind === 'Deployment' &&
        kind === 'ReplicaSet' &&
        owner.slice(0, owner.lastIndexOf('-')) === workload.metadata.name;
      const isOwn = isOfDeployment || (kind === workload.kind && owner === workload.metadata.name);
      return namespace === workload.metadata.namespace && isOwn && node !== '' && deleted === '' ? [node] : [];
    })
    .sort();
}
