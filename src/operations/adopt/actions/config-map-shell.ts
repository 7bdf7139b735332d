import type { EntryName } from '../../../facts/adoption/adoption-state.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';

/** `-n NAMESPACE configmap NAME`. */
export function configMapWords(configMap: string): readonly string[] {
  const [namespace = '', name = ''] = configMap.split('/');
  return ['-n', namespace, 'configmap', name];
}

/** Shell that prints an entry. It prints nothing if the entry or its ConfigMap does not exist. */
export function printEntry({ configMap, key }: EntryName): string {
  return kubectl(
    'get',
    ...configMapWords(configMap),
    '--ignore-not-found',
    '-o',
    `go-template={{with index .data ${JSON.stringify(key)}}}{{.}}{{end}}`,
  );
}

/**
 * Shell that gives an entry the text of `$KW_IN/entry`.
 * Unlike a server-side apply, a merge patch keeps the other entries that kubewright has written.
 */
export function patchEntry({ configMap, key }: EntryName): string {
  return [
    `${kubectl('create', ...configMapWords(configMap), '--dry-run=client', '-o', 'json')} ` +
      `--from-file=${quote(key)}="$KW_IN/entry" > "$KW_IN/patch"`,
    `${kubectl('patch', ...configMapWords(configMap), '--type=merge')} --patch-file "$KW_IN/patch"`,
  ].join('\n');
}
