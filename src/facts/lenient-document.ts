import { isMap, parseAllDocuments, type Document } from 'yaml';

/**
 * The configuration in a text, as kubeadm and kube-proxy read it. They only warn of a repeated key.
 * Undefined if they cannot read it either.
 */
export function lenientDocument(text: string): Document | undefined {
  const [first] = parseAllDocuments(text, { uniqueKeys: false, logLevel: 'silent' });
  return first?.errors.length === 0 && isMap(first.contents) ? first : undefined;
}
