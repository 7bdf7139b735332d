import { clusterKey } from '../../facts/keys.ts';
import type { ReportedKind } from '../../model/reported.ts';
import type { Slot } from '../../plan/plan.ts';
import { ADMIN_KUBECONFIG, kubectl, OWN_URL } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { count } from '../../util/count.ts';
import { doneIf, inputName, inputWords, type Kind, type MeansKind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { coreRef, MANY } from '../../facts/writes/api-write.ts';
import { deletion } from '../writes/script-writes.ts';
import { BOOTSTRAP_TOKEN_TYPE, tokenWrites } from '../writes/other-senders.ts';

/** Description of every bootstrap token that kubewright makes. It identifies tokens of runs that died. */
export const TOKEN_DESCRIPTION = 'kubewright';

/** A bootstrap token that the host generates for the next `kubeadm init`. Init itself stores it in the cluster. */
export interface TokenGenerateAction {
  readonly kind: 'token-generate';
  readonly slot: Slot<'text'>;
}

/** A bootstrap token of the running cluster. */
export interface TokenCreateAction {
  readonly kind: 'token-create';
  readonly slot: Slot<'text'>;
  readonly minutes: number;
}

/** The cluster has no bootstrap tokens of kubewright. */
export interface TokensRevokedAction {
  readonly kind: 'tokens-revoked';
}

const random = (length: number): string => `$(tr -dc a-z0-9 < /dev/urandom | head -c ${length})`;

export const tokenGenerateKind: MeansKind<TokenGenerateAction> = {
  words: () => 'make a bootstrap token',
  effects: 'none',
  details: () => ({}),
  script: ({ slot }) => ({
    shell: `printf '%s.%s' "${random(6)}" "${random(16)}" | kw_slot ${inputName(slot).slice('slot-'.length)}`,
  }),
  provides: ({ slot }) => [{ slot, value: 'token' }],
};

/** The proxy may choose the API server of an interrupted join, which reaches no webhook. */
const OWN_KUBECONFIG = String.raw`${OWN_URL}
edit="/^ *tls-server-name:/d; s|^\( *\)server: .*|\1server: $own\n\1tls-server-name: kubernetes|"
[ -n "$own" ] || edit=
(umask 077; sed "$edit" ${ADMIN_KUBECONFIG} > "$KW_IN/admin.conf")`;

export const tokenCreateKind: MeansKind<TokenCreateAction> = {
  words: ({ minutes }) =>
    `make a bootstrap token for ${minutes % 60 === 0 ? count(minutes / 60, 'hour') : count(minutes, 'minute')}`,
  effects: { writes: () => [tokenWrites(TOKEN_DESCRIPTION)] },
  details: ({ minutes }) => ({
    command: command('kubeadm', 'token', 'create', '--ttl', `${minutes}m`, '--description', TOKEN_DESCRIPTION),
  }),
  script: ({ slot, minutes }) => ({
    shell:
      `${OWN_KUBECONFIG}\ntoken=$(env -i PATH="$PATH" HOME=/root ` +
      `${command('kubeadm', 'token', 'create', '--ttl', `${minutes}m`, '--description', TOKEN_DESCRIPTION)} ` +
      '--kubeconfig "$KW_IN/admin.conf")\n' +
      `printf %s "$token" | kw_slot ${inputName(slot).slice('slot-'.length)}`,
  }),
  provides: ({ slot }) => [{ slot, value: 'token' }],
  predict: (_action, view) =>
    withCluster(view, ({ bootstrapTokens }) => ({
      bootstrapTokens: [...bootstrapTokens, { id: 'known after the step', description: TOKEN_DESCRIPTION }],
    })),
};

const OF_TOKENS = `type=${BOOTSTRAP_TOKEN_TYPE}`;
const LIST_TOKENS = kubectl(
  '-n',
  'kube-system',
  'get',
  'secrets',
  '--field-selector',
  OF_TOKENS,
  '-o',
  'jsonpath={range .items[*]}{.metadata.name} {.data.description}{"\\n"}{end}',
);

const TOKEN_DELETED = deletion(
  {
    scope: ['-n', 'kube-system'],
    words: ['secret', { shell: '"$name"' }],
    tried: [{ object: coreRef('Secret', `kube-system/${MANY}`), among: { fields: OF_TOKENS }, isRough: true }],
  },
  '--wait=false',
);

// Reads the list before the loop. In a pipe, a failure would look like an empty list.
const REVOKE = [
  `tokens=$(${LIST_TOKENS})`,
  `printf '%s\\n' "$tokens" | while read -r name description; do`,
  `  if [ "$(printf %s "$description" | base64 -d)" = ${TOKEN_DESCRIPTION} ]; then ${TOKEN_DELETED.command}; fi`,
  'done',
].join('\n');

export const tokensRevokedKind: Kind<TokensRevokedAction> = {
  words: () => 'revoke the bootstrap tokens of kubewright',
  effects: { writes: () => [TOKEN_DELETED] },
  details: () => ({ command: 'kubectl -n kube-system delete secret bootstrap-token-ID' }),
  progress: (_action, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          'bootstrap tokens of this tool',
          ({ bootstrapTokens }) =>
            bootstrapTokens.filter(({ description }) => description === TOKEN_DESCRIPTION).map(({ id }) => id),
          (ids) => ids.join(' ') || 'none',
        ),
      ),
      (value) => value.length === 0,
    ),
  script: () => ({ shell: REVOKE }),
  predict: (_action, view) =>
    withCluster(view, ({ bootstrapTokens }) => ({
      bootstrapTokens: bootstrapTokens.filter(({ description }) => description !== TOKEN_DESCRIPTION),
    })),
};

