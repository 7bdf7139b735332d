import { KUBELET_ADDRESSES, OWN_PREFIX } from '../../facts/kubelet-addresses.ts';
import { coreRef, MANY } from '../../facts/writes/api-write.ts';
import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { programText, shellFile } from '../../shell/shell-file.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { deletion, triedIf } from '../writes/script-writes.ts';

/** Annotation of a workload and its pods with the digest for which they were last restarted. */
export const RESTARTED_ANNOTATION = 'kubewright.dev/restarted-for';

/** An action that follows rollouts. */
export interface FollowsRollouts {
  /** Nodes that are down, and that stop no rollout even if they have run its new pod. */
  readonly excused?: readonly string[];
  /** The wait passes no node that is down. */
  readonly needsEveryNode?: true;
}

const anyOf = (...fields: readonly string[]): string => `{{or ${fields.join(' ')} 0}}`;

/** In the order of `read_workload`. */
const WORKLOAD_FIELDS = `go-template=${[
  anyOf('.metadata.generation'),
  anyOf('.status.observedGeneration'),
  anyOf('.spec.replicas', '.status.desiredNumberScheduled'),
  anyOf('.status.updatedReplicas', '.status.updatedNumberScheduled'),
  anyOf('.status.availableReplicas', '.status.numberAvailable'),
  anyOf('.status.replicas', '.status.currentNumberScheduled'),
  anyOf('.spec.updateStrategy.type'),
  anyOf('.spec.updateStrategy.rollingUpdate.maxUnavailable'),
  anyOf('.spec.minReadySeconds'),
  anyOf('.spec.updateStrategy.rollingUpdate.partition'),
  anyOf('.spec.ordinals.start'),
  '{{range $key, $value := .spec.selector.matchLabels}}{{$key}}={{$value}},{{end}}',
].join('|')}`;

const ofController = (field: string): string => `.metadata.ownerReferences[?(@.controller==true)].${field}`;
const ofReady = (field: string): string => `.status.conditions[?(@.type=="Ready")].${field}`;

/** In the order of `read_pod`. */
const POD_FIELDS = fieldLines(
  '.metadata.name',
  '.metadata.uid',
  `${ofController('kind')}}/{${ofController('name')}`,
  '.metadata.labels.controller-revision-hash',
  '.metadata.labels.pod-template-hash',
  '.spec.nodeName',
  '.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0].values[0]',
  '.metadata.deletionTimestamp',
  '.status.phase',
  ofReady('status'),
  ofReady('lastTransitionTime'),
  '.status.startTime',
  `.metadata.annotations.${RESTARTED_ANNOTATION.replace('.', '\\.')}`,
);

const REVISION_FIELDS = fieldLines(ofController('name'), '.revision', '.metadata.labels.controller-revision-hash');

const IN_NAMESPACE = [timeFlag('--request-timeout', 30), { shell: '--namespace="$space"' }];

/** What `rollout.sh` writes while a node is down. The sample may be the pod of another DaemonSet. */
export const OLD_PODS_DELETED = triedIf(
  ({ nodes }) => Object.values(nodes).some(({ isReady }) => !isReady),
  deletion(
    {
      scope: IN_NAMESPACE,
      words: ['pod'],
      tried: [{ object: coreRef('Pod', MANY), among: { labels: 'pod-template-generation' }, isRough: true }],
    },
    '--ignore-not-found',
    '--wait=false',
  ),
);

const LIST_ENTRIES = kubectl(
  timeFlag('--request-timeout', 30),
  `--namespace=${KUBELET_ADDRESSES.namespace}`,
  'get',
  `configmap/${KUBELET_ADDRESSES.name}`,
  '--ignore-not-found',
  '-o',
  'go-template={{range $key, $value := .data}}{{$key}}{{"\\n"}}{{end}}',
);

/** The functions of `rollout.sh`. `restartedFor`: the digest of a restart after which no old pod may be left. */
export function rolloutShell({ excused = [], needsEveryNode }: FollowsRollouts, restartedFor = ''): string {
  const texts = {
    WORKLOAD_FIELDS,
    POD_FIELDS,
    REVISION_FIELDS,
    ROLLOUT_JUDGE: programText('actions/kinds/rollout.awk'),
  };
  return shellFile('actions/kinds/rollout.sh', {
    values: {
      EXCUSED_NODES: excused.join(' '),
      RESTARTED_FOR: restartedFor,
      NEEDS_EVERY_NODE: needsEveryNode ? 'yes' : '',
      OWN_PREFIX,
      ...texts,
    },
    shell: {
      ROLLOUT_KUBECTL: kubectl(...IN_NAMESPACE),
      LIST_ENTRIES,
      DELETE_PODS: OLD_PODS_DELETED.command,
    },
  });
}

export const awaitRollout = (workload: string, seconds: number): string =>
  command('await_rollout', String(seconds), workload);
