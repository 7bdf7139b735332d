import { OWN_CONFIG_MAP } from '../../../../facts/adoption/adoption-state.ts';
import type { AuditView } from '../audit-view.ts';
import { seenMachines } from './machine.ts';
import { KUBEADM, KUBELET } from '../../../../facts/shared-names.ts';

/** The deployer that made a cluster, as far as it is known. */
export interface Maker {
  readonly name: string;
  readonly isProven: boolean;
  /** The evidence for it. */
  readonly why: string;
}

/** Deployers by the files that they leave on machines. Files that only one deployer has come first. */
const BY_MARKS: readonly (readonly [mark: string, name: string, isProven: boolean])[] = [
  ['/etc/kubernetes/kubeone', 'KubeOne', false],
  ['/etc/kubeone', 'KubeOne', false],
  ['/etc/kubekey', 'KubeKey', false],
  ['/etc/rancher/rke2', 'RKE2', false],
  ['/etc/rancher/k3s', 'K3s', false],
  ['/etc/kubernetes/kubescheduler-config.yaml', 'Kubespray', true],
  ['/etc/kubernetes/kubeadm-config.yaml', 'Kubespray', true],
  // `audit --fix` creates it in the clusters of others too.
  ['/etc/kubewright', 'kubewright', true],
];
/** Deployers by labels and annotations of nodes. */
const BY_LABELS: readonly (readonly [prefix: string, name: string])[] = [
  ['v1.kubeone.io/', 'KubeOne'],
  ['machine.cluster.x-k8s.io/', 'Cluster API'],
  ['cluster.x-k8s.io/', 'Cluster API'],
];

/** Whether kubeadm made the cluster. Any of these ConfigMaps shows that, because somebody may have deleted another. */
export function isOfKubeadm({ cluster }: AuditView): boolean {
  return [KUBEADM.configMap, KUBELET.configMap, OWN_CONFIG_MAP].some((name) => cluster?.configMaps[name] !== undefined);
}

export function makerOf(view: AuditView): Maker {
  if (view.cluster?.configMaps[OWN_CONFIG_MAP] !== undefined)
    return { name: 'kubewright', isProven: true, why: `there is a ConfigMap ${OWN_CONFIG_MAP}` };
  const marks = new Set(seenMachines(view).flatMap(({ facts }) => facts.marks));
  const byMark = BY_MARKS.find(([mark]) => marks.has(mark));
  const keys = Object.values(view.cluster?.nodes ?? {}).flatMap(({ labels, annotations }) =>
    Object.keys({ ...labels, ...annotations }),
  );
  const byLabel = BY_LABELS.find(([prefix]) => keys.some((key) => key.startsWith(prefix)));
  if (byLabel !== undefined) return { name: byLabel[1], isProven: false, why: `nodes are labelled ${byLabel[0]}` };
  if (byMark !== undefined) return { name: byMark[1], isProven: byMark[2], why: `machines have ${byMark[0]}` };
  const isKubeadm = view.cluster === undefined || isOfKubeadm(view);
  return isKubeadm
    ? { name: 'kubeadm', isProven: true, why: '' }
    : { name: 'a deployment tool without kubeadm', isProven: false, why: `there is no ConfigMap ${KUBEADM.configMap}` };
}
