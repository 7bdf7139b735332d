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
