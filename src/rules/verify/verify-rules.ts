import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { RuleResult } from '../finding.ts';
import { mergeResults } from '../rule.ts';
import { addonDown } from './addon-down.ts';
import { addonUnhealthy, presetBroken, imageNotBundled } from './addon-health.ts';
import { addonMissing } from './addon-missing.ts';
import { apiEndpointOfNode } from './api-endpoint-of-node.ts';
import { apiEndpoints } from './api-endpoints.ts';
import { apiReadyz, downServers } from './api-readyz.ts';
import { withoutSymptoms } from './causes.ts';
import { certificateExpiry } from './certificate-expiry.ts';
import { dnsSettings } from './dns-settings.ts';
import { endpointName } from './endpoint-name.ts';
import { controlPlaneAuthority } from './control-plane-authority.ts';
import { etcdAlarm } from './etcd-alarm.ts';
import { etcdHealth } from './etcd-health.ts';
import { etcdMemberIdentity } from './etcd-member-identity.ts';
import { etcdSpace } from './etcd-space.ts';
import type { IdentityRule } from './identity-rule.ts';
import { kubeconfigServer } from './kubeconfig-server.ts';
import { controlPlaneTainted } from './control-plane-tainted.ts';
import { kubeProxyMode } from './kube-proxy-mode.ts';
import { metricsNotExposed } from './metrics-not-exposed.ts';
import { kubeletCertificate } from './kubelet-certificate.ts';
import { kubeletLogin } from './kubelet-login.ts';
import { lostNodes } from './lost-nodes.ts';
import { manifestIdentity } from './manifest-identity.ts';
import { networkPolicies } from './network-policies.ts';
import { nodeAddress } from './node-address.ts';
import { nodeCordoned } from './node-cordoned.ts';
import { nodeMetrics } from './node-metrics.ts';
import { nodePressure } from './node-pressure.ts';
import { nodeReady } from './node-ready.ts';
import { nodeSet } from './node-set.ts';
import { nodeUninitialized } from './node-uninitialized.ts';
import { podDns } from './pod-dns.ts';
import { podNetwork } from './pod-network.ts';
import { podService } from './pod-service.ts';
import { podsRejected } from './pods-rejected.ts';
import { processIdentity } from './process-identity.ts';
import { proxyUpstreams } from './proxy-upstreams.ts';
import { replicasSpread } from './replicas-spread.ts';
import { serviceStopped } from './service-stopped.ts';
import { servingCertificates } from './serving-certificates.ts';
import { sharedConfig } from './shared-config.ts';
import { superAdmin } from './super-admin.ts';
import type { IdentityInput, VerifyInput, VerifyRule, VerifyTarget } from './verify-input.ts';
import { nodeSettings } from './node-settings.ts';
import { apiDown } from './api-down.ts';
import { bareNodes, machineBare } from './machine-bare.ts';
import { namespaceStuck } from './namespace-stuck.ts';
import { controlPlaneFiles } from './control-plane-files.ts';
import { endpointCertified } from './endpoint-certified.ts';
import { virtualAddress } from './virtual-address.ts';
import { oldDefault } from './old-default.ts';
import { certificateNotYetValid } from './certificate-not-yet-valid.ts';
import { neededDiskFull } from './disk-full.ts';
import { podNotStarted } from './pod-not-started.ts';

/** Rules for the identity proof of a node. Each judges one node. */
export const identityRules: readonly IdentityRule[] = [
  manifestIdentity,
  processIdentity,
  servingCertificates,
  etcdMemberIdentity,
  nodeAddress,
  apiEndpointOfNode,
  kubeconfigServer,
  endpointName,
  superAdmin,
];

/** All rules of `verify`. */
export const verifyRules: readonly VerifyRule[] = [
  controlPlaneAuthority,
  apiReadyz,
  etcdAlarm,
  addonMissing,
  addonDown,
  addonUnhealthy,
  presetBroken,
  imageNotBundled,
  podsRejected,
  apiDown,
  namespaceStuck,
  machineBare,
  serviceStopped,
  nodePressure,
  neededDiskFull,
  podNotStarted,
  nodeCordoned,
  nodeSettings,
  oldDefault,
  nodeSet,
  nodeReady,
  nodeUninitialized,
  ...identityRules,
  sharedConfig,
  apiEndpoints,
  etcdHealth,
  etcdSpace,
  proxyUpstreams,
  virtualAddress,
  endpointCertified,
  controlPlaneFiles,
  replicasSpread,
  networkPolicies,
  kubeProxyMode,
  controlPlaneTainted,
  metricsNotExposed,
  dnsSettings,
  podDns,
  podService,
  podNetwork,
  nodeMetrics,
  kubeletCertificate,
  kubeletLogin,
  certificateExpiry,
  certificateNotYetValid,
];

/** The probes that `verify` needs from a host of this role. */
export function verifyProbes(target: VerifyTarget): readonly ProbeRequest[] {
  return verifyRules.flatMap((rule) => rule.probes(target));
}

export function verifyFindings(input: VerifyInput): RuleResult {
  return mergeResults(
    withoutSymptoms(
      verifyRules.map((rule) => ({ code: rule.code, ...rule.check(input) })),
      {
        all: input.expected.nodes.map(({ name }) => name),
        lost: lostNodes(input),
        down: downServers(input),
        bare: bareNodes(input),
      },
    ),
  );
}

/** The probes that the identity proof needs from a host of this role. */
export function identityProbes(target: VerifyTarget): readonly ProbeRequest[] {
  return identityRules.flatMap((rule) => rule.probes(target));
}

/**
 * The identity proof of one node, used as the gate after its join.
 * It succeeds only without findings and without unknown facts.
 */
export function identityFindings(nodeName: string, input: IdentityInput): RuleResult {
  const node = input.expected.nodes.find(({ name }) => name === nodeName);
  if (node === undefined) throw new Error(`the cluster file has no node ${nodeName}`);
  return mergeResults(identityRules.map((rule) => rule.checkNode(node, input)));
}
