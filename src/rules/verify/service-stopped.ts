import type { HostFacts } from '../../facts/host-facts.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { complainOf, defineRule, type Verdict } from '../rule.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** Names for people of the services that do not run on a host. Services that were not looked at do not count. */
export function stoppedServices({ units }: Pick<HostFacts, 'units'>): readonly string[] {
  return Object.entries(NODE_SERVICES).flatMap(([name, unit]) =>
    units[unit] !== undefined && !RUNNING.includes(units[unit].active) ? [name] : [],
  );
}

const RUNNING: readonly string[] = ['active', 'reloading'];

function judgeServices({ name: node }: ExpectedNode, host: HostFacts): readonly Verdict[] {
  return stoppedServices(host).flatMap((name) => {
    const unit = NODE_SERVICES[name as keyof typeof NODE_SERVICES];
    const { active = '', enabled = '' } = host.units[unit] ?? {};
    return complainOf([`${unit} is ${active}${enabled === 'enabled' ? '' : `, and ${enabled || 'not enabled'}`}`], {
      node,
      title: `${name} does not run on ${node}`,
    });
  });
}

/** containerd, the kubelet and the API proxy run on every node. */
export const serviceStopped: VerifyRule = defineRule({
  code: 'service-stopped',
  severity: 'error',
  title: 'a service of the node does not run',
  why: 'no pod starts on the node, and after some time Kubernetes moves its pods to other nodes',
  fix:
    'run kubewright apply, which starts it again. ' +
    'On the node, systemctl status and journalctl -u with the name of the service show why it ended',
  command: 'kubewright apply',
  probes: () => Object.values(NODE_SERVICES).map((unit) => ({ probe: 'unit', unit }) as const),
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) => onHost(node, input, 'services', (host) => judgeServices(node, host))),
});
