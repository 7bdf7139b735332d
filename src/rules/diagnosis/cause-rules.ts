import type { Cause, CauseRule, FailureEvidence } from './cause.ts';
import {
  diskFullCause,
  kubeletFlagsCause,
  kubeletStoppedCause,
  nodeNotReadyCause,
  portTakenCause,
  runtimeStoppedCause,
} from '../machine/machine-causes.ts';
import {
  containerEndsCause,
  finalizerStaysCause,
  podsRejectedCause,
  podsUnscheduledCause,
  redirectDeniedCause,
  registrySilentCause,
} from '../addons/pod-causes.ts';
import { etcdRolledBackCause, kubeletCauses, newVersionFailsCause, surroundingCauses } from './text-causes.ts';

/**
 * All known causes, the most certain first. A full disk also stops services,
 * and a stopped service also ends containers.
 */
export const causeRules: readonly CauseRule[] = [
  etcdRolledBackCause,
  finalizerStaysCause,
  diskFullCause,
  newVersionFailsCause,
  portTakenCause,
  kubeletFlagsCause,
  ...kubeletCauses,
  redirectDeniedCause,
  registrySilentCause,
  podsRejectedCause,
  runtimeStoppedCause,
  ...surroundingCauses,
  kubeletStoppedCause,
  containerEndsCause,
  podsUnscheduledCause,
  nodeNotReadyCause,
];

/** Only a few lines: the raw output follows them, and people see only the last lines of everything. */
const MOST_SEEN = 3;

/** Returns the most certain cause that any of the nodes shows, or undefined. */
export function findCause(
  allEvidence: readonly FailureEvidence[],
  rules: readonly CauseRule[] = causeRules,
): Cause | undefined {
  for (const { code, remedy, explain, fails } of rules) {
    for (const evidence of allEvidence) {
      const found = explain(evidence);
      if (found !== undefined)
        return {
          code,
          node: evidence.node,
          what: found.what,
          remedy: found.remedy ?? remedy,
          seen: (found.seen ?? []).slice(-MOST_SEEN),
          ...(fails !== undefined && { fails }),
        };
    }
  }
  return undefined;
}
