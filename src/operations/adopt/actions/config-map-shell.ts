import type { EntryName } from '../../../facts/adoption/adoption-state.ts';
import { kubectl } from '../../../shell/kubectl.ts';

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
