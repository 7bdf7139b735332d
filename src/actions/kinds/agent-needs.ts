import { KUBERNETES_DIR } from '../../facts/kubernetes-paths.ts';
import type { MeansKind } from '../kind.ts';

/** NetworkManager reads its files again. Its connections stay. */
export interface NetworkManagerReloadedAction {
  readonly kind: 'network-manager-reloaded';
}

/** `systemctl reload` would also replace an /etc/resolv.conf that somebody else has written. */
const RELOAD = 'nmcli general reload conf';

export const networkManagerReloadedKind: MeansKind<NetworkManagerReloadedAction> = {
  words: () => 'reload NetworkManager',
  effects: 'none',
  details: () => ({ command: RELOAD }),
  script: () => ({ shell: RELOAD }),
};

/** Kubespray's name for the folder with the cluster's CA. Calico with `typha_secure` mounts it. */
export const KUBESPRAYS_PKI = `${KUBERNETES_DIR}/ssl`;

/** A link from that name to kubeadm's folder. A copy would be wrong after a rotation of the CA. */
export interface PkiLinkedAction {
  readonly kind: 'pki-linked';
}

const LINK = `ln -sfnT pki ${KUBESPRAYS_PKI}`;

export const pkiLinkedKind: MeansKind<PkiLinkedAction> = {
  words: () => `link ${KUBESPRAYS_PKI}, which the network plugin mounts`,
  effects: 'none',
  details: () => ({ command: LINK }),
  script: () => ({ shell: `kw_ground; kw_mkdir ${KUBERNETES_DIR}\n[ -d ${KUBESPRAYS_PKI} ] || ${LINK}` }),
};
