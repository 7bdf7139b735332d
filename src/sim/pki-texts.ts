import { createHash, createPrivateKey, createPublicKey } from 'node:crypto';
import { encryptionConfig } from '../model/encryption-config.ts';
import { certificatePem } from './certificate-der.ts';
import { clientCertificate } from './client-certificate.ts';

/** The bytes before the 32 bytes of an Ed25519 key in PKCS #8 (RFC 8410). */
const ED25519_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

const keyOf = (seed: string) =>
  createPrivateKey({
    key: Buffer.concat([ED25519_PREFIX, createHash('sha256').update(seed).digest()]),
    format: 'der',
    type: 'pkcs8',
  });

export function certificateTextOf(name: string): string {
  return certificatePem(clientCertificate(name));
}

/** Returns the same key for the same seed. */
export function privateKeyOf(seed: string): string {
  return keyOf(seed).export({ format: 'pem', type: 'pkcs8' }).toString();
}

export function publicKeyOf(seed: string): string {
  return createPublicKey(keyOf(seed)).export({ format: 'pem', type: 'spki' }).toString();
}

/** The encryption configuration with the key that this machine makes. */
export function encryptionTextOf(machine: string): string {
  const digest = createHash('sha256').update(machine).digest();
  return encryptionConfig([{ name: `key-${digest.toString('hex').slice(0, 8)}`, secret: digest.toString('base64') }]);
}

/** The text that kubeadm writes into one of its files for certificates and keys. */
export function pkiText(file: string, seed: string): string {
  if (file.endsWith('.crt')) return certificateTextOf(`${file} of ${seed}`);
  const key = `${file.replace(/\.\w+$/, '')} of ${seed}`;
  return file.endsWith('.key') ? privateKeyOf(key) : publicKeyOf(key);
}
