import type { RuleResult } from '../../../rules/finding.ts';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import {
  apiServerInsecure,
  joinFileLeft,
  joinInsecure,
  superAdminConf,
  superAdminInPod,
  tokenEndless,
  tokenExpired,
} from './access.ts';
import {
  manualEndpointsStale,
  pluginEtcdEndpoints,
  proxyEnvironment,
  runtimeNoProxyList,
  unitAllowListStale,
} from './address-lists.ts';
import {
  advertiseAddressForeign,
  kubernetesEndpointsForeign,
  kubernetesEndpointsMissing,
  sharedAdvertiseAddressRule,
  sharedBindAddress,
} from './api-addresses.ts';
import { auditView, type AuditRule } from './audit-view.ts';
import {
  authorityDiffers,
  caKeyOnOneNode,
  certificateForeignAuthority,
  serviceAccountKeyDiffers,
} from './authorities.ts';
import {
  auditedCertificateExpiry,
  auditedEarlyCertificate,
  certificateEndless,
  certificateKeyMismatch,
  certificateNamesMissing,
  certificateOfDeparted,
} from './certificates.ts';
import {
  etcdInitialClusterStale,
  etcdMayStartEmpty,
  etcdServersStale,
  etcdUrlForeign,
  sameEtcdIdentity,
  sharedEtcdEndpoints,
  sharedEtcdIdentity,
} from './etcd-addresses.ts';
import {
  auditedEtcdAlarm,
  auditedEtcdSpace,
  controlPlaneWithoutMember,
  etcdEvenMembers,
  etcdLearner,
  etcdMembersByPosition,
  etcdMemberUnhealthy,
  etcdMemberWithoutNode,
} from './etcd-members.ts';
import { unseenOf } from './evidence/unseen.ts';
import { kubeletCertificateNotRenewed, kubeletCertificatePending, kubeletInsecure } from './kubelets.ts';
import {
  controlPlaneFilesDiffer,
  manifestBroken,
  manifestNotRunning,
  manifestsDiffer,
  manifestTwice,
} from './manifests.ts';
import { halfJoinedNode, nodeIpForeign, nodeNotReady } from './nodes.ts';
import { kubeadmConfigVersion, makerUnproven, securityFixMissing, versionSkew } from './releases.ts';
import {
  certSansStale,
  hostPathMissing,
  sharedEtcdClientCertificate,
  sharedNameOfOneNode,
  sharedNodeFlag,
  sharedObjectBroken,
} from './shared-control-plane-settings.ts';
import {
  hostnameOverrideShared,
  kubeletResolverMissing,
  sharedKubeletField,
  sharedKubeProxyField,
  sharedResolver,
} from './shared-node-settings.ts';
import {
  adminConfOfOneNode,
  balancerUpstreamsStale,
  clusterInfoOfOneNode,
  controllerOfOneNode,
  endpointOfOneNode,
  kubeletOfOneNode,
  kubeProxyOfOneNode,
  objectOfOneNode,
} from './single-servers.ts';
import { sameHostname, sameMac, sameMachineId, sameProductUuid, sameSshHostKey } from './twins.ts';
import {
  apiUnserved,
  corednsOnOneNode,
  networkPoliciesNotEnforced,
  noLeader,
  webhookAuthorityExpired,
  webhookUnserved,
  workloadRestartDue,
} from './workloads.ts';

/** All audit rules, the most harmful problems first. */
export const auditRules: readonly AuditRule[] = [
  sharedAdvertiseAddressRule,
  advertiseAddressForeign,
  kubernetesEndpointsForeign,
  kubernetesEndpointsMissing,
  etcdMemberWithoutNode,
  etcdMemberUnhealthy,
  controlPlaneWithoutMember,
  sameEtcdIdentity,
  etcdUrlForeign,
  etcdServersStale,
  sharedEtcdEndpoints,
  sharedEtcdIdentity,
  etcdLearner,
  auditedEtcdAlarm,
  auditedEtcdSpace,
  etcdEvenMembers,
  endpointOfOneNode,
  clusterInfoOfOneNode,
  kubeProxyOfOneNode,
  kubeletOfOneNode,
  controllerOfOneNode,
  adminConfOfOneNode,
  objectOfOneNode,
  balancerUpstreamsStale,
  sharedBindAddress,
  sharedNodeFlag,
  sharedNameOfOneNode,
  sharedEtcdClientCertificate,
  hostPathMissing,
  hostnameOverrideShared,
  sharedKubeletField,
  sharedResolver,
  kubeletResolverMissing,
  sharedKubeProxyField,
  proxyEnvironment,
  certSansStale,
  sharedObjectBroken,
  sameHostname,
  sameMachineId,
  sameProductUuid,
  sameMac,
  sameSshHostKey,
  nodeIpForeign,
  nodeNotReady,
  noLeader,
  webhookUnserved,
  webhookAuthorityExpired,
  apiUnserved,
  halfJoinedNode,
  auditedCertificateExpiry,
  auditedEarlyCertificate,
  certificateNamesMissing,
  certificateKeyMismatch,
  certificateForeignAuthority,
  authorityDiffers,
  serviceAccountKeyDiffers,
  certificateOfDeparted,
  certificateEndless,
  versionSkew,
  kubeadmConfigVersion,
  manifestBroken,
  manifestTwice,
  manifestNotRunning,
  manifestsDiffer,
  controlPlaneFilesDiffer,
  corednsOnOneNode,
  networkPoliciesNotEnforced,
  workloadRestartDue,
  unitAllowListStale,
  manualEndpointsStale,
  pluginEtcdEndpoints,
  runtimeNoProxyList,
  kubeletCertificatePending,
  kubeletCertificateNotRenewed,
  kubeletInsecure,
  apiServerInsecure,
  joinInsecure,
  tokenEndless,
  tokenExpired,
  superAdminInPod,
  superAdminConf,
  caKeyOnOneNode,
  etcdInitialClusterStale,
  etcdMayStartEmpty,
  etcdMembersByPosition,
  joinFileLeft,
  securityFixMissing,
  makerUnproven,
];

const SEVERITIES = ['error', 'warning', 'notice'] as const;

export const bySeverity = (findings: RuleResult['findings']): RuleResult['findings'] =>
  SEVERITIES.flatMap((severity) => findings.filter((finding) => finding.severity === severity));

/** Returns all findings, errors first, and everything that the audit could not see. */
export function auditFindings(snapshot: AuditSnapshot, now: Date): RuleResult {
  const view = auditView(snapshot, now);
  const results = auditRules.map((rule) => rule.check(view));
  const found = results.flatMap(({ findings }) => findings);
  return {
    findings: bySeverity(found),
    unknown: [...unseenOf(snapshot), ...results.flatMap(({ unknown }) => unknown)],
  };
}
