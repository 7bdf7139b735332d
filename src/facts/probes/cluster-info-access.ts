import type { ApiRead } from '../api/api-reads.ts';
import type { ClusterFacts } from '../cluster-facts.ts';
import { listedObjects } from '../observe/listed-objects.ts';

/** kubeadm's Role and RoleBinding in kube-public, through which everybody may read the ConfigMap cluster-info. */
export const ANONYMOUS_BINDING = 'kubeadm:bootstrap-signer-clusterinfo';

export const anonymousSection: ApiRead = {
  name: 'anonymous',
  form: 'list',
  paths: [`/apis/rbac.authorization.k8s.io/v1/namespaces/kube-public/rolebindings/${ANONYMOUS_BINDING}`],
};

export function parseAnonymous(sections: ReadonlyMap<string, string>): Pick<ClusterFacts, 'isClusterInfoPrivate'> {
  const isAnswered = sections.get('anonymous.exit')?.trim() === '0';
  return isAnswered && listedObjects(sections.get('anonymous') ?? '').length === 0
    ? { isClusterInfoPrivate: true }
    : {};
}
