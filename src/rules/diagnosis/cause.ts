import type { TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';
import type { Subject } from '../subjects.ts';

/** A failure, as one node shows it. */
export interface FailureEvidence {
  readonly node: string;
  /** The error and the last lines of the failed script. Empty for a node on which it did not run. */
  readonly output: readonly string[];
  readonly facts: TroubleFacts;
}

/** Why something failed, and what to do about it: a line each. */
export interface Cause {
  /** Stable, such as `disk-full`. */
  readonly code: string;
  readonly node: string;
  readonly what: string;
  readonly remedy: string;
  /** Lines that show the cause, if the output of the failure does not. */
  readonly seen: readonly string[];
  /** Set if it says only what fails. A broken condition of the node may then be the reason. */
  readonly fails?: readonly Subject[];
}

/** The explanation of a rule. `remedy` is set if it is more exact than the rule's own. */
export interface Explanation {
  readonly what: string;
  readonly remedy?: string;
  readonly seen?: readonly string[];
}

/** One reason for failures. Pure. */
export interface CauseRule extends Pick<Cause, 'fails'> {
  readonly code: string;
  /** What has happened, for the docs. */
  readonly meaning: string;
  /** Imperative, for a person at a shell. */
  readonly remedy: string;
  readonly explain: (evidence: FailureEvidence) => Explanation | undefined;
}

const SERVICES = ['containerd.service', 'kubelet.service'];

/**
 * Describes a node when no cause is known: the state of its services, their last log lines,
 * and the containers that ended.
 */
export function troubleLines({
  node,
  facts: { services, kubeletLog, runtimeLog, ended, late = [], unread = [] },
}: FailureEvidence): readonly string[] {
  const states = SERVICES.flatMap((name) => {
    const state = services[name];
    return state === undefined || state.load === 'not-found' ? [] : [`${name} is ${state.active}`];
  });
  return [
    ...(states.length === 0 ? [] : [`${node}: ${states.join(', ')}`]),
    ...runtimeLog.slice(-1).map((line) => `${node}: containerd: ${line}`),
    ...kubeletLog.slice(-1).map((line) => `${node}: kubelet: ${line}`),
    ...ended
      .filter(({ exitCode }) => exitCode !== 0)
      .map(
        ({ name, exitCode, log }) =>
          `${node}: ${name} ended with exit code ${exitCode}: ${log.at(-1) ?? 'it logged nothing'}`,
      ),
    ...(late.length === 0 ? [] : [`${node}: these checks did not end in time: ${late.join(', ')}`]),
    ...(unread.length === 0 ? [] : [`kubewright could not read all ${unread.join(' and ')}, so it may miss the cause`]),
  ];
}
