import { reportedIn } from '../../model/reported.ts';
import { fieldLines } from '../../shell/kubectl.ts';
import type { BootstrapTokenFact } from '../cluster-facts.ts';
import { decodeBase64, fieldsOf, linesOf } from '../observe/sections.ts';
import type { ScriptSection } from '../section-script.ts';

/**
 * Lists the ids and descriptions of bootstrap tokens. The secret half of a token stays in the cluster.
 * `get` builds a command line from the arguments of `kubectl get`. `further` are more fields of each token.
 */
export function tokenSection(
  get: (...words: readonly string[]) => string,
  further: readonly '.data.expiration'[] = [],
): ScriptSection {
  const fields = fieldLines('.data.token-id', '.data.description', ...further);
  return {
    name: 'tokens',
    shell: get('-n', 'kube-system', 'secrets', '--field-selector', 'type=bootstrap.kubernetes.io/token', '-o', fields),
  };
}

/** Leaves out tokens with an invalid id, because they cannot be used. */
export function parseTokens(text: string): readonly BootstrapTokenFact[] {
  return linesOf(text).flatMap((line) => {
    const [id = '', description = '', expires = ''] = fieldsOf(line, 3).map(decodeBase64);
    return reportedIn('token-id', [id]).map((known) => ({
      id: known,
      description,
      ...(expires !== '' && { expires }),
    }));
  });
}
