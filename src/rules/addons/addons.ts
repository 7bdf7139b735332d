import { NOT_CREATED, PROOF_NAMESPACE } from '../../addons/facts/preset-proofs.ts';
import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { takesDns } from '../../facts/coredns-state.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { KUBEADM_ADDONS, missingParts } from '../../facts/kubeadm-addons.ts';
import { agentProblems, networkAgentsOf, operatorProblems } from '../../facts/network-agents.ts';
import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import { PROBE_NAMESPACE } from '../../facts/pod-view/probe-manifest.ts';
import { rejecterOf } from '../../facts/pod-view/rejection.ts';
import { METRICS_API } from '../../facts/pod-view/sickness.ts';
import { GONE_WITHIN_SECONDS } from '../../facts/pod-view/take-namespace.ts';
import { mainPluginOf, type FoundAgent } from '../../model/network-agent.ts';
import type { PartLists } from '../../model/part-lists.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import { apiUnservedTexts } from '../evidence/shared-texts.ts';
import { exemptionWords } from '../pod-network/pods.ts';
import { complainOf, defineRule, judgeSeen, type Complaint, type Verdict } from '../rule.ts';
import { nodesWithoutPods } from '../verify/lost-nodes.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

/** CoreDNS and kube-proxy exist. Each may be missing if the user owns it. */
export const addonMissing: VerifyRule = defineRule({
  code: 'addon-missing',
  place: { subject: 'services', role: 'cause' },
  severity: 'error',
  title: 'CoreDNS or kube-proxy is missing',
  why: 'without CoreDNS, pods do not find each other by name. Without kube-proxy, services do not work on new nodes and for new pods',
  fix: 'run kubewright apply, which creates it again',
  command: 'kubewright apply',
  judge: ({ snapshot, parts }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'CoreDNS and kube-proxy' }, (cluster) => [
      ...complainOf(
        (parts.workloads.some(({ name }) => name === KUBEADM_ADDONS.coredns.workload)
          ? missingParts(cluster, 'coredns')
          : []
        ).map((name) => `${name} is absent`),
        { title: 'CoreDNS is missing' },
      ),
      ...(parts.workloads.every(({ name }) => name !== KUBEADM_ADDONS['kube-proxy'].workload)
        ? []
        : complainOf(
            missingParts(cluster, 'kube-proxy').map((name) => `${name} is absent`),
            { title: 'kube-proxy is missing' },
          )),
    ]),
});

function workloadEvidence(name: string, workload: WorkloadFact | undefined): readonly string[] {
  if (workload === undefined) return [`${name} is absent`];
  return workload.ready === 0 ? [`${name} has no pod that is ready`] : [];
}

/** Every workload that kubewright installs runs, unless another rule requires more of it. */
export const addonDown: VerifyRule = defineRule({
  code: 'addon-down',
  place: { subject: 'pod network', role: 'symptom' },
  severity: 'error',
  grades: 'a warning for a DNS cache, and for a plugin that kubewright does not install',
  title: 'the CNI plugin or an add-on does not run',
  why: 'the cluster lacks something that its file asks for',
  fix: 'if it is absent, kubewright apply installs it. Otherwise, read kubectl describe and kubectl logs for its pods',
  judge: ({ snapshot, parts }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the network plugin and the add-ons' }, (cluster) => [
      ...parts.workloads.flatMap(({ name, check }) =>
        check === 'runs' ? complainOf(workloadEvidence(name, cluster.workloads[name])) : [],
      ),
      ...judgeAgents(cluster, parts),
    ]),
});

function judgeAgents(cluster: ClusterFacts, { network, workloads }: PartLists): readonly Complaint[] {
  const isListed = ({ workload }: FoundAgent): boolean => workloads.some(({ name }) => name === workload);
  // flannel has no probe, and its routes work without its pod.
  const isJudged = (agent: FoundAgent): boolean =>
    isListed(agent) && (agent.product === 'flannel' || cluster.workloads[agent.workload]?.ready === 0);
  const main = mainPluginOf(networkAgentsOf(cluster));
  const isOwn = ({ workload }: FoundAgent): boolean => network.owner === 'kubewright' && workload === main?.workload;
  const ofOwn = agentProblems(cluster, (agent) => !isJudged(agent) && isOwn(agent));
  const ofOthers = agentProblems(cluster, (agent) => !isJudged(agent) && !isOwn(agent));
  const fix = 'read kubectl describe and kubectl logs for its pods that are not ready';
  return [
    ...complainOf(ofOwn, { fix }),
    ...complainOf(ofOthers, { fix, severity: 'warning' }),
    ...complainOf(operatorProblems(cluster), {
      fix: "correct the values of Calico's chart. kubectl describe tigerastatus shows more",
      ...(network.owner === 'user' && { severity: 'warning' }),
    }),
  ];
}

