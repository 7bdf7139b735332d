import type { NodeWorkloadsJson } from '../../contract/workloads.ts';
import type { NodeVerdict } from '../../facts/workloads/judge-maintenance.ts';
import { idOf } from '../../facts/workloads/workload-facts.ts';

type Verdict = Pick<NodeVerdict, 'node' | 'moves' | 'concerns'> & Pick<NodeWorkloadsJson, 'operation'>;

export function workloadsJson({ node, operation, moves, concerns }: Verdict): NodeWorkloadsJson {
  return {
    node,
    operation,
    moves: moves.map((pod) => ({
      pod: idOf(pod),
      owner: `${pod.controller?.kind ?? ''}/${pod.controller?.name ?? ''}`,
    })),
    concerns: concerns.map(({ needs, ...concern }) => ({
      ...concern,
      ...(needs !== undefined && { allow: `${needs}=${node}` }),
    })),
  };
}
