import { encryptionFactsKey } from '../../facts/keys.ts';
import { encryptionConfig, PLAIN_TEXT } from '../../model/encryption-config.ts';
import type { Slot } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { doneIf, DRIFTED_EXIT, inputName, type Kind, type MeansKind } from '../kind.ts';
import { withHost } from '../predict.ts';

/**
 * The API server of this control plane uses these keys for Secrets. It loads them within a minute, without a restart.
 */
export interface EncryptionKeysAction {
  readonly kind: 'encryption-keys';
  readonly path: string;
  /** Names. The first key encrypts, and all of them decrypt. */
  readonly keys: readonly string[];
  /**
   * A key that the host may not have yet. The host takes the others from its own file, so that no key is sent twice.
   */
  readonly given?: GivenKey;
}

export interface GivenKey {
  readonly name: string;
  readonly slot: Slot<'text'>;
}

const MARK = 'MARK';
/** Pattern of the line that holds a secret, for sed and grep. */
const SECRET = '^ *"secret": "\\([A-Za-z0-9+/]\\{43\\}=\\)"$';

/** Shell that prints the secret of this key without a newline. It keeps the secret out of variables and arguments. */
function printSecret(path: string, name: string): string {
  return (
    `sed -n ${quote(`/"name": "${name}"/{n;s/${SECRET.replaceAll('/]', '\\/]')}/\\1/p;}`)} ` +
    `${quote(path)} | tr -d '\\n'`
  );
}

const realKeys = (keys: readonly string[]): readonly string[] => keys.filter((name) => name !== PLAIN_TEXT);

function wordsOf([first = '', ...others]: readonly string[]): string {
  if (first === PLAIN_TEXT)
    return (
      'store Secrets in plain text for now' +
      (others.length === 0 ? '' : `, and also decrypt those of ${others.join(', ')}`)
    );
  if (others.includes(PLAIN_TEXT)) return `encrypt Secrets with ${first}, and also read those in plain text`;
  return (
    `encrypt Secrets with ${first}` +
    (others.length === 0 ? ' only' : `, and also decrypt those of ${others.join(', ')}`)
  );
}

function writeConfig({ path, keys, given }: EncryptionKeysAction): string {
  const [before = '', ...others] = encryptionConfig(keys.map((name) => ({ name, secret: MARK }))).split(MARK);
  const secret = (name: string): string =>
    given?.name === name ? `cat "$KW_IN/${inputName(given.slot)}"` : printSecret(path, name);
  return [
    command('printf', '%s', before),
    ...others.flatMap((text, index) => [secret(realKeys(keys)[index] ?? ''), command('printf', '%s', text)]),
  ].join('\n  ');
}

export const encryptionKeysKind: Kind<EncryptionKeysAction> = {
  words: ({ keys }) => wordsOf(keys),
  effects: 'none',
  details: () => ({}),
  probes: () => [{ probe: 'encryption-keys' }],
  progress: ({ keys }, reading) =>
    doneIf(reading.read(encryptionFactsKey), (value) => value.keys.join(' ') === keys.join(' ')),
  script: (action) => ({
    shell: [
      `(umask 077; {\n  ${writeConfig(action)}\n} > "$KW_IN/new")`,
      `[ "$(grep -c ${quote(SECRET.replace('$', ''))} "$KW_IN/new")" = ${realKeys(action.keys).length} ] || ` +
        `{ printf '%s lacks a key\\n' ${quote(action.path)}; exit ${DRIFTED_EXIT}; }`,
      command('kw_put_secret', action.path, '600', 'root:root'),
    ].join('\n'),
    inputs: action.given === undefined ? [] : [action.given.slot],
  }),
  predict: ({ keys }, view) =>
    withHost(view, () => ({ encryption: { keys, digest: 'known after the step', loaded: '' } })),
};

const [BEFORE = '', BETWEEN = '', AFTER = ''] = encryptionConfig([{ name: 'MARK', secret: 'MARK' }]).split('MARK');
const print = (text: string): string => command('printf', '%s', text);

/** Shell that prints a configuration with one new key. It keeps the key out of variables and arguments. */
export const NEW_ENCRYPTION_CONFIG = `
{
  ${print(`${BEFORE}key-`)}; head -c 4 /dev/urandom | od -An -tx1 | tr -d ' \\n'
  ${print(BETWEEN)}; head -c 32 /dev/urandom | base64 | tr -d '\\n'
  ${print(AFTER)}
}`.trim();

/** A key for Secrets that other control planes get. It is new, or this host already has it. */
export interface EncryptionSecretAction {
  readonly kind: 'encryption-secret';
  readonly key: string;
  readonly slot: Slot<'text'>;
  /** The configuration that holds the key. Without it, the host makes a new key. */
  readonly from?: string;
}

export const encryptionSecretKind: MeansKind<EncryptionSecretAction> = {
  words: ({ key, from }) => (from === undefined ? `make ${key}` : `read ${key}`),
  effects: 'none',
  details: () => ({}),
  script: ({ key, slot, from }) => ({
    shell:
      `${from === undefined ? "head -c 32 /dev/urandom | base64 | tr -d '\\n'" : printSecret(from, key)} | ` +
      `kw_slot ${inputName(slot).slice('slot-'.length)}`,
  }),
  provides: ({ slot }) => [{ slot, value: 'encryption-secret' }],
};
