import type { ClusterWide } from '../../model/cluster.ts';
import { NAME_KEYS, onlyIn, type ChangedKey } from './changed-keys.ts';

const EFFECTS: readonly (readonly [RegExp, string])[] = [
  [/^containerd\.runcVersion/, 'replaces runc, and containers keep running'],
  [/^containerd\./, 'restarts containerd, and containers keep running'],
  [/^os\.sysctls\./, 'changes the kernel at once'],
  [/^os\.files/, 'restarts only the units that this plan names'],
  [/^os\.trustedCAs/, 'updates the trust store and restarts containerd, and containers keep running'],
  [/^os\.hosts/, 'changes /etc/hosts at once'],
  [/^os\.modules/, 'loads new modules at once, and removed ones stay until a reboot'],
  [/^spec\.proxy\./, 'restarts containerd and the kubelet'],
  [/^os\.packages/, 'installs the missing packages'],
  [/^spec\.backup\.upload/, 'counts from the next upload on'],
  [/^spec\.backup/, 'changes the schedule of snapshots'],
  [/^spec\.dns\.(clusterDNS|cache)/, 'restarts the kubelet, and counts for new pods'],
  [/^spec\.dns\.replicas/, 'starts or ends pods of CoreDNS'],
  [/^spec\.dns\.(resources|nodeSelector|tolerations)/, 'replaces the pods of CoreDNS'],
  [/^spec\.dns\.(upstreams|stubDomains|extra)/, 'changes the Corefile of CoreDNS'],
  [/^spec\.network\.mtu/, 'counts after a reboot of each node'],
  [/^spec\.network\.policy/, 'decides whether NetworkPolicies are enforced'],
  [/^spec\.network\.cniPrograms/, 'installs the missing binaries'],
  [/^spec\.endpoint\.workerPort/, 'changes the ports of the API proxy'],
  [/^spec\.endpoint\.kubeVip/, 'changes the static pod of kube-vip'],
  [/^spec\.controlPlane\.etcd\.version/, 'restarts one etcd member after another'],
  [/^spec\.controlPlane\.schedulable/, 'counts for new pods'],
  [/^spec\.controlPlane\.clusterInfo/, 'decides who may read the ConfigMap cluster-info'],
  [/^spec\.controlPlane\.(keyType|certificateLifetimeDays)/, 'counts for later joins and renewals'],
  [/^spec\.controlPlane\.certificateRenewalDays/, 'changes when the timer renews certificates'],
  [/^spec\.otherWorkers/, 'decides which other workers get serving certificates'],
  [/^spec\.machines\./, 'changes the machine at once, and for every boot'],
  [/^spec\.kubelet\.allowedAddresses/, "changes the kubelet's packet filter"],
  [/^labels\.|^taints$/, 'changes the Node object at once'],
  [/^spec\.registries.*\]$/, 'changes credentials, server or unverifiedMirrors, from the next pull on'],
  [/^spec\.registries/, 'counts from the next pull on'],
  [/^(spec\.)?kubelet\./, 'restarts the kubelet'],
  [/^spec\.kubeProxy\./, 'replaces the pods of kube-proxy'],
  [/^spec\.podSecurity/, 'restarts one API server after another'],
  [/^spec\.addons\./, 'removes the add-on'],
  [
    /^\w+\.(env|resources)\.|\.extraArgs$|^spec\.controlPlane\.files\./,
    'restarts the component on one control plane after another',
  ],
];

const isName = ({ key }: ChangedKey): boolean => Object.values<string>(NAME_KEYS).includes(key);

/** What users of the cluster notice of a change. */
export function keyEffect(change: ChangedKey): string | undefined {
  const { key, from, to } = change;
  if (key.startsWith('spec.addons.') && to === true) return 'installs the add-on';
  if (!isName(change)) return EFFECTS.find(([pattern]) => pattern.test(key))?.[1];
  if (key !== NAME_KEYS.virtual) return 'the API servers get new certificates, without a restart';
  if (to === undefined) return 'the API no longer answers there';
  return from === undefined ? 'the API answers there too' : 'the new address serves before the old one goes';
}

/** Warns of each address of the API that goes. */
export function lostAddresses(changes: readonly ChangedKey[], { certSANs }: ClusterWide): readonly string[] {
  return changes
    .filter(isName)
    .flatMap(({ key, from, to }) =>
      onlyIn(from, key === NAME_KEYS.virtual ? to : certSANs).map(
        (name) =>
          `kubeconfigs with the address ${String(name)} stop working, because ${key} no longer has it. Get a new one afterwards with kubewright kubeconfig --merge, or --out FILE`,
      ),
    );
}

/** The keys that change the runtime or the kernel, by node. An error names them if no pod starts afterwards. */
export function machineKeys(changes: readonly ChangedKey[]): ReadonlyMap<string, readonly string[]> {
  const byNode = new Map<string, readonly string[]>();
  for (const { key, nodes = [] } of changes) {
    const [short] = /^(containerd|os)\.\w+|^spec\.proxy/.exec(key) ?? [];
    if (short !== undefined) for (const node of nodes) byNode.set(node, [...new Set(byNode.get(node)).add(short)]);
  }
  return byNode;
}
