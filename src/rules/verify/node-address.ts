import type { HostFacts } from '../../facts/host-facts.ts';
import { complainOf, judgeSeen, type Verdict } from '../rule.ts';
import { flagsOf } from './evidence/component-flags.ts';
import { defineIdentityRule, onHost } from './identity-rule.ts';
import { stoppedServices } from './service-stopped.ts';
import type { IdentityInput } from './verify-input.ts';
import { ownAddressesOf, type ExpectedNode } from './expected-cluster.ts';

function judgeKubelet({ processes, units }: HostFacts, own: ExpectedNode): readonly Verdict[] {
  const [name, address] = [own.name, ownAddressesOf(own).join(',')];
  const kubelets = processes.filter((process) => process.name === 'kubelet');
  if (kubelets.length === 0) {
    // The rule `service-stopped` reports a unit that is down. The gate after a join does not look at units.
    if (stoppedServices({ units }).includes('kubelet')) return [];
    return complainOf(['kubelet does not run'], {
      node: name,
      title: `no kubelet shows the address of ${name}`,
      fix: 'on the node, journalctl -u kubelet shows why it ended',
    });
  }
  // /etc/default/kubelet often repeats the flag, and the last one counts.
  const given = kubelets.map(({ args }) => flagsOf(args).get('node-ip')?.at(-1) ?? 'absent');
  return given.includes(address)
    ? []
    : complainOf([`kubelet --node-ip is ${given.join(' and ')}, the node's own address is ${address}`], { node: name });
}

function judgeNodeObject(own: ExpectedNode, { snapshot }: IdentityInput): readonly Verdict[] {
  const [name, address] = [own.name, ownAddressesOf(own).join(',')];
  return judgeSeen(snapshot.cluster, { node: name, what: 'InternalIP' }, ({ nodes }) => {
    const node = nodes[name];
    const found = node?.internalIPs.join(',') ?? '';
    // The rule `node-set` reports a node that is missing in the cluster.
    return node === undefined || found === address
      ? []
      : complainOf(
          [
            'InternalIP of the node is ' +
              (found || (node.hasWrongAddress === true ? 'reported as something that is no IP address' : 'absent')) +
              `, its own address is ${address}`,
          ],
          { node: name },
        );
  });
}

/** The kubelet's `--node-ip` and the InternalIP in the cluster are the node's own address. */
export const nodeAddress = defineIdentityRule({
  code: 'node-address',
  severity: 'error',
  title: 'the cluster knows the node by an address that is not its own',
  why:
    "logs, exec, metrics and the network plugin use the node's InternalIP. " +
    'With a wrong one, they reach another machine or none',
  fix: "set --node-ip in /var/lib/kubelet/kubeadm-flags.env to the node's own address and restart the kubelet",
  judgeNode: (node, input) => [
    ...onHost(node, input, 'arguments of the kubelet', (host) => judgeKubelet(host, node)),
    ...judgeNodeObject(node, input),
  ],
});
