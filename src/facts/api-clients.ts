import type { DaemonSet, Deployment, StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import type { RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import type { ApiLists, Listed, Named } from './api/api-lists.ts';

/** Pods that may use the API: their service accounts have permissions. All others have nothing to ask. */
export interface ApiClients {
  /** Workloads whose pods can be restarted one after another, as `namespace/Kind/name`. */
  readonly workloads: readonly string[];
  /**
   * Pods without such a workload or below its partition, and workloads that do not replace their pods themselves.
   * Only their owners can restart them.
   */
  readonly others: readonly string[];
  /** The pods of the StatefulSets among the workloads. */
  readonly members: readonly Member[];
}

interface Member {
  readonly workload: string;
  readonly pod: string;
  /** Undefined if the scheduler has found none. */
  readonly node: string | undefined;
}

/** The value of `--allow` with which a rotation does not wait for the new pods of `namespace/Kind/name`. */
export const oldPodsWaiver = (workload: string): string => `old-pods=${workload.replace(/\/.*\//, '.')}`;

/** A workload or a pod that gets the token of its service account. */
interface TokenHolder {
  /** `namespace/Kind/name`. */
  readonly name: string;
  readonly namespace: string;
  readonly account: string;
  readonly canRestart: boolean;
}

/** Controllers of pods that are among the workloads, and the kubelet with its static pods. */
const CONTROLLERS = ['ReplicaSet', 'DaemonSet', 'StatefulSet', 'Node'];
const NAME = /^[a-z0-9.-]+\/[A-Za-z]+\/[a-z0-9.-]+$/;
const ALL_ACCOUNTS = ['system:serviceaccounts', 'system:authenticated'];
const UNFINISHED = 'status.phase!=Succeeded,status.phase!=Failed';
const RBAC = '/apis/rbac.authorization.k8s.io/v1';

function holderOf(
  kind: string,
  { metadata }: Named,
  spec: PodSpec | undefined,
  canRestart: boolean,
): readonly TokenHolder[] {
  const { namespace = '' } = metadata;
  const name = `${namespace}/${kind}/${metadata.name}`;
  if (!NAME.test(name) || spec?.automountServiceAccountToken === false) return [];
  return [{ name, namespace, account: spec?.serviceAccountName || 'default', canRestart }];
}

const ofSet = (kind: string) => (set: Named<DaemonSet | StatefulSet>) =>
  holderOf(kind, set, set.spec?.template.spec, set.spec?.updateStrategy?.type !== 'OnDelete');

/** A StatefulSet does not replace the pods below its partition. */
function ofStatefulSet(set: Named<StatefulSet>): readonly TokenHolder[] {
  const { replicas = 1, ordinals, updateStrategy, template } = set.spec ?? {};
  const length = Math.min(updateStrategy?.rollingUpdate?.partition ?? 0, replicas);
  const kept = Array.from({ length }, (_, index) => `${set.metadata.name}-${(ordinals?.start ?? 0) + index}`);
  return [
    ...ofSet('StatefulSet')(set),
    ...kept.flatMap((name) => holderOf('Pod', { metadata: { ...set.metadata, name } }, template?.spec, false)),
  ];
}

function ofPod(pod: Named<Pod>): readonly (TokenHolder | Member)[] {
  const { namespace = '', name, ownerReferences } = pod.metadata;
  const owner = ownerReferences?.find(({ controller }) => controller === true);
  if (owner?.kind === 'StatefulSet') {
    const node = isUnschedulable(pod) ? undefined : (pod.spec?.nodeName ?? '');
    return [{ workload: `${namespace}/StatefulSet/${owner.name}`, pod: name, node }];
  }
  const hasNothingToLose = CONTROLLERS.includes(owner?.kind ?? '') || pod.status?.phase === 'Pending';
  return hasNothingToLose ? [] : holderOf('Pod', pod, pod.spec, false);
}

const isUnschedulable = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, reason }) => type === 'PodScheduled' && reason === 'Unschedulable') === true;

/** `NAMESPACE/ACCOUNT`, `NAMESPACE/*` or `*`. */
function accountsOf({ metadata, subjects = [] }: Named<RoleBinding>): readonly string[] {
  // Kubernetes gives all service accounts a few permissions to look around.
  const isDefault = metadata.labels?.['kubernetes.io/bootstrapping'] === 'rbac-defaults';
  return subjects.flatMap(({ kind, namespace = metadata.namespace ?? '', name }) => {
    if (kind === 'ServiceAccount') return [`${namespace}/${name}`];
    if (kind !== 'Group' || isDefault) return [];
    if (ALL_ACCOUNTS.includes(name)) return ['*'];
    return name.startsWith('system:serviceaccounts:') ? [`${name.slice('system:serviceaccounts:'.length)}/*`] : [];
  });
}

export const API_CLIENT_LISTS = {
  bindings: { path: `${RBAC}/rolebindings`, keep: accountsOf },
  clusterBindings: { path: `${RBAC}/clusterrolebindings`, keep: accountsOf },
  deployments: {
    path: '/apis/apps/v1/deployments',
    keep: (each: Named<Deployment>) => holderOf('Deployment', each, each.spec?.template.spec, true),
  },
  daemonSets: { path: '/apis/apps/v1/daemonsets', keep: ofSet('DaemonSet') },
  statefulSets: { path: '/apis/apps/v1/statefulsets', keep: ofStatefulSet },
  // Most pods belong to Deployments, which give them this label.
  pods: { path: '/api/v1/pods', fields: UNFINISHED, labels: '!pod-template-hash', keep: ofPod },
} satisfies ApiLists;

export function apiClientsOf({ bindings, clusterBindings, ...holders }: Listed<typeof API_CLIENT_LISTS>): ApiClients {
  const allowed = new Set([...bindings, ...clusterBindings]);
  const found = Object.values(holders).flat();
  const clients = found
    .filter((each) => 'account' in each)
    .filter(({ namespace, account }) =>
      [`${namespace}/${account}`, `${namespace}/*`, '*'].some((each) => allowed.has(each)),
    );
  const names = (some: readonly TokenHolder[]): readonly string[] => some.map(({ name }) => name).sort();
  const workloads = names(clients.filter(({ canRestart }) => canRestart));
  return {
    workloads,
    members: found.filter((each) => 'workload' in each).filter(({ workload }) => workloads.includes(workload)),
    others: names(clients.filter(({ canRestart }) => !canRestart)),
  };
}
