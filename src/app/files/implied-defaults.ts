import { DEFAULTS_OF, flagDefaults, kubeletDefaults } from '../../catalogue/program-defaults.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { eachComponent } from '../../model/control-plane-components.ts';
import { DATA_DIRS } from '../../model/node-system.ts';
import { KUBEADM_DNS } from '../../planners/built-ins/plan-dns-settings.ts';
import { valueAt, type DocumentPath } from '../../spec/document-path.ts';
import type { Layer } from '../../spec/explain/key-values.ts';

/** What applies if neither the file nor a document of kubewright or kubeadm has the key. */
export function impliedDefaults(path: DocumentPath, wide?: ClusterWide): readonly Layer[] {
  const address = wide?.network.dnsAddress;
  const bySource = {
    kubewright: {
      kubeProxy: { mode: 'iptables' },
      kubelet: { dataDir: DATA_DIRS.kubelet },
      containerd: { dataDir: DATA_DIRS.containerd, defaultRuntime: 'runc' },
      ssh: { userFromConfig: false },
    },
    'kubewright, in new clusters with flannel': { network: { policy: 'enabled' } },
    kubeadm: { dns: { ...KUBEADM_DNS, address, clusterDNS: address && [address] } },
    [`Kubernetes ${DEFAULTS_OF}`]: {
      controlPlane: eachComponent((component) => ({ extraArgs: flagDefaults[component] })),
      kubelet: { config: kubeletDefaults },
    },
  };
  return Object.entries(bySource).map(([where, spec]) => ({
    tree: valueAt({ spec }, path),
    sourceOf: () => ({ from: 'default', where }),
  }));
}
