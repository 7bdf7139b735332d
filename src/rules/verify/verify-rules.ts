import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { RuleResult } from '../finding.ts';
import { mergeResults } from '../rule.ts';
import {
  addonDown,
  addonMissing,
  addonUnhealthy,
  apiDown,
  imageNotBundled,
  namespaceStuck,
  podsRejected,
  presetBroken,
  replicasSpread,
} from '../addons/addons.ts';
import { restoreUnfinished } from '../addons/restore-unfinished.ts';
import { withoutSpared } from './other-workers.ts';
import { placesOf } from './places.ts';
import { withoutSymptoms } from './without-symptoms.ts';
import { absentNodes, goneNodes, lostNodes } from './lost-nodes.ts';
import {
  certificateExpiry,
  certificateNotYetValid,
  kubeletCertificate,
  kubeletLogin,
} from '../kubelet/certificates.ts';
import {
  apiReadyz,
  controlPlaneAuthority,
  controlPlaneFiles,
  controlPlaneTainted,
  sharedConfig,
} from '../control-plane/control-planes.ts';
import { apiEndpoints, endpointCertified, proxyUpstreams, virtualAddress } from '../control-plane/endpoint.ts';
import { etcdAlarm, etcdHealth, etcdSpace } from '../etcd/etcd.ts';
import { etcdSnapshots } from '../etcd/snapshots.ts';
import type { IdentityRule } from './identity-rule.ts';
import { bareNodes, machineBare, neededDiskFull, nodePressure, serviceStopped } from '../machine/machines.ts';
import { endpointName, kubeconfigServer, servingCertificates, superAdmin } from '../control-plane/node-credentials.ts';
import {
  apiEndpointOfNode,
  etcdMemberIdentity,
  manifestIdentity,
  nodeAddress,
  processIdentity,
} from '../control-plane/node-identity.ts';
import { nodeCordoned, nodeReady, nodeSet, nodeUninitialized } from '../kubelet/nodes.ts';
import { nodeMetrics } from '../addons/node-metrics.ts';
import { podNetwork, podNotStarted } from '../pod-network/pods.ts';
import { podService } from '../services/pod-service.ts';
import { podDns } from '../dns/pod-dns.ts';
import { nodeSettings, oldDefault } from '../machine/settings.ts';
import { networkPolicies } from '../pod-network/network-policies.ts';
import { dnsSettings } from '../dns/dns-settings.ts';
import { metricsNotExposed } from '../control-plane/metrics.ts';
import { kubeProxyMode } from '../services/kube-proxy-mode.ts';
import type { IdentityInput, VerifyInput, VerifyRule, VerifyTarget } from './verify-input.ts';
import { afterHolds } from './after-holds.ts';
import { kubeletUnreachable } from '../control-plane/kubelet-path.ts';
import { caExpiry } from '../control-plane/ca-expiry.ts';
import { changePending, manualChange } from './drift.ts';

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

/** All rules of `verify`. Of two rules with the same subject, only the earlier one can explain the other. */
export const verifyRules: readonly VerifyRule[] = [
  controlPlaneAuthority,
  etcdAlarm,
  addonMissing,
  addonDown,
  nodeReady,
  apiDown,
  addonUnhealthy,
  imageNotBundled,
  restoreUnfinished,
  podsRejected,
  namespaceStuck,
  machineBare,
  certificateNotYetValid,
  serviceStopped,
  nodePressure,
  neededDiskFull,
  podNotStarted,
  nodeCordoned,
  nodeSettings,
  oldDefault,
  nodeSet,
  nodeUninitialized,
  // An API server that is not ready explains its missing endpoint, so it must come first.
  ...identityRules.flatMap((rule) => (rule === apiEndpointOfNode ? [apiReadyz, rule] : [rule])),
  sharedConfig,
  apiEndpoints,
  etcdHealth,
  etcdSpace,
  etcdSnapshots,
  proxyUpstreams,
  virtualAddress,
  endpointCertified,
  controlPlaneFiles,
  networkPolicies,
  kubeProxyMode,
  controlPlaneTainted,
  metricsNotExposed,
  dnsSettings,
  podDns,
  podService,
  podNetwork,
  nodeMetrics,
  presetBroken,
  replicasSpread,
  kubeletCertificate,
  kubeletUnreachable,
  kubeletLogin,
  certificateExpiry,
  caExpiry,
  manualChange,
  changePending,
];

export const verifyPlaces = placesOf(verifyRules);

/** The probes that `verify` needs from a host of this role. */
export function verifyProbes(target: VerifyTarget): readonly ProbeRequest[] {
  return verifyRules.flatMap((rule) => rule.probes(target));
}

export function verifyFindings(input: VerifyInput): RuleResult {
  const unknown = [input.snapshot.cluster, input.podView].flatMap((seen) =>
    seen.state === 'known' ? (seen.value.unread ?? []) : [],
  );
  const result = mergeResults([
    ...withoutSymptoms(
      verifyRules.map((rule) => ({ code: rule.code, ...rule.check(input) })),
      verifyPlaces,
      {
        all: input.expected.nodes.map(({ name }) => name),
        lost: lostNodes(input),
        bare: bareNodes(input),
        absent: absentNodes(input),
        gone: goneNodes(input),
      },
    ),
    { findings: [], unknown },
  ]);
  return afterHolds(withoutSpared(result, input), input);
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
