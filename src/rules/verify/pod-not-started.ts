import { defineRule, complainOf, judgeSeen } from '../rule.ts';
import type { VerifyRule, VerifyInput } from './verify-input.ts';

/** A pod that is only late has no obstacle. The rules that ask it report that as unknown. */
export const podNotStarted: VerifyRule = defineRule({
  code: 'pod-not-started',
  severity: 'error',
  title: 'a new pod cannot start on the node',
  why: 'running pods stay, but new ones probably fail there in the same way',
  fix:
    'if a change of the cluster file caused it, undo that and run kubewright apply. ' +
    'Otherwise read journalctl -u containerd -u kubelet on the node',
  judge: ({ podView }: VerifyInput) =>
    judgeSeen(podView, { what: 'whether the cluster takes new pods' }, ({ probePods }) =>
      probePods.flatMap(({ node, obstacle }) =>
        complainOf(obstacle === undefined || node === '' ? [] : [`its probe pod did not start: ${obstacle}`], { node }),
      ),
    ),
});
