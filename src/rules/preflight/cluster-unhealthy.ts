import { standingOf } from '../../facts/standing.ts';
import type { Verdict } from '../rule.ts';
import type { PreflightView } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const clusterUnhealthy = definePreflightRule({
  code: 'cluster-unhealthy',
  severity: 'notice',
  title: 'the running cluster is not healthy',
  why:
    'control planes can join only while every etcd member votes and is healthy, so the run waits for that. ' +
    'kubeadm upgrades only while all control planes are Ready',
  fix: 'run kubectl get nodes and etcdctl endpoint health --cluster, repair what is down, then run the command again',
  judge: (view) => {
    const fresh = view.fresh;
    if (view.upgrade !== undefined) return [...sickMembers(view), ...sickNodes(view)];
    if (fresh.length === 0) return [];
    return [...(fresh.some(({ node }) => node.role === 'control-plane') ? sickMembers(view) : []), ...sickNodes(view)];
  },
});

/** Judges only nodes that have joined, because kubewright repairs interrupted joins first. */
function sickMembers({ nodes, snapshot }: PreflightView): readonly Verdict[] {
  if (snapshot.cluster.state !== 'known') return [];
  const { etcdMembers } = snapshot.cluster.value;
  if (etcdMembers.state !== 'known') return [{ what: 'members of etcd', why: etcdMembers.why }];
  const joined = new Set(nodes.filter((node) => standingOf(node, snapshot) !== 'new').map(({ name }) => name));
  const sick = etcdMembers.value.filter(
    ({ name, isHealthy, isLearner }) => joined.has(name) && !isHealthy && !isLearner,
  );
  return sick.map(({ name }) => ({
    node: name,
    evidence: [`its etcd member is not healthy, and there are ${etcdMembers.value.length} members`],
  }));
}

function sickNodes({ snapshot }: PreflightView): readonly Verdict[] {
  if (snapshot.cluster.state !== 'known') return [];
  const sick = Object.values(snapshot.cluster.value.nodes).filter(({ isReady }) => !isReady);
  return sick.map(({ name }) => ({
    node: name,
    title: 'the node is not Ready',
    evidence: ['its condition Ready is not True'],
  }));
}
