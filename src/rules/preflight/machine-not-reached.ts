import { hostOfNode } from '../../facts/observed.ts';
import type { Verdict } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { complainOfUnseen, isMember } from './evidence/unseen-strangers.ts';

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
    ...complainOfUnseen(view, ({ code }) => code !== 'sudo-refused'),
  ],
});
