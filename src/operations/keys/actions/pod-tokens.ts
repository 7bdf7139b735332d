import { NODE_SERVICES } from '../../../facts/node-services.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { restartKubelet } from '../../../actions/kinds/kubelet-client-certificate.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { count } from '../../../util/count.ts';
import { awaitPodFiles, POD_FILES_SECONDS } from './pod-files-shell.ts';
import { TOKEN_KEY_SHELL } from './token-key-shell.ts';
import { shellFile } from '../../../shell/shell-file.ts';
import { coreRef, MANY } from '../../../facts/writes/api-write.ts';
import { literal } from '../../../actions/writes/write-parts.ts';
import { patch } from '../../../actions/writes/script-writes.ts';

/**
 * The pods of a node have new tokens in their files.
 * The kubelet keeps tokens in its memory for most of their lifetime, and asks for new ones after a restart.
 */
export interface PodTokensAction {
  readonly kind: 'pod-tokens';
  readonly node: string;
  /** Names of the old keys in the headers of tokens. */
  readonly oldKeys: readonly string[];
}

/** Programs have read the new tokens of their pods. */
export interface TokensReadAction {
  readonly kind: 'tokens-read';
}

/**
 * Tokens in Secrets are signed with the new key. The controller manager writes a token into each Secret that lacks one.
 * It never replaces a token by itself.
 */
export interface SecretTokensAction {
  readonly kind: 'secret-tokens';
  readonly oldKeys: readonly string[];
}

const OLD_TOKENS = `find "$kw_kubelet_data/pods" -path '*/volumes/kubernetes.io~projected/*' -type f -size -64k \
-exec grep -l '^eyJ' {} + 2> /dev/null | while read -r file; do
    is_old "$(kw_token_key < "$file")" && printf '%s\\n' "$file"
  done`;

const isOld = (keys: readonly string[]): string =>
  keys.length === 0
    ? 'is_old() { return 1; }'
    : `is_old() { case $1 in ${keys.map(quote).join('|')}) ;; *) return 1 ;; esac; }`;

export const podTokensKind: MeansKind<PodTokensAction> = {
  words: ({ node }) => `restart the kubelet of ${node}, so that its pods get new tokens`,
  effects: { restarts: () => [NODE_SERVICES.kubelet] },
  details: () => ({ restarts: 'kubelet' }),
  lasts: () => ({ mostSeconds: POD_FILES_SECONDS }),
  script: ({ node, oldKeys }) => ({
    shell: [
      TOKEN_KEY_SHELL,
      isOld(oldKeys),
      restartKubelet(node),
      awaitPodFiles(node, { what: 'new tokens', oldFiles: OLD_TOKENS }),
    ].join('\n'),
  }),
};

/**
 * Kubernetes asks programs to read the file at least this often (kubernetes.io, "Configure Service Accounts for Pods").
 * Its own clients read it once a minute.
 */
const READ_SECONDS = 300;

export const tokensReadKind: MeansKind<TokensReadAction> = {
  words: () => `wait ${count(READ_SECONDS / 60, 'minute')}, until programs have read their new tokens`,
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: () => ({ usualSeconds: READ_SECONDS, mostSeconds: READ_SECONDS }),
  script: () => ({
    shell:
      `over=$(($(date +%s) + ${READ_SECONDS})); is_over() { [ "$(date +%s)" -ge "$over" ]; }\n` +
      `kw_until ${2 * READ_SECONDS} 'programs to read their new tokens' is_over`,
  }),
};

const TOKENS =
  'go-template={{range .items}}{{.metadata.namespace}} {{.metadata.name}} ' +
  '{{with .data}}{{with .token}}{{.}}{{end}}{{end}}{{"\\n"}}{{end}}';
/** The controller manager may stand still for this long. */
const WRITTEN_SECONDS = 120;

const OF_TOKENS = 'type=kubernetes.io/service-account-token';
const LIST_TOKENS = kubectl(
  timeFlag('--request-timeout', 60),
  'get',
  'secrets',
  '-A',
  `--field-selector=${OF_TOKENS}`,
  '-o',
  TOKENS,
);

const DROP_TOKEN = patch(
  { words: ['secret'], tried: [{ object: coreRef('Secret', MANY), among: { fields: OF_TOKENS } }] },
  'merge',
  literal({ data: { token: null } }),
);

const RENEW_SECRETS = shellFile('operations/keys/actions/secret-tokens.sh', {
  values: { WRITTEN_SECONDS },
  shell: { LIST_TOKENS, DROP_TOKEN: DROP_TOKEN.command },
});

export const secretTokensKind: MeansKind<SecretTokensAction> = {
  words: () => 'replace the tokens in Secrets',
  effects: { writes: () => [DROP_TOKEN] },
  details: () => ({ command: 'kubectl patch secret' }),
  lasts: () => ({ followsProgress: true }),
  script: ({ oldKeys }) => ({ shell: [TOKEN_KEY_SHELL, isOld(oldKeys), RENEW_SECRETS].join('\n') }),
};
