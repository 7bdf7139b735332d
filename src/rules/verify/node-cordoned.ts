import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const fixFor = (node: string): string => `if nobody works on the node any more: kubectl uncordon ${node}`;

export const nodeCordoned: VerifyRule = defineRule({
  code: 'node-cordoned',
  severity: 'notice',
  title: 'the node is cordoned (SchedulingDisabled)',
  why: 'running pods stay there, but the node gets no new ones',
  fix: fixFor('NODE'),
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, ({ nodes }) =>
      expected.nodes.flatMap(({ name }) =>
        nodes[name]?.isCordoned === true
          ? complainOf(['its spec.unschedulable is true'], { node: name, fix: fixFor(name) })
          : [],
      ),
    ),
});
