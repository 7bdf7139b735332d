import { inputName, inputsOf, inputWords, type MeansKind } from '../../../actions/kind.ts';
import type { ComponentHealth } from '../../../actions/kinds/component-running.ts';
import { restartComponentsShell } from '../../../actions/kinds/restart-components-shell.ts';
import { CLUSTER_CA, SA_ROTATION_DIR } from '../../../facts/kubernetes-paths.ts';
import type { Content, Slot } from '../../../plan/plan.ts';
import { keyLike } from '../../../shell/key-shell.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { limit, timeFlag } from '../../../shell/time-limit.ts';
import {
  NEW_SA_KEY,
  NEW_SA_PUBLIC_KEY,
  SA_KEY,
  SA_PUBLIC_KEYS,
  SA_ROTATION_MARKS,
  type SaKeyState,
} from '../facts/sa-keys.ts';
import { TOKEN_KEY_SHELL } from './token-key-shell.ts';
import { RESTART_SECONDS, STATIC_POD_SHELL } from '../../../shell/component-shell.ts';

/**
 * This control plane has a new key for service account tokens, which nobody uses yet.
 * If an earlier run made it, it stays.
 */
export interface NewSaKeyAction {
  readonly kind: 'new-sa-key';
}

/** The API server of a control plane signs and accepts service account tokens with the keys of this state. */
export interface SaKeysAction {
  readonly kind: 'sa-keys';
  readonly node: string;
  readonly state: Exclude<SaKeyState, 'old'>;
  /** Public keys of which it accepts tokens. */
  readonly accepted: Content;
  /** The new key with its public half. */
  readonly next: { readonly key: Slot<'text'>; readonly publicKey: Slot<'text'> };
  readonly health: ComponentHealth;
}

/**
 * The controller manager signs the tokens in Secrets with the new key.
 * Its own tokens are new too: it asks API servers for them, and keeps them for most of an hour.
 */
export interface ControllersRestartedAction {
  readonly kind: 'controllers-restarted';
  readonly node: string;
  readonly health: ComponentHealth;
}

/** The public key marks the pair as whole, so both are on the disk first. */
const KEEP_NEW_KEYS = `sync -d ${NEW_SA_KEY} ${NEW_SA_PUBLIC_KEY}.part; mv -f ${NEW_SA_PUBLIC_KEY}.part ${NEW_SA_PUBLIC_KEY}`;

/** The new key is of the same type as the old one, which the cluster file or a person chose. */
const MAKE = `
if [ ! -e ${NEW_SA_PUBLIC_KEY} ]; then
  umask 077; mkdir -p ${SA_ROTATION_DIR}
  ${keyLike(SA_KEY, NEW_SA_KEY)}
  openssl pkey -in ${NEW_SA_KEY} -pubout -out ${NEW_SA_PUBLIC_KEY}.part
  ${KEEP_NEW_KEYS}
fi`.trim();

export const newSaKeyKind: MeansKind<NewSaKeyAction> = {
  words: () => 'make a new key for service account tokens',
  effects: 'none',
  details: () => ({}),
  script: () => ({ shell: MAKE }),
};

const WORDS: Readonly<Record<SaKeysAction['state'], (node: string) => string>> = {
  both: (node) => `let the API server of ${node} accept tokens of the old and the new key`,
  signing: (node) => `let the API server of ${node} sign tokens with the new key`,
  new: (node) => `let the API server of ${node} accept only tokens of the new key`,
};

const restartAs = (program: string, health: ComponentHealth, mark: string): readonly string[] => [
  ...restartComponentsShell([{ name: program, health }], { what: 'to be ready with the new key' }),
  `rm -f ${mark}`,
];

export const saKeysKind: MeansKind<SaKeysAction> = {
  words: ({ node, state }) => WORDS[state](node),
  effects: { disrupts: () => ['kube-apiserver'] },
  details: () => ({ restarts: 'kube-apiserver' }),
  lasts: () => ({ mostSeconds: RESTART_SECONDS }),
  script: ({ state, accepted, next, health }) => ({
    shell: [
      STATIC_POD_SHELL,
      `(umask 077; mkdir -p ${SA_ROTATION_DIR}; cat "$KW_IN/${inputName(next.key)}" > ${NEW_SA_KEY}; ` +
        `cat "$KW_IN/${inputName(next.publicKey)}" > ${NEW_SA_PUBLIC_KEY}.part)`,
      KEEP_NEW_KEYS,
      `touch ${SA_ROTATION_MARKS.apiServer}`,
      ...(state === 'signing'
        ? [
            `touch ${SA_ROTATION_MARKS.controllers}`,
            `(umask 077; cat ${NEW_SA_KEY} > "$KW_IN/new"); kw_rewrite ${SA_KEY}`,
          ]
        : []),
      `cat ${inputWords(accepted)} > "$KW_IN/new"; kw_rewrite ${SA_PUBLIC_KEYS}`,
      ...restartAs('kube-apiserver', health, SA_ROTATION_MARKS.apiServer),
    ].join('\n'),
    inputs: [...inputsOf(accepted), next.key, next.publicKey],
  }),
};

export const controllersRestartedKind: MeansKind<ControllersRestartedAction> = {
  words: ({ node }) => `let the controller manager of ${node} sign tokens with the new key`,
  effects: { disrupts: () => ['kube-controller-manager'] },
  details: () => ({ restarts: 'kube-controller-manager' }),
  lasts: () => ({ mostSeconds: RESTART_SECONDS }),
  script: ({ health }) => ({
    shell: [STATIC_POD_SHELL, ...restartAs('kube-controller-manager', health, SA_ROTATION_MARKS.controllers)].join(
      '\n',
    ),
  }),
};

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

const PROVEN_WORDS: Readonly<Record<SaKeysProvenAction['state'], string>> = {
  both: 'check that every API server accepts the new key',
  signing: 'check that every API server signs tokens with the new key, and accepts those of the others',
  new: 'check that every API server accepts only the new key',
};

export const saKeysProvenKind: MeansKind<SaKeysProvenAction> = {
  words: ({ state }) => PROVEN_WORDS[state],
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: ({ apiServers }) => ({ mostSeconds: apiServers.length * (apiServers.length + 2) * PROVEN_SECONDS }),
  script: (action) => ({ shell: scriptOf(action).join('\n'), inputs: action.next === undefined ? [] : [action.next] }),
};
