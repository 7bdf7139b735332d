import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

const COREDNS = /coredns|kube-dns/;

export const corednsOnOneNode = defineAuditRule({
  code: 'coredns-on-one-node',
  severity: 'warning',
  title: "the cluster's DNS depends on one machine",
  why: 'when that machine fails, no name resolves in the whole cluster for five minutes or more',
  fix:
    'when two nodes are Ready, restart the reported Deployment with kubectl rollout restart. ' +
    'If it has only one replica, scale it to two first',
  isRepaired: true,
  grades: 'an error if no pod is ready',
  judge: ({ cluster }) => {
    if (cluster === undefined || Object.keys(cluster.nodes).length < 2) return [];
    return Object.entries(cluster.workloads).flatMap(([name, { labels, podNodes, desired, ready }]) => {
      if (
        !name.includes('/Deployment/') ||
        !(COREDNS.test(name) || labels['k8s-app'] === 'kube-dns') ||
        /autoscaler/.test(name)
      )
        return [];
      const hosts = [...new Set(podNodes)].filter((node) => node in cluster.nodes);
      if (ready === 0) return complainOf([`${name}: 0 of ${desired} pods are ready`], { severity: 'error' });
      if (hosts.length > 1) return [];
      const evidence = [
        `${name}: ${podNodes.length === 1 ? 'its one pod runs' : `all ${podNodes.length} pods run`} ` +
          `on ${hosts.join(', ') || 'no node'}`,
      ];
      // Without a second pod or a second Ready node, a restart would only interrupt DNS.
      const canSpread = desired > 1 && Object.values(cluster.nodes).filter(({ isReady }) => isReady).length > 1;
      return complainOf(evidence, canSpread ? { repair: { kind: 'restart-workload', workload: name } } : {});
    });
  },
});
