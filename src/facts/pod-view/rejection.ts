/** How the API server says that a webhook did not answer (apiserver, admission/plugin/webhook). */
const UNANSWERED = 'failed calling webhook';
/** How it says that a webhook, a ValidatingAdmissionPolicy, Pod Security, a quota or a LimitRange has decided. */
const DENIED =
  'denied the request|denied request|violates PodSecurity|(exceeded|failed) quota|usage per (Container|Pod)|limit to request ratio';

/** Also an extended regular expression for `grep`. */
export const OF_ADMISSION = `${UNANSWERED}|${DENIED}`;

/** A filter for the errors of kubectl. A policy may write many lines, and the first ones have its name. */
export const WITHOUT_WARNINGS = "sed '/^Warning: /d' | head -c 2000";

/** Undefined if admission is not the reason. The first match counts, because a policy's own words follow it. */
export function rejecterOf(text: string): 'policy' | 'silent-webhook' | undefined {
  const [words] = new RegExp(OF_ADMISSION).exec(text) ?? [];
  if (words === undefined) return undefined;
  return words === UNANSWERED ? 'silent-webhook' : 'policy';
}
