import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import { PROBE_NAMESPACE } from '../../facts/pod-view/probe-manifest.ts';
import { GONE_WITHIN_SECONDS } from '../../facts/pod-view/take-namespace.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** Pods of users may take minutes to end. */
const STUCK_AFTER_SECONDS = 600;
const SHOWN = 10;

function evidenceOf({ endingNamespaces = [] }: PodViewFacts, now: Date): readonly string[] {
  const stuck = endingNamespaces.filter(
    ({ name, since }) =>
      now.getTime() - Date.parse(since) >=
      1000 * (name.startsWith(PROBE_NAMESPACE) ? GONE_WITHIN_SECONDS : STUCK_AFTER_SECONDS),
  );
  const lines = stuck.map(
    ({ name, since, why }) =>
      `namespace ${name} was deleted at ${since}: ${why || 'the controller manager gives no reason'}`,
  );
  return lines.length > SHOWN ? [...lines.slice(0, SHOWN), `and ${lines.length - SHOWN} more`] : lines;
}

/** Deleted namespaces go away. */
export const namespaceStuck: VerifyRule = defineRule({
  code: 'namespace-stuck',
  severity: 'warning',
  title: 'a namespace stays Terminating',
  why: 'its name cannot be used again, and tools that wait for its deletion hang',
  fix:
    'the evidence names what keeps it. ' +
    'Repair that API or the controller of that finalizer, or remove them if their software is gone',
  judge: ({ podView, now }: VerifyInput) =>
    judgeSeen(podView, { what: 'deleted namespaces' }, (seen) => complainOf(evidenceOf(seen, now))),
});
