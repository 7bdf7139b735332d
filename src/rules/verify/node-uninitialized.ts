import { initializationAdvice, isUninitialized, UNINITIALIZED_TAINT } from '../../model/cloud-provider.ts';
import { defineRule, judgeSeen, complainOf } from '../rule.ts';
import { ownAddressesOf } from './expected-cluster.ts';
import type { VerifyRule, VerifyInput } from './verify-input.ts';

export const nodeUninitialized: VerifyRule = defineRule({
  code: 'node-uninitialized',
  severity: 'error',
  title: 'no cloud controller has initialised the node',
  why: 'it takes no ordinary pods, even if it is Ready',
  fix: initializationAdvice('NODE', ['of the cluster file']),
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, ({ nodes }) =>
      expected.nodes.flatMap((node) => {
        const fact = nodes[node.name];
        if (fact === undefined || !fact.isReady || !isUninitialized(fact)) return [];
        return complainOf([`it has the taint ${UNINITIALIZED_TAINT}`], {
          node: node.name,
          fix: initializationAdvice(node.name, ownAddressesOf(node)),
        });
      }),
    ),
});
