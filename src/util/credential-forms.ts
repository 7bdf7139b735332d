import { PEM_IN_BASE64, secretPatterns } from './secret-patterns.ts';

/**
 * Names of fields with credentials. Names of fields with only the path of a credential end differently
 * (`tlsPrivateKeyFile`).
 */
const SECRET_NAME = new RegExp(
  '(^|[^a-z]|[a-z](?=[A-Z]))(token|passw(or)?d|passphrase|secret|' +
    '(client|private|api|access|secret|encryption)[-_]?key([-_]?data)?)$',
  'i',
);

export const URL_LOGINS = /\/\/[^/@\s]*@/g;

const looksSecret = (text: string): boolean => secretPatterns.some(({ likely }) => likely?.test(text) === true);

/** Whether a text has a credential that its form reveals. */
export function isCredential(text: string): boolean {
  if (text.search(URL_LOGINS) >= 0 || looksSecret(text)) return true;
  return [...text.matchAll(PEM_IN_BASE64)].some(([encoded]) =>
    looksSecret(Buffer.from(encoded, 'base64').toString('latin1')),
  );
}

/** Whether the name of a setting, or of the flag that is its value, says that it has a credential. */
export function hasSecretName(name: string, value: string): boolean {
  const [, flag, given] = /^--?([\w-]+)=(.+)$/.exec(value) ?? [];
  return (flag !== undefined && given !== undefined && isSecret(flag, given)) || isSecret(name, value);
}

/** Paths and switches are not credentials. */
function isSecret(name: string, value: string): boolean {
  return value !== '' && !value.startsWith('/') && !/^(true|false|null|\d+)$/.test(value) && SECRET_NAME.test(name);
}

/** No plan changes a file that has such a setting. */
export const isSecretSetting = (name: string, value: string): boolean =>
  isCredential(value) || hasSecretName(name, value);
