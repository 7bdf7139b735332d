import type { RuleResult } from '../../../../rules/finding.ts';
import { mergeResults, type Rule } from '../../../../rules/rule.ts';
import { sharedAdvertiseAddressRule, sharedBindAddress } from '../api-addresses.ts';
import { bySeverity } from '../audit-rules.ts';
import { auditedCertificateExpiry, auditedEarlyCertificate } from '../certificates.ts';
import { sharedEtcdIdentity } from '../etcd-addresses.ts';
import {
  auditedEtcdAlarm,
  auditedEtcdSpace,
  etcdLearner,
  etcdMemberUnhealthy,
  etcdMemberWithoutNode,
} from '../etcd-members.ts';
import { manifestBroken, manifestTwice } from '../manifests.ts';
import { halfJoinedNode, nodeNotReady } from '../nodes.ts';
import { kubeadmConfigVersion, versionSkew } from '../releases.ts';
import { sharedObjectBroken } from '../shared-control-plane-settings.ts';
import { webhookAuthorityExpired, webhookUnserved } from '../workloads.ts';
import { adoption } from './adoption.ts';
import { blockedDrain, dataLoss, podLoss, podPause } from './drains.ts';
import { featureGatesRemoved } from './feature-gates.ts';
import { auditedRemovedApis, ipvsDeprecated, pluginVersion, upgradeStages } from './releases.ts';
import type { UpgradeView } from './upgrade-view.ts';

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
