import { reportedIn } from '../../model/reported.ts';
import type { BootstrapTokenFact } from '../cluster-facts.ts';
import { decodeBase64, fieldsOf, linesOf } from '../observe/sections.ts';
import type { ApiQuestion } from '../api/api-questions.ts';

export const TOKEN_TYPE = 'bootstrap.kubernetes.io/token';

/**
 * Lists the ids and descriptions of bootstrap tokens. The secret half of a token stays in the cluster.
 * `further` are more fields of each token.
 */
export function tokenSection(further: readonly '.data.expiration'[] = []): ApiQuestion {
  return {
    name: 'tokens',
    paths: [`/api/v1/namespaces/kube-system/secrets?fieldSelector=${encodeURIComponent(`type=${TOKEN_TYPE}`)}`],
    form: ['.data.token-id', '.data.description', ...further],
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