const SHOWN = 10;

/** Every chart and set of manifests of the file is installed, and its workloads are ready. */
export const addonUnhealthy: VerifyRule = defineRule({
  code: 'addon-unhealthy',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'error',
  title: 'a chart or a set of manifests does not work',
  why: 'the cluster lacks something that its file asks for',
  fix: 'kubewright apply installs what is absent or unfinished. For pods that are not ready, read kubectl describe and kubectl logs',
  judge: ({ addons }: VerifyInput) =>
    addons === undefined
      ? []
      : judgeSeen(addons, { what: 'the charts and manifests' }, ({ health }) =>
          health.flatMap(({ name, inFile, problems }) =>
            inFile ? complainOf(problems.slice(0, SHOWN).map((problem) => `${name}: ${problem}`)) : [],
          ),
        ),
});

/** Operators start images that no template names. */
export const imageNotBundled: VerifyRule = defineRule({
  code: 'image-not-bundled',
  severity: 'warning',
  title: 'pods use images that the bundle lacks',
  why: 'a new node without a network cannot start them',
  fix: 'list them under images of an add-on, then make the bundle again',
  judge: ({ addons }: VerifyInput) =>
    addons === undefined
      ? []
      : judgeSeen(addons, { what: 'the charts and manifests' }, ({ unbundled }) => complainOf(unbundled)),
});

const OTHER_REJECTION = { fix: 'fix what the quoted error names, then run kubewright verify again' };

function judgeProof(key: string, why: string): readonly Verdict[] {
  if (!why.startsWith(NOT_CREATED)) return complainOf(why === '' ? [] : [`${key}: ${why}`]);
  const said = plainLine(why.slice(NOT_CREATED.length));
  return rejecterOf(said) === 'policy'
    ? [{ what: `the preset ${key}`, why: exemptionWords(PROOF_NAMESPACE, said) }]
    : complainOf([`${key}: ${NOT_CREATED}${said}`], OTHER_REJECTION);
}

/** Each preset works when an application uses it. */
export const presetBroken: VerifyRule = defineRule({
  code: 'preset-broken',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'error',
  title: 'a preset does not serve applications',
  why: 'applications get no address, no route or no volume',
  fix: 'read the logs of its pods. kubewright status shows its namespace',
  judge: ({ presetProofs }: VerifyInput) =>
    presetProofs === undefined
      ? []
      : judgeSeen(presetProofs, { what: 'the presets' }, (proofs) =>
          Object.entries(proofs).flatMap(([key, why]) => judgeProof(key, why)),
        ),
});

/** The cluster accepts new pods. If a policy denies only kubewright's, the rules that need them say so. */
export const podsRejected: VerifyRule = defineRule({
  code: 'pods-rejected',
  place: { subject: 'pod network', role: 'link' },
  severity: 'error',
  title: 'the cluster rejects new pods',
  why: 'running pods stay, but new ones probably fail in the same way, on any node',
  fix: 'repair the service of the webhook that does not answer. Only if its software was removed, delete the configuration that it left: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
  judge: ({ podView }: VerifyInput) =>
    judgeSeen(podView, { what: 'whether the cluster takes new pods' }, ({ rejection }) => {
      if (rejection === undefined || rejecterOf(rejection) === 'policy') return [];
      const evidence = [`the probe pods could not be created: ${rejection}`];
      return complainOf(evidence, rejecterOf(rejection) === undefined ? OTHER_REJECTION : {});
    }),
});

/** Every aggregated API answers. The rule `node-metrics` reports that of kubewright's own metrics-server. */
export const apiDown: VerifyRule = defineRule({
  ...apiUnservedTexts,
  place: { subject: 'add-ons', role: 'symptom' },
  judge: ({ podView, parts }: VerifyInput) =>
    judgeSeen(podView, { what: 'aggregated APIs' }, ({ unservedApis = [] }) =>
      unservedApis.flatMap((api) =>
        parts.hasMetrics && api.name === METRICS_API
          ? []
          : complainOf([`apiservice/${api.name} is not available: ${api.why}`]),
      ),
    ),
});

