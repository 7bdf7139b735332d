import type { Finding, RuleResult } from '../finding.ts';
import { addonMissing, apiDown, podsRejected, replicasSpread } from './addons.ts';
import { certificateNotYetValid, kubeletCertificate } from './certificates.ts';
import { apiReadyz } from './control-planes.ts';
import { proxyUpstreams } from './endpoint.ts';
import { etcdAlarm, etcdHealth } from './etcd.ts';
import { machineBare, neededDiskFull, nodePressure, serviceStopped } from './machines.ts';
import { apiEndpointOfNode, manifestIdentity } from './node-identity.ts';
import { nodeMetrics, nodeReady, nodeUninitialized } from './nodes.ts';
import { podDns, podNetwork, podNotStarted, podService } from './pods.ts';
import { networkPolicies } from './settings.ts';
import type { VerifyRule } from './verify-input.ts';

/** The result of one rule. */
interface Judged extends RuleResult {
  readonly code: string;
}

/** A rule whose findings explain those of other rules. If such a finding has a node, this concerns only that node. */
interface Cause {
  readonly rule: VerifyRule;
  readonly symptoms: readonly VerifyRule[];
  /** The cause prevents probe pods, so the cluster cannot be seen from pods there. */
  readonly keepsPods?: true;
}

/** A cause that was found, for one node or for all. */
interface Found extends Cause {
  readonly node: string | undefined;
}

/** Rules that ask probe pods. */
const ASKING_PODS: readonly VerifyRule[] = [podDns, podService, podNetwork];

/** Causes in the order of the report, which shows them before all other findings. */
const CAUSES: readonly Cause[] = [
  // Without changes, no probe pod starts, and kubelets cannot report that they are well.
  {
    rule: etcdAlarm,
    symptoms: [
      podsRejected,
      podNotStarted,
      ...ASKING_PODS,
      nodeReady,
      nodeMetrics,
      networkPolicies,
      kubeletCertificate,
    ],
    keepsPods: true,
  },
  { rule: machineBare, symptoms: [] },
  { rule: apiDown, symptoms: [] },
  { rule: nodeUninitialized, symptoms: [podDns, nodeMetrics, replicasSpread] },
  { rule: addonMissing, symptoms: [podDns] },
  { rule: podsRejected, symptoms: ASKING_PODS, keepsPods: true },
  {
    rule: serviceStopped,
    symptoms: [nodeReady, nodeMetrics, networkPolicies, kubeletCertificate, proxyUpstreams, podNotStarted],
    keepsPods: true,
  },
  { rule: certificateNotYetValid, symptoms: [nodeReady, nodeMetrics], keepsPods: true },
  { rule: nodePressure, symptoms: [networkPolicies, podNotStarted, neededDiskFull], keepsPods: true },
  { rule: manifestIdentity, symptoms: [] },
  { rule: apiReadyz, symptoms: [] },
  { rule: nodeReady, symptoms: [nodeMetrics, networkPolicies, replicasSpread, podNotStarted], keepsPods: true },
  { rule: podNotStarted, symptoms: [], keepsPods: true },
];

/** Rules that find fault with a control plane whose machine is lost. */
const OF_LOST_MACHINE: readonly VerifyRule[] = [apiReadyz, apiEndpointOfNode, etcdHealth];

/** The kubelet of a control plane talks only to its own API server, so it can report neither its node nor a pod. */
const OF_DOWN_SERVER: readonly VerifyRule[] = [apiEndpointOfNode, nodeReady, podNotStarted];

/** Names of nodes. */
interface Nodes {
  readonly all?: readonly string[];
  /** The result of `lostNodes`. */
  readonly lost?: readonly string[];
  /** The result of `downServers`. */
  readonly down?: readonly string[];
  /** The result of `bareNodes`. */
  readonly bare?: readonly string[];
}

const isAmong = (rules: readonly VerifyRule[], code: string): boolean => rules.some((rule) => rule.code === code);

/** Removes findings and unknown facts that only follow from another finding. */
export function withoutSymptoms(
  results: readonly Judged[],
  { all = [], lost = [], down = [], bare = [] }: Nodes = {},
): readonly RuleResult[] {
  const ofLost = lost.map((node): Found => ({ rule: nodeReady, symptoms: OF_LOST_MACHINE, node }));
  const ofDown = down.map((node): Found => ({ rule: apiReadyz, symptoms: OF_DOWN_SERVER, keepsPods: true, node }));
  const ofRules = results.flatMap(({ code, findings }) => {
    const cause = CAUSES.find(({ rule }) => rule.code === code);
    if (cause === undefined) return [];
    // A cause on every node also explains findings about the whole cluster.
    const isEverywhere = all.length > 0 && all.every((name) => findings.some(({ node }) => node === name));
    return findings.map(({ node }) => ({ ...cause, node: isEverywhere ? undefined : node }));
  });
  const found = [...ofRules, ...ofLost, ...ofDown];
  const isExplained = (node: string | undefined, causes: readonly Found[]): boolean =>
    causes.some((cause) => cause.node === undefined || cause.node === node);
  // Nothing else explains a lost machine, and this finding replaces all others about it.
  const isLoss = (code: string, node = ''): boolean => code === nodeReady.code && lost.includes(node);
  const isOfNode = ({ node = '' }: { readonly node?: string | undefined }): boolean => !bare.includes(node);
  return results.map(({ code, ...result }) => {
    const [findings, unknown] = [
      code === machineBare.code ? result.findings : result.findings.filter(isOfNode),
      result.unknown.filter(isOfNode),
    ];
    const causes = found.filter(({ symptoms }) => isAmong(symptoms, code));
    const keepingPods = found.filter(({ keepsPods }) => keepsPods === true && isAmong(ASKING_PODS, code));
    return {
      findings: findings.filter(({ node }) => isLoss(code, node) || !isExplained(node, causes)),
      unknown: unknown.filter(({ node }) => !isExplained(node, keepingPods)),
    };
  });
}

/** Place of a finding in a report: causes come first. */
export function rankOf({ code }: Pick<Finding, 'code'>): number {
  const index = CAUSES.findIndex(({ rule }) => rule.code === code);
  return index === -1 ? CAUSES.length : index;
}
