import { CLUSTER_CA } from '../../../facts/kubernetes-paths.ts';
import { SA_PUBLIC_KEYS, type SaKeyState } from '../facts/sa-keys.ts';
import type { Slot } from '../../../plan/plan.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { limit, timeFlag } from '../../../shell/time-limit.ts';
import { inputName, type MeansKind } from '../../../actions/kind.ts';
import { TOKEN_KEY_SHELL } from './token-key-shell.ts';

/**
 * Every API server uses the keys of this state, and accepts the tokens of all others.
 * It is a means, and runs before the next round starts.
 */
export interface SaKeysProvenAction {
  readonly kind: 'sa-keys-proven';
  /** The state that all control planes have. */
  readonly state: Exclude<SaKeyState, 'old'>;
  /** Each as `https://ADDRESS:PORT`. */
  readonly apiServers: readonly string[];
  /** The new public key. Without it, the first one in `sa.pub` must be in use. */
  readonly next?: Slot<'text'>;
}

const PROVEN_SECONDS = 60;
const ASK_SECONDS = 10;

/**
 * - `knows SERVER`: the API server accepts the new key. With `only=yes`, it accepts no other. API servers publish these
 *   keys for programs outside of the cluster, unless their issuer is no https URL (kubernetes, `openidmetadata.go`).
 *   Then only the tokens show something.
 * - `signs SERVER`: stores a token of this API server. With `signing=yes`, the new key must have signed it.
 * - `accepts SERVER`: the API server accepts the stored token.
 *   It answers 401 to a wrong one, also if the request needs no login.
 */
const PROOFS = `
ask() { server=$1; shift; command ${kubectl(timeFlag('--request-timeout', ASK_SECONDS))} --server "$server" "$@"; }
knows() {
  ask "$1" get --raw /openid/v1/jwks > "$KW_IN/keys" 2> "$KW_IN/said" \
|| { grep -q 'NotFound\\|could not find the requested resource' "$KW_IN/said"; return; }
  grep -qF "\\"kid\\":\\"$key\\"" "$KW_IN/keys" || return 1
  [ "$only" = no ] || [ "$(grep -o '"kid":' "$KW_IN/keys" | wc -l)" = 1 ]
}
signs() {
  (umask 077; ask "$1" -n kube-system create token default --duration=10m > "$KW_IN/token" 2> /dev/null) || return 1
  signer=$(kw_token_key < "$KW_IN/token")
  [ -n "$signer" ] && { [ "$signing" = no ] || [ "$signer" = "$key" ]; }
}
accepts() {
  (umask 077; printf 'Authorization: Bearer %s\\n' "$(cat "$KW_IN/token")" > "$KW_IN/header")
  code=$(curl -s -o /dev/null -w '%{http_code}' --noproxy '*' \
--max-time ${limit(ASK_SECONDS)} --cacert ${CLUSTER_CA} -H "@$KW_IN/header" "$1/version" || :)
  case $code in 200|403) ;; *) return 1 ;; esac
}`.trim();

const proofOf = (what: string, test: string, server: string): string =>
  `kw_until ${PROVEN_SECONDS} ${quote(what)} ${test} ${quote(server)}`;

function scriptOf({ state, apiServers, next }: SaKeysProvenAction): readonly string[] {
  return [
    TOKEN_KEY_SHELL,
    PROOFS,
    `key=$(kw_key_id ${next === undefined ? SA_PUBLIC_KEYS : `"$KW_IN/${inputName(next)}"`}); ` +
      `only=${state === 'new' ? 'yes' : 'no'}; signing=${state === 'both' ? 'no' : 'yes'}`,
    ...apiServers.map((server) =>
      proofOf(`${server} to accept ${state === 'new' ? 'only' : ''} the new key`.replace('  ', ' '), 'knows', server),
    ),
    ...apiServers.flatMap((signer) => [
      proofOf(`${signer} to sign a token${state === 'both' ? '' : ' with the new key'}`, 'signs', signer),
      ...apiServers.map((server) => proofOf(`${server} to accept a token of ${signer}`, 'accepts', server)),
    ]),
    'rm -f "$KW_IN/token" "$KW_IN/header"',
  ];
}

const WORDS: Readonly<Record<SaKeysProvenAction['state'], string>> = {
  both: 'check that every API server accepts the new key',
  signing: 'check that every API server signs tokens with the new key, and accepts those of the others',
  new: 'check that every API server accepts only the new key',
};

export const saKeysProvenKind: MeansKind<SaKeysProvenAction> = {
  words: ({ state }) => WORDS[state],
  details: () => ({}),
  probes: () => [],
  lasts: ({ apiServers }) => ({ mostSeconds: apiServers.length * (apiServers.length + 2) * PROVEN_SECONDS }),
  onlyWaits: true,
  script: (action) => ({ shell: scriptOf(action).join('\n'), inputs: action.next === undefined ? [] : [action.next] }),
};
