import { generateKeyPairSync, sign } from 'node:crypto';

/** Tags of DER (X.690). */
const [INTEGER, BIT_STRING, OBJECT, UTF8, SEQUENCE, SET, ATTRIBUTES] = [0x02, 0x03, 0x06, 0x0c, 0x30, 0x31, 0xa0];

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const digits = content.length.toString(16);
  const length = Buffer.from(digits.padStart(digits.length + (digits.length % 2), '0'), 'hex');
  return Buffer.concat([Buffer.from(content.length < 0x80 ? [tag] : [tag, 0x80 + length.length]), length, content]);
}

const object = (hex: string): Buffer => der(OBJECT, Buffer.from(hex, 'hex'));
const [COMMON_NAME, ORGANIZATION, ECDSA_WITH_SHA256] = [object('550403'), object('55040a'), object('2a8648ce3d040302')];
const ZERO = Buffer.from([0]);

/**
 * A new key, and a request for its certificate (RFC 2986), both as PEM.
 * Kubernetes reads the common name as the user, and the organizations as groups.
 */
export function signingRequest(
  user: string,
  groups: readonly string[],
): { readonly key: string; readonly request: string } {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const part = (type: Buffer, value: string): Buffer => der(SET, der(SEQUENCE, type, der(UTF8, Buffer.from(value))));
  const subject = der(SEQUENCE, ...groups.map((group) => part(ORGANIZATION, group)), part(COMMON_NAME, user));
  const signed = der(
    SEQUENCE,
    der(INTEGER, ZERO),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(ATTRIBUTES),
  );
  const request = der(
    SEQUENCE,
    signed,
    der(SEQUENCE, ECDSA_WITH_SHA256),
    der(BIT_STRING, ZERO, sign('sha256', signed, privateKey)),
  );
  const lines = request.toString('base64').match(/.{1,64}/g) ?? [];
  return {
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
    request: ['-----BEGIN CERTIFICATE REQUEST-----', ...lines, '-----END CERTIFICATE REQUEST-----', ''].join('\n'),
  };
}
