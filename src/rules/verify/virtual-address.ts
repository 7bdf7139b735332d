import { hostOfNode } from '../../facts/observed.ts';
import { holds, interfaceFor } from '../../facts/virtual-address.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { complainOf, defineRule, type Verdict } from '../rule.ts';
import { controlPlanesOf } from './expected-cluster.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';
import { hostsSeen } from './evidence/reach-of-hosts.ts';

const SEVERAL = {
  title: 'several nodes hold the virtual address',
  fix:
    'let VRRP (IP protocol 112) pass between the control planes, in their firewalls and in the network. ' +
    'Many clouds drop it: use spec.endpoint.external with a load balancer there',
};

const DROPPED = {
  title: 'the network does not deliver packets for the virtual address',
  fix:
    "allow the address in your provider's network. " +
    'Most clouds cannot: use spec.endpoint.external with a load balancer there',
};

/** The holder always reaches itself. A witness is in the network of the address, and reaches the holder's own one. */
function judgeDelivery(address: string, holder: string, input: VerifyInput): readonly Verdict[] {
  const evidence = hostsSeen(input).flatMap(([node, { apis, virtualAddress: answer }]) => {
    const [host, direct] = [hostOfNode(input.snapshot, node), apis[holder]];
    const isNear = host.state === 'known' && interfaceFor(host.value, address, '') !== undefined;
    const isWitness = isNear && direct?.state === 'known' && direct.value.isReady;
    if (!isWitness || answer?.state !== 'known' || answer.value.isReady) return [];
    return [`${node} gets no answer at ${address}, which ${holder} holds: ${answer.value.detail}`];
  });
  return complainOf(evidence, DROPPED);
}

function judgeHolders(address: string, input: VerifyInput): readonly Verdict[] {
  const { expected, snapshot } = input;
  const seen = expected.nodes.map((node) => ({ node, host: hostOfNode(snapshot, node.name) }));
  const holders = seen.flatMap(({ node, host }) =>
    host.state === 'known' && holds(host.value, address) ? [node] : [],
  );
  const evidence = holders.map(({ name }) => `${name} holds ${address}`);
  if (holders.length > 1) return complainOf(evidence, SEVERAL);
  if (holders[0]?.role === 'worker')
    return complainOf(evidence, {
      node: holders[0].name,
      title: 'a worker holds the virtual address',
      fix: 'remove the address from the worker',
    });
  if (holders[0] !== undefined) return judgeDelivery(address, holders[0].name, input);
  // A control plane that was not seen may be the holder. It is reported as unknown.
  const isAnyUnseen = seen.some(({ node, host }) => node.role === 'control-plane' && host.state !== 'known');
  return isAnyUnseen ? [] : complainOf([`no control plane has ${address}`]);
}

function judgeCandidates(input: VerifyInput): readonly Verdict[] {
  return controlPlanesOf(input.expected).flatMap((node) =>
    onHost(node, input, 'the virtual address', ({ units }) => {
      const active = units[VIRTUAL_ADDRESS_UNIT]?.active ?? 'absent';
      const complaint = { node: node.name, title: `${node.name} cannot take over the virtual address` };
      return active === 'active' || active === 'reloading'
        ? []
        : complainOf([`${VIRTUAL_ADDRESS_UNIT} is ${active}`], complaint);
    }),
  );
}

/** Exactly one control plane holds the virtual address, and every other one could take it. */
export const virtualAddress: VerifyRule = defineRule({
  code: 'virtual-address',
  severity: 'error',
  title: 'no control plane holds the virtual address',
  why:
    'people and outside programs reach the API at this address. ' +
    'Their connections break unless exactly one control plane holds it, and another one can take over',
  fix:
    'run kubewright apply, which starts keepalived. A control plane holds the address only ' +
    `while its API server is ready. On the node, journalctl -u ${VIRTUAL_ADDRESS_UNIT} shows more`,
  command: 'kubewright apply',
  probes: ({ role }) => (role === 'worker' ? [] : [{ probe: 'unit', unit: VIRTUAL_ADDRESS_UNIT }]),
  judge: (input: VerifyInput) =>
    input.expected.virtualAddress === undefined
      ? []
      : [...judgeHolders(input.expected.virtualAddress, input), ...judgeCandidates(input)],
});
