import type { Action } from '../../../actions/action.ts';

export const repairExamples: readonly Action[] = [
  { kind: 'tokens-absent', ids: ['abcdef', 'ghijkl'] },
  {
    kind: 'workload-variables-absent',
    workload: 'kube-system/DaemonSet/kube-proxy',
    variables: ['HTTP_PROXY', 'NO_PROXY'],
  },
];
