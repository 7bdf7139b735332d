import { ADMIN_CONF, KUBELET_CONF, KUBERNETES_DIR } from '../../facts/kubernetes-paths.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { complainOf } from '../rule.ts';
import { endpointServer, ownServer, type ExpectedCluster, type ExpectedNode } from './expected-cluster.ts';
import { defineIdentityRule, onHost } from './identity-rule.ts';

const CONTROLLER_MANAGER_CONF = `${KUBERNETES_DIR}/controller-manager.conf`;
const SCHEDULER_CONF = `${KUBERNETES_DIR}/scheduler.conf`;

/** Kubeconfigs of a node of this role. */
export function kubeconfigsOf(role: ExpectedNode['role']): readonly string[] {
  return role === 'worker' ? [KUBELET_CONF] : [ADMIN_CONF, CONTROLLER_MANAGER_CONF, KUBELET_CONF, SCHEDULER_CONF];
}

/** kubeadm lets components on a control plane use its own API server. Everything else uses the endpoint. */
export function expectedServer(path: string, node: ExpectedNode, expected: ExpectedCluster): string {
  return node.role === 'worker' || path === ADMIN_CONF ? endpointServer(expected) : ownServer(node);
}

function judgeKubeconfig(
  path: string,
  { kubeconfigs }: HostFacts,
  node: ExpectedNode,
  expected: ExpectedCluster,
): readonly string[] {
  const found = kubeconfigs[path]?.server ?? 'absent';
  const server = expectedServer(path, node, expected);
  return found === server ? [] : [`server in ${path} is ${found}, expected ${server}`];
}

/** Each kubeconfig of a node names the right server. */
export const kubeconfigServer = defineIdentityRule({
  code: 'kubeconfig-server',
  severity: 'error',
  title: 'a kubeconfig of the node names the wrong API server',
  why: 'programs that use it depend on another machine. If that machine is down, moved or removed, this node fails too',
  fix: 'correct the server in the reported file, and restart the kubelet or the static pod that uses it',
  probes: ({ role }) => kubeconfigsOf(role).map((path) => ({ probe: 'kubeconfig', path }) as const),
  judgeNode: (node, input) =>
    onHost(node, input, 'kubeconfigs', (host) =>
      complainOf(
        kubeconfigsOf(node.role).flatMap((path) => judgeKubeconfig(path, host, node, input.expected)),
        { node: node.name },
      ),
    ),
});
