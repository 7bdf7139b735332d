import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { dnsCacheAt } from '../../facts/network-agents.ts';
import type { PodAnswer } from '../../facts/pod-view/pod-view-facts.ts';
import { complainOf, defineRule, type Complaint } from '../rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { judgePodView } from '../pod-network/pods.ts';

const MOST_POLICIES = 5;

function lookupWords({ question }: PodAnswer): string {
  return question.ask === 'dns'
    ? `asking CoreDNS pod ${question.pod} on ${question.podNode}`
    : 'reaching the API by the name of its service';
}

/** A cache needs CoreDNS, so it is to blame only if every CoreDNS pod has answered this node. */
function brokenCache(cluster: ClusterFacts, node: string, answers: readonly PodAnswer[]): readonly Complaint[] {
  const to = (ask: string): readonly PodAnswer[] => answers.filter(({ question }) => question.ask === ask);
  if (to('dns').length === 0 || to('dns').some(({ isRight }) => !isRight)) return [];
  // Without `clusterDNS`, pods use the address of the DNS service, at which a cache may listen too.
  const evidence = to(to('server').length > 0 ? 'server' : 'name').flatMap(({ question, isRight, detail }) => {
    const address = question.ask === 'server' ? question.address : (cluster.dnsAddress ?? '');
    const cache = isRight ? undefined : dnsCacheAt(cluster, address);
    return cache === undefined ? [] : `asking ${cache.workload} at ${address}: ${detail}`;
  });
  return complainOf(evidence, {
    node,
    ...(to('name').every(({ isRight }) => isRight) && { severity: 'warning' }),
    title: 'the DNS cache on the node does not resolve names, although CoreDNS does',
    fix: "read kubectl logs for the cache's pod on the node. If it runs, check that it reaches the service of CoreDNS over TCP, and that no firewall keeps pods from its address",
  });
}

function brokenCaches({ snapshot: { cluster }, podView, expected }: VerifyInput): readonly Complaint[] {
  if (cluster.state !== 'known' || podView.state !== 'known') return [];
  return expected.nodes.flatMap(({ name }) => {
    const answers = podView.value.answers[name];
    return answers?.state === 'known' ? brokenCache(cluster.value, name, answers.value) : [];
  });
}

/** Pods reach each other, and no pod reaches any CoreDNS pod, although these are ready. */
function isolationOf({ podView }: VerifyInput): Pick<Complaint, 'title' | 'fix'> | undefined {
  if (podView.state !== 'known' || podView.value.systemPolicies === undefined) return undefined;
  const answers = Object.values(podView.value.answers).flatMap((each) => (each.state === 'known' ? each.value : []));
  const to = (ask: string): readonly PodAnswer[] => answers.filter(({ question }) => question.ask === ask);
  if (to('dns').length === 0 || to('dns').some(({ isRight }) => isRight) || to('peer').some(({ isRight }) => !isRight))
    return undefined;
  return {
    title: 'pods reach each other but not CoreDNS, whose namespace has NetworkPolicies',
    fix: `allow ingress to CoreDNS on UDP and TCP 53 from all namespaces. To find the policy that denies it, run kubectl -n kube-system describe networkpolicy ${podView.value.systemPolicies.slice(0, MOST_POLICIES).join(' ')}`,
  };
}

/**
 * Pods on every node can resolve the name of a service.
 * They ask their own resolver, the DNS cache of their node, and every CoreDNS pod, also on other nodes.
 */
export const podDns: VerifyRule = defineRule({
  code: 'pod-dns',
  place: { subject: 'dns', role: 'symptom' },
  severity: 'error',
  grades: 'a failed DNS cache is a warning if pods still resolve names',
  title: 'names do not resolve from pods on the node',
  why: 'most programs in a cluster find each other by name. Pods on this node fail always, or whenever a broken CoreDNS pod answers',
  fix: 'run kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide, then check the pods of the network plugin and of kube-proxy on the reported nodes',
  judge: (input: VerifyInput) => {
    const caches = brokenCaches(input);
    const titleOfAsked = 'CoreDNS on the node does not answer pods on most nodes';
    const isolation = isolationOf(input);
    const others = judgePodView(input, { asks: ['name', 'dns'], words: lookupWords, titleOfAsked }).map((each) =>
      'evidence' in each ? { ...each, ...isolation } : each,
    );
    // A complaint with its own title is about CoreDNS, which no cache explains.
    return [...caches, ...others.filter((each) => 'title' in each || caches.every(({ node }) => node !== each.node))];
  },
});
