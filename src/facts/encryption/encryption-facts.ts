import { KEY_NAME, PLAIN_TEXT, encryptionConfig } from '../../model/encryption-config.ts';
import { OWN_API_SERVER, kubectl } from '../../shell/kubectl.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { sha256 } from '../../util/sha256.ts';

/** How a control plane encrypts Secrets. The keys themselves stay on the control plane. */
export interface EncryptionFacts {
  /**
   * Names of the keys. The first one encrypts. Empty if there is no configuration, or if kubewright did not write it.
   */
  readonly keys: readonly string[];
  /** sha256 of the configuration. Empty if there is none. */
  readonly digest: string;
  /** sha256 of the configuration that the API server on this control plane uses. Empty if it does not report that. */
  readonly loaded: string;
}

const HIDDEN = 'HIDDEN';
const SECRET = '"secret": "[A-Za-z0-9+/]\\{43\\}="';
/**
 * The metric exists since Kubernetes 1.34 (apiserver, encryptionconfig/metrics).
 * It changes within a minute after a new configuration is in use.
 */
const METRIC = 'apiserver_encryption_config_controller_last_config_info';

/**
 * Digest of a configuration with these keys, but with hidden secrets.
 * It shows whether a file has the expected form without revealing a secret.
 */
function formOf(keys: readonly string[]): string {
  return sha256(encryptionConfig(keys.map((name) => ({ name, secret: HIDDEN }))));
}

/** Shell that prints what `parseEncryption` reads, except for the configuration in use. */
export const ENCRYPTION_KEYS = `[ -f ${ENCRYPTION_CONFIG} ] && {
  printf 'file|%.64s\\n' "$(exec sha256sum < ${ENCRYPTION_CONFIG})"
  printf 'form|%.64s\\n' "$(sed 's|${SECRET}|"secret": "${HIDDEN}"|' ${ENCRYPTION_CONFIG} | sha256sum)"
  sed -n -e 's/^ *"name": "\\(${KEY_NAME}\\)",$/key|\\1/p' -e 's/^ *"${PLAIN_TEXT}": \
{}$/key|${PLAIN_TEXT}/p' ${ENCRYPTION_CONFIG}
}`;

/**
 * Shell that prints all that `parseEncryption` reads.
 * It reads all metrics of the API server, which is too slow for every plan.
 */
export const ENCRYPTION_STATE = `${ENCRYPTION_KEYS} && {
  ${OWN_API_SERVER}
  ${kubectl(timeFlag('--request-timeout', 10), 'get', '--raw', '/metrics')} \
| sed -n 's/^${METRIC}{.*[{,]hash="sha256:\\([0-9a-f]\\{64\\}\\)".* 1$/loaded|\\1/p'
}`;

export function parseEncryption(text: string): EncryptionFacts {
  const all = (name: string): readonly string[] =>
    text.split('\n').flatMap((line) => (line.startsWith(`${name}|`) ? [line.slice(name.length + 1)] : []));
  const digest = (name: string): string => all(name).find((value) => /^[0-9a-f]{64}$/.test(value)) ?? '';
  const keys = all('key').filter((name) => name === PLAIN_TEXT || new RegExp(`^${KEY_NAME}$`).test(name));
  return { keys: formOf(keys) === digest('form') ? keys : [], digest: digest('file'), loaded: digest('loaded') };
}

/** The output of a control plane with these facts. */
export function printEncryption({ keys, digest, loaded }: EncryptionFacts): string {
  const lines = [`file|${digest}`, `form|${formOf(keys)}`, ...keys.map((name) => `key|${name}`), `loaded|${loaded}`];
  return digest === '' ? '' : `${lines.join('\n')}\n`;
}
