import { wantsPolicies } from '../../../model/network-policies.ts';
import { objectRefs } from '../../object-refs.ts';
import type { BuiltInAddon } from '../../part.ts';
import { POLICY_WORKLOAD, policyObjects, policyRemovalObjects } from './policy-objects.ts';

const KINDS = ['ConfigMap', 'ServiceAccount', 'ClusterRoleBinding', 'ClusterRole', 'DaemonSet'] as const;

/** Enforces NetworkPolicies next to a network plugin that does not. */
export const policies: BuiltInAddon = {
  name: 'network-policies',
  owner: 'kubewright',
  title: 'the network policy controller',
  steps: { install: 'enforce network policies', remove: 'stop enforcing network policies' },
  // The user's own plugin gets the controller only if the file asks for it. Preflight checks that it is flannel.
  isWanted: ({ wide: { network }, defaults }, plugin) =>
    plugin.lacksPolicies ? wantsPolicies(network, defaults) : network.policy === 'enabled',
  artifacts: {
    nodeImages: ['kube-router'],
    archive: {
      name: 'images-policy',
      why: 'which the cluster needs to enforce NetworkPolicies',
      otherwise: ', or write policy: disabled under spec.network in the cluster file',
    },
  },
  objects: objectRefs(
    'kube-system',
    KINDS.map((kind) => [kind, 'kube-router-netpol']),
  ),
  workloads: [{ name: POLICY_WORKLOAD, check: 'policies', isOfNetwork: true }],
  kernelFeatures: { ip_set: 'network policies', xt_set: 'network policies' },
  leftovers: { chains: ['KUBE-ROUTER-FORWARD', 'KUBE-ROUTER-INPUT', 'KUBE-ROUTER-OUTPUT'] },
  documents: ({ wide, release, defaults }) => policyObjects(wide, release, defaults),
  // Without the controller, its rules would remain on the nodes.
  cleanup: {
    title: 'pods that remove the rules of network policies',
    documents: ({ release, wide }) => policyRemovalObjects(release, wide),
  },
};