/** Files of a control plane, read for nodes that join. The values exist only in your workstation's memory. */
export interface ReadFilesAction {
  readonly kind: 'read-files';
  readonly title: string;
  readonly files: readonly { readonly path: string; readonly slot: Slot }[];
  /** Gets the pin of this CA certificate, in the format of kubeadm. */
  readonly pin?: { readonly path: string; readonly slot: Slot<'text'> };
}

/** Recognises files by the names that kubeadm and Kubespray give them. */
function valueOfFile(path: string): ReportedKind {
  if (path.endsWith(ENCRYPTION_CONFIG.slice(ENCRYPTION_CONFIG.lastIndexOf('/')))) return 'encryption-config';
  if (path.endsWith('.key') || path.endsWith('-key.pem')) return 'private-key';
  return path.endsWith('.pub') ? 'public-keys' : 'certificates';
}

export const readFilesKind: MeansKind<ReadFilesAction> = {
  words: ({ title }) => `read ${title}`,
  effects: 'none',
  details: ({ files }) => ({ command: command('cat', ...files.map(({ path }) => path)) }),
  script: ({ files, pin }) => ({
    shell: [
      ...files.map(({ path, slot }) => `kw_slot ${inputName(slot).slice('slot-'.length)} < ${command(path)}`),
      ...(pin === undefined
        ? []
        : [
            `key=$(openssl x509 -pubkey -noout -in ${command(pin.path)})\n` +
              `printf 'sha256:%s' "$(printf '%s\\n' "$key" | openssl pkey -pubin -outform der | ` +
              `sha256sum | cut -d' ' -f1)" | kw_slot ${inputName(pin.slot).slice('slot-'.length)}`,
          ]),
    ].join('\n'),
  }),
  provides: ({ files, pin }) => [
    ...files.map(({ path, slot }) => ({ slot, value: valueOfFile(path) })),
    ...(pin === undefined ? [] : [{ slot: pin.slot, value: 'pin' as const }]),
  ],
};

/**
 * A secret file that later actions of the same step need.
 * It is always a means, so kubewright never compares or shows it.
 */
export interface PlaceSecretAction {
  readonly kind: 'place-secret';
  readonly path: string;
  readonly slot: Slot;
}

export const placeSecretKind: MeansKind<PlaceSecretAction> = {
  words: ({ path, slot }) => `place ${path} (${slot.shown})`,
  effects: { overwrites: ({ path, slot }) => [{ path, content: [{ ...slot, type: 'text' }] }] },
  details: ({ path, slot }) => ({
    file: { path, mode: '0600', owner: 'root:root', content: [{ ...slot, type: 'text' }] },
  }),
  script: ({ path, slot }) => ({
    shell: [
      `(umask 077; cat ${inputWords([{ ...slot, type: 'text' }])} > "$KW_IN/new")`,
      command('kw_put_secret', path, '600', 'root:root'),
    ].join('\n'),
    inputs: [slot],
  }),
};
