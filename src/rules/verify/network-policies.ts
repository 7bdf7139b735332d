import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { defaultsVersionOf } from '../../model/defaults-version.ts';
import type { DefaultsVersion } from '../../model/defaults-version.ts';
import { enforcesPolicies } from '../../model/network-policy.ts';
import type { Verdict } from '../rule.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import { lostNodes } from './lost-nodes.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const CONTROLLER = 'kube-system/DaemonSet/kube-router-netpol';

/** Reads the version of the defaults that `apply` recorded in the cluster. If the record cannot be read, it is version 1. */
function recordedDefaults({ configMaps }: ClusterFacts): DefaultsVersion {
  try {
    const record = JSON.parse(configMaps['kube-system/kubewright']?.['applied.json'] ?? '{}') as { readonly defaults?: unknown } | null;
    return defaultsVersionOf(record?.defaults);
  } catch (cause) {
    if (cause instanceof SyntaxError) return 1;
    throw cause;
  }
}

function judgeController(controller: WorkloadFact | undefined, nodes: readonly { readonly name: string }[], lost: readonly string[]): readonly Verdict[] {
  if (controller === undefined) return complainOf([`${CONTROLLER} is absent`]);
  const without = nodes.filter(({ name }) => !controller.podNodes.includes(name));
  return [
    ...without.flatMap(({ name }) => complainOf([`${CONTROLLER} has no pod there`], { node: name })),
    ...complainOf(
      without.length === 0 && controller.ready + lost.length < controller.desired ? [`${CONTROLLER} has ${controller.ready} pods ready, ${controller.desired} are needed`] : [],
    ),
  ];
}

/** If the cluster enforces NetworkPolicies, their controller runs on every node. */
export const networkPolicies: VerifyRule = defineRule({
  code: 'network-policies',
  severity: 'error',
  title: 'network policies are not enforced everywhere',
  why: 'a node without the controller ignores new policies and new pods: pods there are reachable although a policy forbids it',
  fix: 'run kubectl -n kube-system get pods -l k8s-app=kube-router-netpol -o wide, and read the logs of pods that are not ready. If the DaemonSet is absent, kubewright apply installs it',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the controller of network policies' }, (cluster) =>
      enforcesPolicies(expected.network, recordedDefaults(cluster)) ? judgeController(cluster.workloads[CONTROLLER], expected.nodes, lostNodes({ snapshot, expected })) : [],
    ),
});
