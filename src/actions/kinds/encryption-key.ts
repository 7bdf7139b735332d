import { encryptionConfig } from '../../model/encryption-config.ts';
import { command } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';

/**
 * The configuration that API servers use to encrypt Secrets, with a key generated on this host.
 * It must exist before the first API server starts.
 */
export interface EncryptionKeyAction {
  readonly kind: 'encryption-key';
  readonly path: string;
}

const [BEFORE = '', BETWEEN = '', AFTER = ''] = encryptionConfig([{ name: 'MARK', secret: 'MARK' }]).split('MARK');
const print = (text: string): string => command('printf', '%s', text);

/** Keeps the key out of variables and arguments. */
const MAKE = `
{
  ${print(`${BEFORE}key-`)}; head -c 4 /dev/urandom | od -An -tx1 | tr -d ' \\n'
  ${print(BETWEEN)}; head -c 32 /dev/urandom | base64 | tr -d '\\n'
  ${print(AFTER)}
}`.trim();

export const encryptionKeyKind: MeansKind<EncryptionKeyAction> = {
  words: () => 'make the key that encrypts Secrets',
  details: () => ({}),
  probes: () => [],
  script: ({ path }) => ({
    shell: `(umask 077; ${MAKE} > "$KW_IN/new")\n${command('kw_put_secret', path, '600', 'root:root')}`,
    inputs: [],
  }),
};
