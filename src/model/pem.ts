import { X509Certificate, createHash, createPrivateKey, createPublicKey } from 'node:crypto';

const BLOCK = /-----BEGIN ([A-Z0-9 ]{1,40})-----([A-Za-z0-9+/=\s]*)-----END \1-----/g;
const LINE = /.{1,64}/g;
const PRIVATE_KEYS: ReadonlySet<string> = new Set(['PRIVATE KEY', 'RSA PRIVATE KEY', 'EC PRIVATE KEY']);

interface Block {
  readonly label: string;
  readonly pem: string;
}

/** PEM blocks in a text, formatted like those of `openssl` and Go. The text around them is dropped. */
function blocksOf(text: string): readonly Block[] {
  return [...text.matchAll(BLOCK)].map(([, label = '', body = '']) => {
    const lines = body.replaceAll(/\s/g, '').match(LINE) ?? [];
    return { label, pem: [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n') };
  });
}

function isReadable(read: () => unknown): boolean {
  try {
    read();
    return true;
  } catch {
    // The exception explains why the bytes cannot be read. The caller needs only the fact.
    return false;
  }
}

/** The certificates in a text, whether or not they can be read. */
export function certificateBlocks(text: string): readonly string[] {
  return blocksOf(text).flatMap(({ label, pem }) => (label === 'CERTIFICATE' ? [pem] : []));
}

/** Only the certificates in a text. Undefined if there are none, or if one cannot be read. */
export function certificatesIn(text: string): string | undefined {
  const blocks = blocksOf(text).filter(({ label }) => label === 'CERTIFICATE');
  return blocks.length > 0 && blocks.every(({ pem }) => isReadable(() => new X509Certificate(pem)))
    ? blocks.map(({ pem }) => pem).join('')
    : undefined;
}

/** The private key in a text, if there is exactly one. The text around it is dropped. */
export function privateKeyIn(text: string): string | undefined {
  const [key, ...others] = blocksOf(text).filter(({ label }) => PRIVATE_KEYS.has(label));
  return key !== undefined && others.length === 0 && isReadable(() => createPrivateKey(key.pem)) ? key.pem : undefined;
}

/** The public key in a text, if there is exactly one. The text around it is dropped. */
export function publicKeyIn(text: string): string | undefined {
  const [key, ...others] = blocksOf(text).filter(({ label }) => label === 'PUBLIC KEY');
  return key !== undefined && others.length === 0 && isReadable(() => createPublicKey(key.pem)) ? key.pem : undefined;
}

/** The public keys in a text, whether or not they can be read. */
export function publicKeyBlocks(text: string): readonly string[] {
  return blocksOf(text).flatMap(({ label, pem }) => (label === 'PUBLIC KEY' ? [pem] : []));
}

/** Only the public keys in a text. Undefined if there are none, or if one cannot be read. */
export function publicKeysIn(text: string): string | undefined {
  const keys = publicKeyBlocks(text);
  return keys.length > 0 && keys.every((pem) => isReadable(() => createPublicKey(pem))) ? keys.join('') : undefined;
}

/** The name of a public key in the header of tokens (kubernetes, `pkg/serviceaccount/jwt.go`). */
export function keyIdOf(publicKey: string): string {
  const [, der = ''] = /-----BEGIN PUBLIC KEY-----([^-]*)/.exec(publicKey) ?? [];
  return createHash('sha256').update(Buffer.from(der, 'base64')).digest('base64url');
}
