import type { Complaint } from '../../../../rules/rule.ts';
import type { AuditView } from '../audit-view.ts';
import { severityOfNamed, whomServerNames } from './servers.ts';
import type { CLUSTER_INFO, KUBE_PROXY_KUBECONFIG } from '../../../../facts/shared-names.ts';
import { valuesOf, type SharedValue } from './shared-documents.ts';

/** When a server that names one machine has another severity than warning. */
export const GRADES_OF_SERVERS =
  'an error if the machine does not answer or is not in this cluster, a notice if there is only one control plane';

/** Complains if a server that all machines share names a single machine, or none. */
export function judgeSharedServer(view: AuditView, shared: SharedValue | undefined): readonly Complaint[] {
  if (shared === undefined) return [];
  const whom = whomServerNames(view, shared.value);
  if (whom.kind !== 'one' && whom.kind !== 'nobody') return [];
  return [
    {
      evidence: [`${shared.where} is ${shared.value}: ${whom.words}`],
      severity: severityOfNamed(view, whom),
      repair: { kind: 'stable-endpoint', shared: [shared.place], nodes: [] },
    },
  ];
}

/** Servers of a kubeconfig in a ConfigMap. */
export function serversIn(
  view: AuditView,
  document: typeof CLUSTER_INFO | typeof KUBE_PROXY_KUBECONFIG,
): readonly SharedValue[] {
  return valuesOf(view, document).filter(({ path }) => /^clusters\.\d+\.cluster\.server$/.test(path));
}
