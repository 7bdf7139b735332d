import { adoptionBegunKind } from './actions/adoption-begun.ts';
import { adoptionClosedKind } from './actions/adoption-closed.ts';
import { adoptionStateKind } from './actions/adoption-state.ts';
import { balancerAbsentKind } from './actions/balancer-absent.ts';
import { entryRestoredKind } from './actions/entry-restored.ts';
import { entryServerKind } from './actions/entry-server.ts';
import { etcdCertificatesKind } from './actions/etcd-certificates.ts';
import { kubeletReportingKind } from './actions/kubelet-reporting.ts';
import { etcdJoinedKind, etcdLearnerAbsentKind } from './actions/etcd-joined.ts';
import { etcdLeadTakenKind } from './actions/etcd-lead-taken.ts';
import { etcdPodKind, etcdUnitKind } from './actions/etcd-switched.ts';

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
