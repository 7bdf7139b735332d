import { adoptionClosedKind } from './actions/adoption-closed.ts';
import { adoptionBegunKind, adoptionStateKind } from './actions/adoption-state.ts';
import { balancerAbsentKind } from './actions/balancer-absent.ts';
import { entryRestoredKind, entryServerKind } from './actions/entries.ts';
import { etcdCertificatesKind } from './actions/etcd-certificates.ts';
import { etcdJoinedKind, etcdLeadTakenKind, etcdLearnerAbsentKind } from './actions/etcd-joined.ts';
import { etcdPodKind, etcdUnitKind } from './actions/etcd-switched.ts';
import { kubeletReportingKind } from './actions/kubelet-reporting.ts';

export const adoptKinds = {
  'adoption-begun': adoptionBegunKind,
  'adoption-closed': adoptionClosedKind,
  'adoption-state': adoptionStateKind,
  'balancer-absent': balancerAbsentKind,
  'entry-restored': entryRestoredKind,
  'entry-server': entryServerKind,
  'etcd-certificates': etcdCertificatesKind,
  'etcd-joined': etcdJoinedKind,
  'etcd-lead-taken': etcdLeadTakenKind,
  'etcd-learner-absent': etcdLearnerAbsentKind,
  'etcd-pod': etcdPodKind,
  'etcd-unit': etcdUnitKind,
  'kubelet-reporting': kubeletReportingKind,
};
