const LIST_WEBHOOKS = 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations';

/** Texts of the API server. Webhooks and policies come first, because their own messages may contain any words. */
const REMEDIES: readonly (readonly [pattern: RegExp, remedy: (namespace: string, name: string) => string])[] = [
  [
    /failed calling webhook "([a-z\d.-]+)"/,
    (_, name) => `repair the service of the webhook ${name}, or delete its configuration (${LIST_WEBHOOKS})`,
  ],
  [
    /admission webhook "([a-z\d.-]+)" denied/,
    (namespace, name) => `exempt the namespace ${namespace} from the webhook ${name} (${LIST_WEBHOOKS})`,
  ],
  [
    /ValidatingAdmissionPolicy '[^']+' with binding '([a-z\d][a-z\d.-]*)'/,
    (namespace, name) =>
      `exempt the namespace ${namespace} from the policy (kubectl edit validatingadmissionpolicybinding ${name})`,
  ],
  [
    /(?:exceeded|failed) quota: ([a-z\d][a-z\d.-]*)/,
    (namespace, name) => `change or delete the quota (kubectl -n ${namespace} edit resourcequota ${name})`,
  ],
  [
    // A default limit below the pod's request makes the pod invalid, and that message does not name the LimitRange.
    /must be less than or equal to \S+ limit|(?:minimum|maximum) \S+ usage per|limit to request ratio per/,
    (namespace) => `change or delete the LimitRange (kubectl -n ${namespace} edit limitranges)`,
  ],
  [
    /violates PodSecurity/,
    (namespace) => `run kubectl label namespace ${namespace} --overwrite pod-security.kubernetes.io/enforce=privileged`,
  ],
];

/** What to do if the API server rejects a pod in this namespace with this text, as an imperative. */
export function rejectionRemedy(rejection: string, namespace: string): string {
  for (const [pattern, remedy] of REMEDIES) {
    const match = pattern.exec(rejection);
    if (match !== null) return remedy(namespace, match[1] ?? '');
  }
  return 'fix what the API server reports';
}
