import { AppError } from '../../errors/app-error.ts';
import {
  compareAuthorities,
  controlPlaneIds,
  hasControlPlaneFiles,
  type ListedNode,
} from '../../facts/decisions/control-plane-authorities.ts';
import { hasOwnKubelet, KUBELET_PROGRAM } from '../../facts/own-kubelet.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import { APPLIED_SETTINGS } from '../../planners/documents/applied-settings.ts';
import { refuseDuringAdoption } from './refuse-during-adoption.ts';

export const creatorProbes: readonly ProbeRequest[] = [{ probe: 'file', path: KUBELET_PROGRAM, text: false }];

/**
 * Throws `refused` if the machines run a cluster that other software created. Every release of kubewright leaves two
 * marks, and one is enough. The kubelet is installed before `kubeadm init`, so a half-made cluster has it. The
 * ConfigMap comes later. The endpoint, the API proxy and the ledger prove nothing,
 * because `audit --fix` leaves them too.
 */
export function refuseForeignCluster(nodes: readonly ListedNode[], snapshot: Snapshot): void {
  const { cluster } = snapshot;
  refuseDuringAdoption(snapshot, ['begun', 'undoing']);
  if (cluster.state !== 'known' || isMadeByKubewright(nodes, snapshot)) return;
  throw new AppError('refused', `${cluster.value.via} belongs to a cluster that kubewright did not create`, {
    changed: 'nothing',
    details: [
      `the cluster has no ConfigMap ${APPLIED_SETTINGS}`,
      `kubewright did not install ${KUBELET_PROGRAM} on any control plane that answered`,
    ],
    hint: 'check the addresses in the cluster file. To take this cluster over, run kubewright adopt --check. kubewright audit works on it as it is',
  });
}

export function isMadeByKubewright(nodes: readonly ListedNode[], snapshot: Snapshot): boolean {
  const { cluster, hosts } = snapshot;
  if (cluster.state === 'known' && APPLIED_SETTINGS in cluster.value.configMaps) return true;
  const { trusted } = compareAuthorities(hosts, controlPlaneIds(nodes));
  return knownHosts(snapshot).some(
    ([hostId, host]) => trusted.includes(hostId) && hasControlPlaneFiles(host) && hasOwnKubelet(host),
  );
}
