import { objectRefs } from '../../object-refs.ts';
import type { AppliedPart } from '../../part.ts';
import { COREDNS_WORKLOAD, coreDnsObjects } from './coredns-objects.ts';

/** kubeadm creates it. The documents are kubewright's changes. */
export const coreDns: AppliedPart = {
  name: 'coredns',
  owner: 'kubewright',
  title: 'the spread of CoreDNS',
  objects: objectRefs('kube-system', [['Deployment', 'coredns']]),
  workloads: [{ name: COREDNS_WORKLOAD, check: 'spread' }],
  documents: coreDnsObjects,
};

/** DNS servers that the user runs, which may be a CoreDNS of another installer. */
export const usersDns: AppliedPart = { ...coreDns, owner: 'user', documents: () => [] };
