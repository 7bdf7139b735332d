import { PKI_DIR } from '../../facts/kubernetes-paths.ts';

/** With external etcd, kubeadm's API server uses this pair already. */
export const ETCD_CLIENT_PAIR = 'apiserver-etcd-client';
export const ETCD_PAIRS = ['etcd/ca', 'etcd/server', 'etcd/peer', ETCD_CLIENT_PAIR, 'etcd/healthcheck-client'];
export const ETCD_CERTIFICATE_FILES: readonly string[] = ETCD_PAIRS.flatMap((name) => [
  `${PKI_DIR}/${name}.key`,
  `${PKI_DIR}/${name}.crt`,
]);
