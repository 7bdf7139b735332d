import { hostOfNode } from '../../facts/observed.ts';
import type { Verdict } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { complainOfUnseen, isMember } from './evidence/unseen-strangers.ts';
import { isPrivateAddress } from '../../model/public-address.ts';
import type { PreflightView } from './preflight-input.ts';

export const machineNotReached = definePreflightRule({
  code: 'machine-not-reached',
  severity: 'error',
  grades: 'if the machine is already a node, kubewright reports that it was not seen, and continues with the others',
  title: 'the machine is unreachable',
  why: 'kubewright cannot change it, and steps that need it would never start',
  fix: 'check that the machine is on, and check its address, the SSH key and the host key',
  judge: (view) => [
    ...view.nodes.flatMap(({ name }): readonly Verdict[] => {
      const host = hostOfNode(view.snapshot, name);
      return host.state !== 'known' && isMember(view, name) ? [{ node: name, what: 'the machine', why: host.why }] : [];
    }),
    ...complainOfUnseen(view, ({ code }) => code !== 'sudo-refused').map((verdict) => withOtherWay(verdict, view)),
  ],
});

/** A silent private address may be right for the nodes, and out of the workstation's reach. */
function withOtherWay(verdict: Verdict, { nodes, snapshot }: PreflightView): Verdict {
  const node = nodes.find(({ name }) => name === verdict.node);
  if (node === undefined || !('fix' in verdict) || !isPrivateAddress(node.address)) return verdict;
  const host = hostOfNode(snapshot, node.name);
  if (host.state === 'known' || host.mayPass !== true || !host.why.includes(`(${node.address}`)) return verdict;
  const otherWay = 'if only other nodes reach this address, set ssh.host of the node, or spec.ssh.jump';
  return { ...verdict, fix: `${otherWay}. Otherwise, ${verdict.fix}` };
}
