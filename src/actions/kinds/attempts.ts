import { attemptAnnotation, attemptText, type ChangeAttempt, type Topic } from '../../facts/attempts.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { sending } from '../edits/editing.ts';
import type { MeansKind } from '../kind.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';

/**
 * Writes an attempt to the Node, if that is Ready. A node that is not was broken before the change.
 * The step goes on if the API does not take the record, because the change may be what repairs the API.
 */
export interface AttemptNotedAction {
  readonly kind: 'attempt-noted';
  readonly node: string;
  readonly attempt: ChangeAttempt;
  /** A control plane runs it. Otherwise the node does, with the credentials of its kubelet. */
  readonly asAdmin?: true;
}

/** Deletes the attempts of a rollout that has ended. */
export interface AttemptsClosedAction {
  readonly kind: 'attempts-closed';
  readonly topic: Topic;
  readonly nodes: readonly string[];
}

const READY = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}';
const [REQUEST_SECONDS, NOTED_SECONDS] = [5, 15];

export const attemptNotedKind: MeansKind<AttemptNotedAction> = {
  words: ({ node, attempt }) => `note that ${node} ${attempt.hasPassed ? 'works with' : 'gets'} the change`,
  effects: { untriedWrites: 'the action goes on without them' },
  details: () => ({}),
  script: ({ node, attempt, asAdmin }) => {
    const ask = (...words: readonly Word[]): string =>
      asAdmin
        ? kubectl(timeFlag('--request-timeout', REQUEST_SECONDS), ...words)
        : askAsKubelet(REQUEST_SECONDS, ...words);
    const annotation = `${attemptAnnotation(attempt.topic)}=${attemptText(attempt)}`;
    return {
      shell: `note() {
  why=$(${ask('get', 'node', node, '-o', READY)} 2>&1) || return 1
  case $why in *True) ;; *) why='it is not Ready'; return 1 ;; esac
  why=$(${ask('annotate', 'node', node, '--overwrite', annotation)} 2>&1)
}
why=
kw_pause=1 kw_until ${NOTED_SECONDS} 'the API' note > /dev/null ||
  printf '%s: %s\\n' ${quote(`${OWN_WARNING}the Node ${node} has no record of this attempt`)} "$(printf %s "$why" | tail -n 1)"`,
    };
  },
};

export const attemptsClosedKind: MeansKind<AttemptsClosedAction> = {
  words: ({ topic }) => `delete the annotation ${attemptAnnotation(topic)} from the nodes`,
  ...sending({
    edits: ({ topic, nodes }) => [{ edit: 'unannotate', nodes, keys: [attemptAnnotation(topic)] }],
    awaitsWebhooks: true,
  }),
  details: () => ({}),
};
