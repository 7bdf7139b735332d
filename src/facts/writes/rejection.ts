import { RESTORE_GATE } from '../restore-gate.ts';
import type { RejectionCause } from './api-write.ts';

/** An answer of the API server that comes from admission. */
export interface Rejection {
  readonly cause: RejectionCause;
  /** What to do, as an imperative. */
  readonly remedy: string;
}

const LIST_WEBHOOKS = 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations';
const exempted = (namespace: string | undefined): string =>
  namespace === undefined ? 'these objects' : `the namespace ${namespace}`;

type Remedy = (name: string, namespace: string | undefined) => string;

/** Texts of the API server. Webhooks and policies come first, because their own messages may contain any words. */
const REJECTIONS: readonly (readonly [RegExp, RejectionCause, Remedy])[] = [
  [
    /admission webhook "([a-z\d.-]+)" denied/,
    'policy',
    (name, namespace) => `exempt ${exempted(namespace)} from the webhook ${name} (${LIST_WEBHOOKS})`,
  ],
  [
    new RegExp(`ValidatingAdmissionPolicy '${RESTORE_GATE}' `),
    'policy',
    () => 'finish the restore, which still holds new pods: run it again, or run kubewright apply',
  ],
  [
    /ValidatingAdmissionPolicy '[^']+' with binding '([a-z\d][a-z\d.-]*)' denied/,
    'policy',
    (name, namespace) =>
      `exempt ${exempted(namespace)} from the policy (kubectl edit validatingadmissionpolicybinding ${name})`,
  ],
  [
    // The policy itself is broken, for example because the kind of its parameters is gone.
    /ValidatingAdmissionPolicy '([a-z\d][a-z\d.-]*)' denied/,
    'policy',
    (name) => `repair or delete the policy (kubectl edit validatingadmissionpolicy ${name})`,
  ],
  [
    /\bpolicy ['"]([a-z\d][a-z\d.-]*)['"] (?:with binding '[^']+' )?denied/,
    'policy',
    (name) => `repair or delete the policy (kubectl edit mutatingadmissionpolicy ${name})`,
  ],
  [
    /failed calling webhook "([a-z\d.-]+)"/,
    'no-answer',
    (name) =>
      `repair the service of the webhook ${name}, or set its failurePolicy to Ignore until it works (${LIST_WEBHOOKS})`,
  ],
  [
    /(?:exceeded|failed) quota: ([a-z\d][a-z\d.-]*)/,
    'plugin',
    (name, namespace = '') => `change or delete the quota (kubectl -n ${namespace} edit resourcequota ${name})`,
  ],
  [
    // A default limit below the pod's request makes the pod invalid, and that message does not name the LimitRange.
    /must be less than or equal to \S+ limit|(?:minimum|maximum) \S+ usage per|limit to request ratio per/,
    'plugin',
    (_, namespace = '') => `change or delete the LimitRange (kubectl -n ${namespace} edit limitranges)`,
  ],
  [
    /violates PodSecurity/,
    'plugin',
    (_, namespace = '') =>
      `run kubectl label namespace ${namespace} --overwrite pod-security.kubernetes.io/enforce=privileged`,
  ],
  [/no PriorityClass with name ([a-z\d][a-z\d.-]*) was found/, 'plugin', (name) => `create the PriorityClass ${name}`],
];

/** Undefined for every other failure, such as missing rights or a busy API server. */
export function rejectionIn(message: string, namespace: string | undefined): Rejection | undefined {
  for (const [pattern, cause, remedy] of REJECTIONS) {
    const match = pattern.exec(message);
    if (match !== null) return { cause, remedy: remedy(match[1] ?? '', namespace) };
  }
  return undefined;
}

/** For an object that exists. It has outlived its namespace if somebody has removed the finalizer of that. */
export function orphanIn(message: string): Rejection | undefined {
  const [, name] = /^namespaces "([a-z\d-]+)" not found/.exec(message) ?? [];
  if (name === undefined) return undefined;
  return {
    cause: 'plugin',
    remedy: `run kubectl create namespace ${name}, because objects have outlived it. To delete them, delete it again`,
  };
}
