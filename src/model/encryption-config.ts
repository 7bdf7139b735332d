/** A key with which API servers encrypt what they store. */
export interface EncryptionKey {
  /** API servers store it with everything that the key encrypts, to find the key again. */
  readonly name: string;
  /** 32 bytes in base64. */
  readonly secret: string;
}

/** The flag of API servers that names the configuration. */
export const ENCRYPTION_FLAG = 'encryption-provider-config';

/**
 * Stands in a list of keys for no encryption, under the name of its provider.
 * Only a cluster that is adopting encryption has it.
 */
export const PLAIN_TEXT = 'identity';

/**
 * EncryptionConfiguration of all API servers. The first key encrypts Secrets, and every key decrypts them.
 * The provider is secretbox. Upstream's page "Encrypting Confidential Data at Rest" calls it strong.
 * Of the others that need no key server, it finds aescbc weak, and wants a new key for aesgcm after 200,000 writes.
 */
export function encryptionConfig(keys: readonly EncryptionKey[]): string {
  const real = keys.filter(({ name }) => name !== PLAIN_TEXT);
  const plain = real.length < keys.length ? [{ [PLAIN_TEXT]: {} }] : [];
  const secretbox = real.length > 0 ? [{ secretbox: { keys: real } }] : [];
  const resources = [
    {
      resources: ['secrets'],
      providers: keys[0]?.name === PLAIN_TEXT ? [...plain, ...secretbox] : [...secretbox, ...plain],
    },
  ];
  const json = JSON.stringify(
    { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources },
    null,
    2,
  );
  return `${json}\n`;
}

/**
 * A pattern for the names of keys. kubewright names them `key-0a1b2c3d`.
 * An adopted cluster keeps its name, such as `key` or `key1`.
 */
export const KEY_NAME = 'key[-0-9a-z]*';
const KEY = new RegExp(String.raw`"name": "(${KEY_NAME})",\s+"secret": "([A-Za-z0-9+/]{43}=)"|"identity": \{\}`, 'g');

/** The keys in a text that is exactly such a configuration. Undefined for any other text. */
export function encryptionKeysIn(text: string): readonly EncryptionKey[] | undefined {
  const keys = [...text.matchAll(KEY)].map(([, name = PLAIN_TEXT, secret = '']) => ({ name, secret }));
  return keys.length > 0 && encryptionConfig(keys) === text ? keys : undefined;
}

/** The text, if it is exactly such a configuration. */
export function encryptionConfigIn(text: string): string | undefined {
  return encryptionKeysIn(text) === undefined ? undefined : text;
}
