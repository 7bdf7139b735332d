import type { FindingJson } from '../../contract/report.ts';
import { isBefore } from '../../model/kubernetes-version.ts';
import { movesEtcd } from '../plan/etcd-move.ts';
import { controlPlanesOf, getsEtcdPod, type FoundCluster } from '../plan/found-cluster.ts';
import { plainVersion } from '../../util/plain-version.ts';

/** The warning for conversions that have run only in the simulation. The cluster must still have its old layout. */
export function untried(found: FoundCluster): readonly FindingJson[] {
  const version = plainVersion(found.facts.version);
  const controlPlanes = controlPlanesOf(found);
  const evidence = [
    ...(movesEtcd(found) ? ['etcd moves to other machines'] : []),
    ...(controlPlanes.length === 1 || controlPlanes.every(getsEtcdPod)
      ? []
      : ['several members of etcd run in static pods, as with kubeadm']),
    ...(isBefore(version, '1.33') ? [`the cluster has Kubernetes ${version}`] : []),
  ];
  if (evidence.length === 0) return [];
  return [
    {
      code: 'adopt-untried',
      severity: 'warning',
      title: 'the conversion of such a cluster has run only in a simulation',
      evidence,
      why: 'a fault in it can stop the control plane of this cluster',
      fix: 'try it on a copy of the cluster, and take a backup with your old tool. Then add --allow adopt-untried',
    },
  ];
}
