import { execFileSync } from 'node:child_process';

/** Runs openssl, and returns its output. */
export const openssl = (...words: readonly string[]): string =>
  execFileSync('openssl', words, { encoding: 'utf8', stdio: 'pipe' });

export const EC_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
export const RSA_KEY = ['-newkey', 'rsa:2048', '-nodes'];

interface NewPair {
  readonly key: string;
  readonly certificate: string;
  readonly type?: readonly string[];
  readonly days?: number;
  /** As openssl writes them: `DNS:n1,IP:10.0.0.1`. */
  readonly names?: string;
}

/** Writes a new key, and a certificate that it has signed itself. */
export function selfSigned(subject: string, { key, certificate, type = EC_KEY, days = 30, names }: NewPair): void {
  const fields = ['-subj', subject, '-days', String(days), ...(names ? ['-addext', `subjectAltName=${names}`] : [])];
  openssl('req', '-x509', ...type, ...fields, '-keyout', key, '-out', certificate);
}
