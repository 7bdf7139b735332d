import { clusterKey } from '../../facts/keys.ts';
import { ANONYMOUS_BINDING } from '../../facts/probes/cluster-info-access.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { deleting } from '../deleting.ts';
import { applyOf, deletionOf } from '../../facts/writes/api-write.ts';
import { refOf } from '../../model/api-object.ts';

/** Whether the ConfigMap cluster-info can be read without a login. */
export interface ClusterInfoAccessAction {
  readonly kind: 'cluster-info-access';
  readonly isPrivate: boolean;
}

export const privateInfoKey = clusterKey(
  'cluster-info needs a login',
  ({ isClusterInfoPrivate }) => isClusterInfoPrivate === true,
  String,
);

/** `kubeadm init` and `kubeadm upgrade apply` create the binding, in a phase that also writes needed roles. */
export const HIDE_CLUSTER_INFO = kubectl(
  '-n',
  'kube-public',
  'delete',
  'rolebinding',
  ANONYMOUS_BINDING,
  '--ignore-not-found',
);
const PUBLISH = kubectl(
  '-n',
  'kube-public',
  'create',
  'rolebinding',
  ANONYMOUS_BINDING,
  `--role=${ANONYMOUS_BINDING}`,
  '--user=system:anonymous',
);

const RBAC = 'rbac.authorization.k8s.io';
const PUBLIC_BINDING = {
  apiVersion: `${RBAC}/v1`,
  kind: 'RoleBinding',
  metadata: { namespace: 'kube-public', name: ANONYMOUS_BINDING },
  roleRef: { apiGroup: RBAC, kind: 'Role', name: ANONYMOUS_BINDING },
  subjects: [{ apiGroup: RBAC, kind: 'User', name: 'system:anonymous' }],
};

export const HIDING_WRITE = deletionOf(refOf(PUBLIC_BINDING));

export const clusterInfoAccessKind: Kind<ClusterInfoAccessAction> = {
  words: ({ isPrivate }) => `let ${isPrivate ? 'nobody' : 'everybody'} read cluster-info without a login`,
  effects: { writes: ({ isPrivate }) => [HIDING_WRITE, ...(isPrivate ? [] : [applyOf(PUBLIC_BINDING)])] },
  details: ({ isPrivate }) => ({ command: isPrivate ? HIDE_CLUSTER_INFO : PUBLISH }),
  progress: ({ isPrivate }, reading) => doneIf(reading.read(privateInfoKey), (value) => value === isPrivate),
  script: ({ isPrivate }) => ({ shell: [deleting(HIDE_CLUSTER_INFO), ...(isPrivate ? [] : [PUBLISH])].join('\n') }),
  predict: ({ isPrivate }, view) => withCluster(view, () => ({ isClusterInfoPrivate: isPrivate })),
};
