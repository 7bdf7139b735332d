import { auditedCertificateExpiry } from '../certificate-expiry.ts';
import { auditedEtcdAlarm } from '../etcd-alarm.ts';
import { etcdLearner } from '../etcd-learner.ts';
import { etcdMemberUnhealthy } from '../etcd-member-unhealthy.ts';
import { etcdMemberWithoutNode } from '../etcd-member-without-node.ts';
import { auditedEtcdSpace } from '../etcd-space.ts';
import { halfJoinedNode } from '../half-joined-node.ts';
import { kubeadmConfigVersion } from '../kubeadm-config-version.ts';
import { manifestBroken } from '../manifest-broken.ts';
import { manifestTwice } from '../manifest-twice.ts';
import { nodeNotReady } from '../node-not-ready.ts';
import { sharedAdvertiseAddressRule } from '../shared-advertise-address.ts';
import { sharedBindAddress } from '../shared-bind-address.ts';
import { sharedEtcdIdentity } from '../shared-etcd-identity.ts';
import { sharedObjectBroken } from '../shared-object-broken.ts';
import { adoption } from './adoption.ts';
import { blockedDrain, dataLoss, podLoss, podPause } from './drains.ts';
import { auditedRemovedApis, ipvsDeprecated, upgradeStages, pluginVersion } from './releases.ts';
import type { UpgradeView } from './upgrade-view.ts';
import { versionSkew } from '../version-skew.ts';
import { webhookAuthorityExpired } from '../webhook-authority-expired.ts';
import { webhookUnserved } from '../webhook-unserved.ts';
import type { RuleResult } from '../../../../rules/finding.ts';
import { type Rule, mergeResults } from '../../../../rules/rule.ts';
import { bySeverity } from '../audit-rules.ts';
import { auditedEarlyCertificate } from '../certificate-not-yet-valid.ts';
import { featureGatesRemoved } from './feature-gates.ts';

/** The rules that only `audit --upgrade` has. */
export const upgradeRules: readonly Rule<UpgradeView>[] = [
  blockedDrain,
  dataLoss,
  podLoss,
  auditedRemovedApis,
  featureGatesRemoved,
  pluginVersion,
  podPause,
  upgradeStages,
  ipvsDeprecated,
  adoption,
];

/** Faults that stop an upgrade, or that it spreads to all control planes. */
const OF_EVERY_AUDIT = [
  auditedCertificateExpiry,
  auditedEarlyCertificate,
  versionSkew,
  kubeadmConfigVersion,
  nodeNotReady,
  halfJoinedNode,
  etcdMemberUnhealthy,
  etcdMemberWithoutNode,
  etcdLearner,
  auditedEtcdAlarm,
  auditedEtcdSpace,
  webhookUnserved,
  webhookAuthorityExpired,
  manifestTwice,
  manifestBroken,
  sharedObjectBroken,
  sharedAdvertiseAddressRule,
  sharedEtcdIdentity,
  sharedBindAddress,
];

/** What stands in the way of an upgrade, errors first. */
export function upgradeFindings(view: UpgradeView): RuleResult {
  const { findings, unknown } = mergeResults([
    ...OF_EVERY_AUDIT.map((rule) => rule.check(view.audit)),
    ...upgradeRules.map((rule) => rule.check(view)),
  ]);
  return { findings: bySeverity(findings), unknown };
}
