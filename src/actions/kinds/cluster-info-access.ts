import { clusterKey } from '../../facts/keys.ts';
import { ANONYMOUS_BINDING } from '../../facts/probes/cluster-info-access.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { deleting } from '../deleting.ts';
import { refOf } from '../../model/api-object.ts';
import { named, literal } from '../writes/write-parts.ts';
import { deletion, creation } from '../writes/script-writes.ts';
import { RBAC } from '../writes/other-senders.ts';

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

const PUBLIC_BINDING = {
  apiVersion: `${RBAC}/v1`,
  kind: 'RoleBinding',
  metadata: { namespace: 'kube-public', name: ANONYMOUS_BINDING },
  roleRef: { apiGroup: RBAC, kind: 'Role', name: ANONYMOUS_BINDING },
  subjects: [{ apiGroup: RBAC, kind: 'User', name: 'system:anonymous' }],
};

/** `kubeadm init` and `kubeadm upgrade apply` create the binding, in a phase that also writes needed roles. */
export const HIDE_CLUSTER_INFO = deletion(named(refOf(PUBLIC_BINDING)), '--ignore-not-found');
const PUBLISH = creation(literal(PUBLIC_BINDING), '--validate=false');
/** Reviewed plans have this spelling. */
const SHOWN = `${kubectl('-n', 'kube-public', 'create', 'rolebinding', ANONYMOUS_BINDING)} --role=${ANONYMOUS_BINDING} \
--user=system:anonymous`;

export const clusterInfoAccessKind: Kind<ClusterInfoAccessAction> = {
  words: ({ isPrivate }) => `let ${isPrivate ? 'nobody' : 'everybody'} read cluster-info without a login`,
  effects: { writes: ({ isPrivate }) => [HIDE_CLUSTER_INFO, ...(isPrivate ? [] : [PUBLISH])] },
  details: ({ isPrivate }) => ({ command: isPrivate ? HIDE_CLUSTER_INFO.command : SHOWN }),
  progress: ({ isPrivate }, reading) => doneIf(reading.read(privateInfoKey), (value) => value === isPrivate),
  script: ({ isPrivate }) => ({
    shell: `${deleting(HIDE_CLUSTER_INFO.command)}${isPrivate ? '' : `\n${PUBLISH.command}`}`,
  }),
  predict: ({ isPrivate }, view) => withCluster(view, () => ({ isClusterInfoPrivate: isPrivate })),
};
