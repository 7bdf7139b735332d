import type { CauseRule } from './cause.ts';

export const podsUnscheduledCause: CauseRule = {
  code: 'pods-unscheduled',
  meaning: 'no node accepts a pod that the cluster needs',
  remedy: 'add a node, or change taints and requests so that one fits, then run the command again',
  explain: ({ output, facts: { warnings } }) => {
    const warning = warnings.findLast(
      ({ reason, object }) =>
        reason === 'FailedScheduling' && output.some((line) => line.includes(object.replace('Pod/', ''))),
    );
    return warning && { what: `${warning.object.replace('Pod/', 'pod ')} has no node: ${warning.message}` };
  },
};
