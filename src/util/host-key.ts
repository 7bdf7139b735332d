import { createHash } from 'node:crypto';

/** Type and key, as in known_hosts. */
export const HOST_KEY = /^(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(256|384|521)) [A-Za-z0-9+/]+={0,2}$/;
const LENGTH_BYTES = 4;

/** The key in the text of a .pub file, without its comment. Undefined if it is none, or is cut off. */
export function parseHostKey(text: string): string | undefined {
  const line = text.trim();
  const [type = '', encoded = ''] = line.split(/[ \t]+/);
  const key = `${type} ${encoded}`;
  if (line.includes('\n') || !HOST_KEY.test(key)) return undefined;
  const fields = fieldsOf(Buffer.from(encoded, 'base64'));
  return fields[0]?.toString() === type && fields.length === (type === 'ssh-ed25519' ? 2 : 3) ? key : undefined;
}

/** As `ssh-keygen -l` and cloud-init print it. */
export function fingerprintOf(key: string): string {
  const [type, encoded = ''] = key.split(' ');
  return `${type} SHA256:${createHash('sha256').update(encoded, 'base64').digest('base64').replace(/=+$/, '')}`;
}

/** Each field follows its length (RFC 4251, section 5). Empty if the bytes do not end with a field. */
function fieldsOf(bytes: Buffer): readonly Buffer[] {
  const fields: Buffer[] = [];
  let end = 0;
  while (end + LENGTH_BYTES <= bytes.length) {
    const start = end + LENGTH_BYTES;
    end = start + bytes.readUInt32BE(end);
    fields.push(bytes.subarray(start, end));
  }
  return end === bytes.length ? fields : [];
}
