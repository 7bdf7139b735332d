import type { ClusterWarning } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule, Explanation, FailureEvidence } from './cause.ts';

const LIST_WEBHOOKS = 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations';

/** Error texts of the API server for each kind of rejection. */
const REJECTIONS: readonly {
  readonly pattern: RegExp;
  readonly say: (who: string, why: string) => string;
  readonly remedy: string;
}[] = [
  {
    pattern: /failed calling webhook "([^"]+)":\s*(.*)/,
    say: (who, why) => `webhook ${who} does not answer, so the API server rejects %: ${lastPart(why)}`,
    remedy:
      'repair the service of the webhook, or delete its configuration ' +
      `(${LIST_WEBHOOKS}), then run the command again`,
  },
  {
    pattern: /admission webhook "([^"]+)" denied the request:?\s*(.*)/,
    say: (who, why) => `webhook ${who} rejects %: ${why}`,
    remedy:
      'exempt the namespace from the webhook, or delete its configuration ' +
      `(${LIST_WEBHOOKS}), then run the command again`,
  },
  {
    pattern: /exceeded quota: ([^,]+),?\s*(.*)/,
    say: (who, why) => `quota ${who} rejects %: ${why}`,
    remedy: 'raise the quota (kubectl get resourcequotas -A), then run the command again',
  },
  {
    pattern: /violates (PodSecurity "[^"]+"):?\s*(.*)/,
    say: (who, why) => `${who} rejects %: ${why}`,
    remedy: 'give the namespace the label pod-security.kubernetes.io/enforce=privileged, then run the command again',
  },
];

export const podsRejectedCause: CauseRule = {
  code: 'pods-rejected',
  meaning: 'a webhook, a quota or a policy of the cluster rejects pods or other objects',
  remedy: 'change what rejects them, then run the command again',
  explain: (evidence) => explainWarnings(evidence) ?? explainOutput(evidence),
};

/** Explains why the control plane could not create the pods of a workload. */
function explainWarnings({ facts }: FailureEvidence): Explanation | undefined {
  const failed = facts.warnings.filter(({ reason }) => reason.startsWith('FailedCreate')).toReversed();
  for (const warning of failed) {
    const explained = rejectionIn(warning.message, `the pods of ${warning.object}`);
    if (explained !== undefined) return { ...explained, seen: [shown(warning)] };
  }
  return undefined;
}

/** Explains why the step itself could not create an object. */
function explainOutput({ output }: FailureEvidence): Explanation | undefined {
  for (const line of output.toReversed()) {
    const explained = rejectionIn(line, 'what kubewright applies');
    if (explained !== undefined) return explained;
  }
  return undefined;
}

function rejectionIn(text: string, rejected: string): Explanation | undefined {
  for (const { pattern, say, remedy } of REJECTIONS) {
    const [, who, why = ''] = pattern.exec(text) ?? [];
    if (who !== undefined) return { what: say(who, why).replace('%', () => rejected), remedy };
  }
  return undefined;
}

/** Go errors start with the operation and end with the reason. */
function lastPart(why: string): string {
  return /(?:service "[^"]+" not found|no endpoints available for service "[^"]+"|[^:]+)$/.exec(why)?.[0].trim() ?? why;
}

function shown({ object, reason, message }: ClusterWarning): string {
  return `${object}: ${reason}: ${message}`;
}
