import { hostNamesIn } from './tokens.ts';

/** Values that kubeadm and kubewright write into the shared documents of every cluster. */
const VALUES = [
  'default systemd iptables nftables ipvs kubernetes registry.k8s.io cluster.local kubernetes.default.svc.cluster.local enabled disabled true false baseline privileged',
  '/etc/kubernetes/pki/ca.crt /etc/kubernetes/manifests /etc/kubewright/api-server /var/lib/etcd ' +
    '/var/lib/kubelet /var/lib/kube-proxy/kubeconfig.conf /var/log/kubernetes/audit/audit.log',
  '/etc/resolv.conf /run/systemd/resolve/resolv.conf unix:///var/run/containerd/containerd.sock ' +
    '/var/run/secrets/kubernetes.io/serviceaccount/token',
  '/etc/kubewright/api-server/audit-policy.yaml /etc/kubewright/api-server/encryption.json ' +
    '/etc/kubewright/api-server/admission.yaml ' +
    'kubeadm.k8s.io kubelet.config.k8s.io kubeproxy.config.k8s.io /usr/share/ca-certificates ' +
    '/usr/libexec/kubernetes/kubelet-plugins/volume/exec /etc/ssl/certs',
];

/** Names that kubeadm uses in certificates: DNS names, subjects, files. */
const CERTIFICATES = [
  'localhost kubernetes kubernetes.default kubernetes.default.svc kubernetes.default.svc.cluster.local kubernetes-ca kubernetes-admin kubernetes-super-admin',
  'apiserver apiserver-kubelet-client apiserver-etcd-client kube-apiserver ' +
    'kube-apiserver-kubelet-client kube-apiserver-etcd-client kube-etcd-healthcheck-client etcd etcd-ca',
  'front-proxy-ca front-proxy-client healthcheck-client server peer ca system:node:x system:nodes system:masters system:kube-controller-manager system:kube-scheduler kubelet pki',
];

/** Numbers, durations, sizes and versions. */
const QUANTITY = /^((\d+[a-z]{0,2})+|v\d[\w.]*)$/;

const partsOf = (texts: readonly string[]): ReadonlySet<string> =>
  new Set(texts.flatMap((text) => [...hostNamesIn(text)].flatMap((word) => [word, ...word.split(/[.-]/)])));

const ofValues = partsOf(VALUES);
const ofCertificates = partsOf(CERTIFICATES);

/**
 * Whether shared documents contain this word in every cluster.
 * If a node has the same name, the word there does not mean the node.
 */
export function isOrdinaryValue(word: string): boolean {
  return ofValues.has(word) || QUANTITY.test(word);
}

/** The same for certificates. */
export function isOrdinaryInCertificates(word: string): boolean {
  return ofCertificates.has(word);
}
