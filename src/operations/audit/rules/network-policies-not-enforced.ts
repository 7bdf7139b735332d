import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

const CONTROLLER = 'kube-system/DaemonSet/kube-router-netpol';
/**
 * kubewright applies and deletes it together with the controller.
 * If it exists alone, someone else deleted the controller.
 */
const COMPANION = 'kube-system/kube-router-netpol';

export const networkPoliciesNotEnforced = defineAuditRule({
  code: 'network-policies-not-enforced',
  severity: 'error',
  title: 'network policies are not enforced on every node',
  why:
    'a node without the controller ignores new policies and new pods: ' +
    'pods there are reachable although a policy forbids it',
  fix:
    'run kubectl -n kube-system get pods -l k8s-app=kube-router-netpol -o wide, ' +
    'and read the logs of pods that are not ready. If the DaemonSet is absent, kubewright apply installs it',
  judge: ({ cluster }) => {
    if (cluster === undefined) return [];
    const controller = cluster.workloads[CONTROLLER];
    if (controller === undefined) return COMPANION in cluster.configMaps ? complainOf([`${CONTROLLER} is absent`]) : [];
    const without = Object.keys(cluster.nodes).filter((node) => !controller.podNodes.includes(node));
    if (without.length > 0) return complainOf([`${CONTROLLER} has no pod on ${without.join(', ')}`]);
    return controller.ready < controller.desired
      ? complainOf([`${CONTROLLER}: ${controller.ready} of ${controller.desired} pods are ready`])
      : [];
  },
});
