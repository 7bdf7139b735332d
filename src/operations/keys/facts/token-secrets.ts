import { OWN_API_SERVER, kubectl } from '../../../shell/kubectl.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { linesOf } from '../../../facts/observe/sections.ts';

/** A Secret with a service account token that never expires. */
export interface TokenSecret {
  /** `namespace/name`. */
  readonly name: string;
  /**
   * The last day on which somebody used the token, as `YYYY-MM-DD`.
   * Undefined if nobody did since Kubernetes records it.
   */
  readonly lastUsed?: string;
}

const FIELDS =
  'go-template={{range .items}}secret|{{.metadata.namespace}}/{{.metadata.name}}|{{with .metadata.labels}}' +
  '{{index . "kubernetes.io/legacy-token-last-used"}}{{end}}{{"\\n"}}{{end}}';

/** Lists the Secrets, without their tokens. */
export const TOKEN_SECRETS_SCRIPT = [
  'set -eu',
  OWN_API_SERVER,
  kubectl(
    timeFlag('--request-timeout', 60),
    'get',
    'secrets',
    '-A',
    '--field-selector=type=kubernetes.io/service-account-token',
    '-o',
    FIELDS,
  ),
].join('\n');

const LINE = /^secret\|(?<name>[a-z0-9.-]+\/[a-z0-9.-]+)\|(?<lastUsed>\d{4}-\d\d-\d\d)?/;

export function parseTokenSecrets(answer: string): readonly TokenSecret[] {
  return linesOf(answer).flatMap((line) => {
    const { name, lastUsed } = LINE.exec(line)?.groups ?? {};
    return name === undefined ? [] : [{ name, ...(lastUsed !== undefined && { lastUsed }) }];
  });
}
