import { ETCD_SNAPSHOTS_UNIT } from '../../facts/etcd-snapshots.ts';
import { KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import { RENEWAL_TIMER } from '../../facts/renewal-timer.ts';
import { KUBELET_SERVING_CERTIFICATE, NODE_LIST } from '../../facts/kubelet-addresses.ts';
import type { Cluster } from '../../model/cluster.ts';
import { PLAIN_TEXT } from '../../model/encryption-config.ts';
import { NO_FEATURES } from '../../model/features.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { clusterConfiguration, kubeletConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import { KUBELET_PATCH } from '../../planners/documents/patches.ts';
import { withoutReservation } from '../../planners/testing/without-reservation.ts';
import { sharedText } from '../../planners/documents/shared-text.ts';
import { KUBELET_APPROVER_UNIT } from '../../planners/files/kubelet-approver.ts';
import { API_SERVER_DIR, APPLIED_COPY } from '../../shell/remote-paths.ts';
import { parseYamlOnce, type ClusterDocument, type KubeadmDocuments } from '../kubeadm-documents.ts';
import { startKubelet, writeEtcdManifest, writeManifests } from '../kubeadm-files.ts';
import type { SimWorld } from '../sim-world.ts';

/** Changes a deployed cluster to the first defaults, which kubewright 0.1.0 used. */
export function makeOlder(world: SimWorld, { wide, nodes }: Cluster): void {
  const { cluster } = world;
  if (cluster === undefined) throw new Error('there is no cluster');
  const configuration = sharedText(clusterConfiguration(wide, NO_FEATURES));
  const kubelet = sharedText(kubeletConfiguration(wide, NO_FEATURES));
  for (const { name, role, address } of nodes) {
    const machine = world.machine(name);
    const advertiseAddress = address.openFor(name);
    const own: KubeadmDocuments['own'] = {
      name,
      advertiseAddress,
      kubeletArgs: [{ name: 'node-ip', value: advertiseAddress }],
      token: '',
      pins: [],
      endpoint: '',
    };
    const document = parseYamlOnce<ClusterDocument>(configuration);
    if (role === 'control-plane') writeManifests(machine, own, document);
    if (name === cluster.members[0]?.name) writeEtcdManifest(machine, own, { document, others: [] });
    machine.remove(...machine.paths(API_SERVER_DIR), APPLIED_COPY, KUBELET_SERVING_CERTIFICATE);
    const { encryption: _loaded, ...memory } = machine.memory;
    machine.memory = memory;
    machine.stop(KUBELET_APPROVER_UNIT);
    machine.enable(KUBELET_APPROVER_UNIT, false);
    machine.write(KUBELET_PATCH, withoutReservation(machine.text(KUBELET_PATCH)), { mode: '600' });
    startKubelet(machine, own, kubelet);
  }
  const { [NODE_LIST]: _addresses, ...configMaps } = cluster.configMaps;
  cluster.secrets = { 'default/old': `${PLAIN_TEXT} ` };
  cluster.configMaps = {
    ...configMaps,
    ...foreignObjects({
      'kube-system/kubeadm-config': { ClusterConfiguration: configuration },
      'kube-system/kubelet-config': { kubelet },
      'kube-system/kubewright': {
        'applied.json': JSON.stringify({ networkPlugin: wide.network.plugin, kubelet: {} }),
        digest: '0',
      },
    }),
  };
}

/** Takes away the protections that `apply` gives every cluster, as if only an earlier kubewright had run. */
export function makeUnprotected({ machines, cluster }: SimWorld): void {
  for (const machine of machines.values()) {
    for (const unit of [RENEWAL_TIMER, ETCD_SNAPSHOTS_UNIT]) {
      if (!machine.isRunning(unit)) continue;
      machine.stop(unit);
      machine.enable(unit, false);
    }
    machine.remove(...machine.paths('/').filter((path) => /snapshot|renew-cert|certificate-renewal/.test(path)));
    machine.write(KUBELET_CONFIG, machine.text(KUBELET_CONFIG), { mode: '644' });
    if (machine.name !== cluster?.members[0]?.name) continue;
    const manifest = manifestPath('etcd');
    machine.write(manifest, machine.text(manifest).replace(/[\s,-]*"?--initial-cluster-state=\w+"?/, ''), {
      mode: '600',
    });
  }
}
