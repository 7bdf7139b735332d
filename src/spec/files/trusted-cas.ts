import { X509Certificate } from 'node:crypto';
import type { TrustedCa } from '../../model/node-system.ts';
import { certificateBlocks, certificatesIn } from '../../model/pem.ts';
import type { SpecFinding } from '../problem.ts';
import type { ReadFile } from './read-files.ts';

type Read = { readonly text: string; readonly cas: readonly TrustedCa[] } | Omit<SpecFinding, 'path'>;

const ID_DIGITS = 16;
const LONGEST_NAME = 64;
const TO_PEM =
  'the lines from BEGIN CERTIFICATE to END CERTIFICATE. openssl x509 -inform der -in FILE converts a binary file';

/** Reads one entry of `os.trustedCAs`. */
export function readCas(source: string, readFile: ReadFile | undefined): Read {
  const read = readFile?.(source) ?? { why: 'this command reads no files' };
  if ('why' in read)
    return {
      code: 'file-missing',
      message: `${source} cannot be read: ${read.why}`,
      why: 'nodes get its certificates',
      fix: read.why.includes('UTF-') ? TO_PEM : 'a path from the folder of the cluster file',
    };
  if (read.text.includes('PRIVATE KEY-----'))
    return {
      code: 'secret-written',
      message: `${source} contains a private key`,
      why: 'nodes need only the certificate, and backups would get the whole file',
      fix: 'name a file without the key',
    };
  const blocks = certificateBlocks(read.text);
  // A block with a damaged line, or one that was cut off, would be left out silently.
  const isWhole = blocks.length === read.text.match(/-----BEGIN [A-Z\d ]*CERTIFICATE/g)?.length;
  if (!isWhole || certificatesIn(read.text) === undefined)
    return {
      code: 'ca-invalid',
      message: `${source} is not a file of readable certificates in PEM format`,
      why: 'nodes would not trust the CA',
      fix: read.text.includes('BEGIN PKCS7') ? 'openssl pkcs7 -print_certs -in FILE converts it' : TO_PEM,
    };
  return { text: read.text, cas: blocks.map(caOf) };
}

function caOf(pem: string): TrustedCa {
  const { fingerprint256, subject = '' } = new X509Certificate(pem) as Partial<X509Certificate>;
  const common = /^CN=(.*)$/m.exec(subject)?.[1] ?? subject;
  return {
    id: String(fingerprint256).replaceAll(':', '').toLowerCase().slice(0, ID_DIGITS),
    name: common.replaceAll(/[^\w .-]/g, '_').slice(0, LONGEST_NAME) || 'unnamed',
    pem,
  };
}
