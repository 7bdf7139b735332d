import { holdsCredential } from '../../../facts/machine/credentials.ts';
import { KUBE_PROXY, KUBELET, type SharedName } from '../../../facts/shared-names.ts';
import { clusterScoped } from '../../../model/cluster-scoped.ts';
import type { Foreign } from '../../../model/foreign.ts';
import type { ClusterScoped } from '../../../model/scope.ts';
import type { AuditView } from './audit-view.ts';
import { leakedArgs } from './evidence/shared-args-of-one-node.ts';
import { sharedDocumentOf, valuesOf } from './evidence/shared-documents.ts';
import { namesOfSingleMachines } from './shared-control-plane-settings.ts';
import { isKubeletFieldOfOneNode, kubeProxyFieldWords } from './shared-node-settings.ts';

/** A text that may be written to shared state, or why it may not. */
export type Passage =
  | { readonly state: 'passed'; readonly text: ClusterScoped<string> }
  | { readonly state: 'refused'; readonly why: readonly string[] };

/**
 * Decides whether kubewright may write the text of a shared object back to the cluster, edited or not. By the flag
 * table, the text must not contain a flag or field with the value of one node. Variables and paths for all control
 * planes must not name single machines. Like the audit, this judges the whole text,
 * also the parts that no edit changed.
 */
export function passForeign(view: AuditView, name: SharedName, text: Foreign): Passage {
  const document = sharedDocumentOf(name, text);
  if (document.state !== 'read')
    return refused([`${name.key} of ConfigMap ${name.configMap} cannot be read: ${document.why}`]);
  if (holdsCredential(text))
    return refused([
      `${name.key} of ConfigMap ${name.configMap} holds a password, a token or a key, which must not be in a plan or a journal`,
    ]);
  const leaks = valuesOfOneNode({ ...view, shared: [document] });
  return leaks.length === 0 ? { state: 'passed', text: clusterScoped<string>(text) } : refused(leaks);
}

const refused = (why: readonly string[]): Passage => ({ state: 'refused', why });

/** Describes values in shared documents that belong to one node, by the flag table or because they name it. */
function valuesOfOneNode(view: AuditView): readonly string[] {
  const args = leakedArgs(view, () => true).map(({ where, value, reason }) => `${where} is ${value}: ${reason}`);
  const kubelet = valuesOf(view, KUBELET).flatMap((field) =>
    isKubeletFieldOfOneNode(view, field) ? [`${field.where} is ${field.value}: the value of one node`] : [],
  );
  const kubeProxy = valuesOf(view, KUBE_PROXY).flatMap((field) => {
    const words = kubeProxyFieldWords(view, field);
    return words === undefined ? [] : [`${field.where} is ${field.value}: ${words}`];
  });
  return [...args, ...namesOfSingleMachines(view).map(({ words }) => words), ...kubelet, ...kubeProxy];
}
