import { etcdctl, kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { coreRef, MANY } from '../../facts/writes/api-write.ts';
import { literal } from '../writes/write-parts.ts';
import { patch } from '../writes/script-writes.ts';

/**
 * A means: etcd holds no Secret that is encrypted with another key.
 * It runs right before each removal of a key, even if it ran earlier.
 */
export interface SecretsEncryptedAction {
  readonly kind: 'secrets-encrypted';
  readonly key: string;
}

/** Secrets that change all the time, or that an admission webhook rejects for a moment, need more than one pass. */
const MOST_PASSES = 5;
const PAGE = 200;
/** Secrets for one call of kubectl. */
const BATCH = 100;
/** A pass ends if the API has accepted no Secret for this long. */
const STILL_SECONDS = 300;
const MOST_NAMED = 10;
/** First etcd key of the Secrets, and first key after them. */
const [BEGIN, END] = ['/registry/secrets/', '/registry/secrets0'];

/**
 * An empty patch. The API server reads the Secret, sees that it is encrypted with another key, and writes it again
 * unless somebody has changed it meanwhile. The content does not leave the server, and the fields that `kubectl apply`
 * compares do not change.
 */
const PATCH = patch(
  { words: ['--output=name', '--filename=-'], tried: [{ object: coreRef('Secret', MANY) }] },
  'merge',
  literal({}),
);

/**
 * Prints `key NAMESPACE/NAME` and `value PREFIX` for each entry of a page of etcd that starts at `$1`.
 * Prints `end` after a whole page. Each page starts with the last key of the page before.
 */
const READ_PAGE = `kw_page() {
  { ${etcdctl(timeFlag('--command-timeout', 30), '--write-out=fields', 'get', `--limit=${PAGE}`)} "$1" ${END} \
&& echo end; } |
    sed -n -e '/^end$/p' -e 's|^"Key" : "${BEGIN}\\(.*\\)"$|key \\1|p' -e 's/^"Value" : \
"\\(k8s:enc:[a-z0-9]*:v[0-9]*:[^:"\\\\]*:\\).*$/value \\1/p' -e 's/^"Value" : .*$/value plain/p'
}`;

/** Writes the names of Secrets that another key has encrypted into `$KW_IN/others`. */
const FIND_OTHERS = `kw_others() {
  from=${BEGIN}; : > "$KW_IN/others"
  while :; do
    kw_page "$from" > "$KW_IN/page"
    [ "$(tail -n 1 "$KW_IN/page")" = end ] || return 1
    last=
    while read -r what text; do
      case $what in key) last=$text ;; value) [ "$text" = "$1" ] || printf '%s\\n' "$last" >> "$KW_IN/others" ;; esac
    done < "$KW_IN/page"
    [ -n "$last" ] && [ "$from" != "${BEGIN}$last" ] || return 0
    from=${BEGIN}$last
  done
}`;

const PASS = `kw_batch() {
  sed -n "$((sent + 1)),$((sent + ${BATCH}))p" "$KW_IN/due" | while IFS=/ read -r namespace name; do
    printf '{"apiVersion":"v1","kind":"Secret","metadata":{"namespace":"%s","name":"%s"}}\\n' "$namespace" "$name"
  done | ${PATCH.command} ${timeFlag('--request-timeout', 30).shell} > "$KW_IN/written" 2>> "$KW_IN/complaints" || :
  sent=$((sent + ${BATCH})) written=$((written + $(wc -l < "$KW_IN/written")))
  kw_progress "$written" "$written of $due are written"
  [ "$sent" -ge "$due" ]
}
kw_pass() {
  sort -u "$KW_IN/others" > "$KW_IN/due"; : > "$KW_IN/complaints"
  sent=0 written=0 due=$(wc -l < "$KW_IN/due")
  kw_pause=0 kw_until ${STILL_SECONDS} 'the Secrets' kw_batch || { tail -n ${MOST_NAMED} "$KW_IN/complaints"; exit 1; }
}`;

export const secretsEncryptedKind: MeansKind<SecretsEncryptedAction> = {
  words: ({ key }) => `encrypt all other Secrets with ${key}`,
  effects: { rewritesSecrets: ({ key }) => key, writes: () => [PATCH] },
  // Reviewed plans have the words in this order.
  details: () => ({ command: kubectl('patch', '--type=merge', '--patch={}', '--output=name', '--filename=-') }),
  lasts: () => ({ followsProgress: true }),
  script: ({ key }) => ({
    shell: [
      READ_PAGE,
      FIND_OTHERS,
      PASS,
      'passes=0',
      'while :; do',
      `  kw_others ${quote(`k8s:enc:secretbox:v1:${key}:`)} || { printf 'etcd could not be read\\n'; exit 1; }`,
      '  [ -s "$KW_IN/others" ] || break',
      `  [ "$passes" -lt ${MOST_PASSES} ] || { tail -n ${MOST_NAMED} "$KW_IN/complaints"; printf 'kubewright could ` +
        `not encrypt these Secrets again: %s\\n' "$(head -n ${MOST_NAMED} "$KW_IN/others" | tr '\\n' ' ')"; exit 1; }`,
      '  [ "$passes" = 0 ] || sleep 2',
      '  passes=$((passes + 1)); kw_pass',
      'done',
    ].join('\n'),
  }),
};
