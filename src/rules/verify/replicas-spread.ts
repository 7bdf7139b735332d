import type { WorkloadFact } from '../../facts/cluster-facts.ts';
import { takesDns } from '../../facts/coredns-state.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { lostNodes } from './lost-nodes.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const COREDNS = 'kube-system/Deployment/coredns';
const REPLICAS = 2;

const RESTART = 'when two nodes are Ready, run kubectl -n kube-system rollout restart deployment';

const DOWN = {
  title: 'a service that every node needs does not run',
  fix:
    'run kubewright apply, which restores its objects. ' +
    'If its pods still fail, read kubectl describe and kubectl logs for them',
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
  severity: 'error',
  title: 'a service that every node needs depends on one node',
  why: 'without a ready pod of it, the whole cluster has no names or metrics',
  fix: 'when two nodes are Ready, restart the reported Deployment with kubectl rollout restart',
  judge: ({ snapshot, expected, parts }: VerifyInput) =>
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
            lostNodes({ snapshot, expected }),
          ),
        );
    }),
});
