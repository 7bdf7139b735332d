import type { NodeFact } from '../../facts/cluster-facts.ts';

/** `verify` and the audit have this rule in common, and judge different facts. */
export const apiUnservedTexts = {
  code: 'api-unserved',
  severity: 'warning',
  title: 'a registered API does not answer',
  why:
    'while the API does not answer, namespaces cannot be deleted. ' +
    'If it is an API for metrics, autoscaling and kubectl top stop too',
  fix:
    'repair the service behind the API. ' +
    'If its software was removed, delete the reported APIService with kubectl delete',
} as const;

/** `verify` and the audit describe this fault with the same words. */
export const EARLY_CERTIFICATE = {
  code: 'certificate-not-yet-valid',
  severity: 'error',
  title: 'a certificate is not valid yet',
  why: 'nobody accepts it before that time. It was probably signed on a control plane whose clock was ahead',
} as const;

/** kubewright's approvers check for requests at least once a minute. */
const PATIENCE_MS = 120_000;

/**
 * Describes the problem with a kubelet's request for a serving certificate.
 * Undefined if there is none, or if the request is new.
 */
export function openRequest({ servingRequest }: NodeFact, now: Date): string | undefined {
  if (servingRequest === undefined) return undefined;
  const { name, state, since } = servingRequest;
  if (state === 'denied') return `its request ${name} for a serving certificate was denied`;
  return now.getTime() - Date.parse(since) < PATIENCE_MS
    ? undefined
    : `its request ${name} for a serving certificate has been pending since ${since}`;
}

export const WHY_CERTIFICATE =
  'the kubelet has no serving certificate, or will soon have none. ' +
  'kubectl logs, exec and port-forward then fail for pods on that node, and metrics-server has no metrics of it';

export const FIX_REQUEST =
  'compare the names and addresses in the request with those of the node, ' +
  'then run kubectl certificate approve REQUEST. In a kubewright cluster, ' +
  'journalctl -u kubewright-kubelet-approver on a control plane shows why it was not approved';