/** Pods of users may take minutes to end. */
const STUCK_AFTER_SECONDS = 600;

function namespaceEvidence({ endingNamespaces = [] }: PodViewFacts, now: Date): readonly string[] {
  const stuck = endingNamespaces.filter(
    ({ name, since }) =>
      now.getTime() - Date.parse(since) >=
      1000 * (name.startsWith(PROBE_NAMESPACE) ? GONE_WITHIN_SECONDS : STUCK_AFTER_SECONDS),
  );
  const lines = stuck.map(
    ({ name, since, why }) =>
      `namespace ${name} was deleted at ${since}: ${why || 'the controller manager gives no reason'}`,
  );
  return lines.length > SHOWN ? [...lines.slice(0, SHOWN), `and ${lines.length - SHOWN} more`] : lines;
}

/** Deleted namespaces go away. */
export const namespaceStuck: VerifyRule = defineRule({
  code: 'namespace-stuck',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'warning',
  title: 'a namespace stays Terminating',
  why: 'its name cannot be used again, and tools that wait for its deletion hang',
  fix: 'the evidence names what keeps it. Repair that API or the controller of that finalizer, or remove them if their software is gone',
  judge: ({ podView, now }: VerifyInput) =>
    judgeSeen(podView, { what: 'deleted namespaces' }, (seen) => complainOf(namespaceEvidence(seen, now))),
});

const COREDNS = 'kube-system/Deployment/coredns';
const REPLICAS = 2;

const RESTART = 'when two nodes are Ready, run kubectl -n kube-system rollout restart deployment';

const DOWN = {
  title: 'a service that every node needs does not run',
  fix: 'run kubewright apply, which restores its objects. If its pods still fail, read kubectl describe and kubectl logs for them',
  command: 'kubewright apply',
};

function judgeWorkload(
  name: string,
  workload: WorkloadFact | undefined,
  nodes: number,
  lost: readonly string[],
): readonly Verdict[] {
  // The rule `addon-missing` reports a missing CoreDNS.
  if (workload === undefined) return name === COREDNS ? [] : complainOf([`${name} is absent`], DOWN);
  const replicas = Math.min(REPLICAS, nodes);
  const hosts = new Set(workload.podNodes);
  // A lost node explains a missing replica, as long as another one serves.
  const explained = workload.ready === 0 ? 0 : workload.podNodes.filter((node) => lost.includes(node)).length;
  return complainOf(
    [
      ...(workload.ready + explained >= replicas
        ? []
        : [`${name} has ${workload.ready} pods ready, ${replicas} are needed`]),
      ...(hosts.size >= replicas || hosts.size === 0 ? [] : [`all pods of ${name} run on ${[...hosts].join(', ')}`]),
    ],
    workload.ready === 0 ? DOWN : { fix: `${RESTART} ${name.split('/').at(-1) ?? ''}` },
  );
}

/** If any one node fails, CoreDNS and metrics-server still run. */
export const replicasSpread: VerifyRule = defineRule({
  code: 'replicas-spread',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'error',
  title: 'a service that every node needs depends on one node',
  why: 'without a ready pod of it, the whole cluster has no names or metrics',
  fix: 'when two nodes are Ready, restart the reported Deployment with kubectl rollout restart',
  judge: ({ snapshot, expected, parts, leftOut }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'CoreDNS and metrics-server' }, ({ workloads, nodes }) => {
      // The rule `node-not-ready` reports nodes without a network. No pod can run there.
      const connected = expected.nodes
        .filter(({ name }) => nodes[name]?.lacksNetwork !== true)
        .map(({ name }) => nodes[name] ?? { labels: {}, taints: [] });
      const able = connected.filter(({ taints }) => takesSystemPods(taints)).length;
      const forDns = connected.filter((node) => takesDns(expected.dns?.settings.placement, node)).length;
      return parts.workloads
        .filter(({ check }) => check === 'spread')
        .flatMap(({ name }) =>
          judgeWorkload(
            name,
            workloads[name],
            name === COREDNS ? Math.min(forDns, expected.dns?.settings.replicas ?? forDns) : able,
            nodesWithoutPods({ snapshot, expected, leftOut }),
          ),
        );
    }),
});
