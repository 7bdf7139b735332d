import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EC_KEY, openssl, RSA_KEY } from './openssl.ts';

/** Paths of PEM files. */
export interface Issued {
  readonly certificate: string;
  readonly key: string;
  /** The certificate, followed by its issuers up to the root. */
  readonly chain: string;
}

interface Wish {
  /** Without one, the certificate signs itself. */
  readonly issuer?: Issued;
  readonly subject?: string;
  readonly days?: number;
  readonly type?: readonly string[];
  readonly digest?: string;
  /** As openssl's configuration has them. Default: those of a CA. */
  readonly extensions?: readonly string[];
}

export const OF_CA = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign,cRLSign'];
const OF_INTERMEDIATE = ['basicConstraints=critical,CA:TRUE,pathlen:0', ...OF_CA.slice(1)];

/** Writes a new key, its certificate and its chain into the folder. */
export function issue(folder: string, name: string, wish: Wish = {}): Issued {
  const { issuer, subject = `/CN=${name}`, type = EC_KEY, digest = 'sha256', extensions = OF_CA } = wish;
  const { days = issuer === undefined ? 3650 : 1000 } = wish;
  const at = (ending: string): string => join(folder, `${name}.${ending}`);
  const made = { certificate: at('crt'), key: at('key'), chain: at('pem') };
  mkdirSync(folder, { recursive: true });
  writeFileSync(at('cnf'), extensions.join('\n'));
  openssl('req', '-new', ...type, '-subj', subject, '-keyout', made.key, '-out', at('csr'));
  const signer = issuer === undefined ? ['-key', made.key] : ['-CA', issuer.certificate, '-CAkey', issuer.key];
  const terms = ['-days', String(days), `-${digest}`, '-extfile', at('cnf')];
  openssl('x509', '-req', '-in', at('csr'), ...signer, ...terms, '-out', made.certificate);
  const parts = [made.certificate, ...(issuer === undefined ? [] : [issuer.chain])];
  writeFileSync(made.chain, parts.map((path) => readFileSync(path, 'utf8')).join(''));
  return made;
}

/** A client certificate with all rights in a cluster that trusts its issuer. */
const issueAdmin = (folder: string, name: string, issuer: Issued): Issued =>
  issue(folder, name, {
    issuer,
    subject: `/O=system:masters/CN=${name}`,
    days: 30,
    extensions: ['basicConstraints=critical,CA:FALSE', 'extendedKeyUsage=clientAuth'],
  });

export interface Company {
  readonly folder: string;
  readonly root: Issued;
  /** Two intermediates for one cluster. */
  readonly first: Issued;
  readonly next: Issued;
  /** Another intermediate of the same root, and an administrator's certificate from it. */
  readonly sibling: Issued;
  readonly siblingClient: Issued;
}

export function makeCompany(folder: string): Company {
  const root = issue(folder, 'root', { subject: '/O=Example/CN=Example Root', type: RSA_KEY });
  const below = (name: string, type: readonly string[]): Issued =>
    issue(folder, name, { issuer: root, subject: `/O=Example/CN=Example ${name}`, type, extensions: OF_INTERMEDIATE });
  const sibling = below('sibling', EC_KEY);
  const siblingClient = issueAdmin(folder, 'sibling-client', sibling);
  return { folder, root, first: below('first', RSA_KEY), next: below('next', EC_KEY), sibling, siblingClient };
}

/** The value of `spec.controlPlane.ca`. */
export const caSetting = ({ chain, key }: Issued) => ({ certificate: chain, key: { fromFile: key } });

const TIMEOUT_MS = 60_000;

/**
 * Why OpenSSL cannot verify the API server at `HOST:PORT` with only this text, which is the `ca.crt` of a pod.
 * Undefined if it can. Unlike curl, `s_client` accepts no partial chain.
 */
export function whyUnverified({ folder }: Pick<Company, 'folder'>, place: string, podCa: string): string | undefined {
  const file = join(folder, 'of-pod.crt');
  writeFileSync(file, podCa);
  const trust = ['-CAfile', file, '-no-CApath', '-no-CAstore', '-verify_hostname', 'kubernetes.default.svc'];
  const words = ['s_client', '-connect', place, ...trust, '-verify_return_error', '-brief'];
  const { stderr } = spawnSync('openssl', words, { input: '', encoding: 'utf8', timeout: TIMEOUT_MS });
  return stderr.includes('Verification: OK') ? undefined : stderr;
}

/** The HTTP status that an API server or a kubelet gives a client that shows its whole chain. 0 without an answer. */
function statusFor(url: string, client: Issued, serverCa: Issued): number {
  const quiet = ['-q', '-s', '-o', '/dev/null', '-w', '%{http_code}', '--noproxy', '*'];
  const words = [...quiet, '--cacert', serverCa.chain, '--cert', client.chain, '--key', client.key, url];
  return Number(spawnSync('curl', words, { encoding: 'utf8', timeout: TIMEOUT_MS }).stdout);
}

/**
 * Why the server at `HOST:PORT` does not trust exactly `current` for logins. Undefined if it does.
 * A login of `current` must work, so that a server that rejects everybody does not pass.
 */
export function whySiblingNotRejected(company: Company, place: string, current: Issued): string | undefined {
  const clients = [issueAdmin(company.folder, 'own-client', current), company.siblingClient];
  const [own, sibling] = clients.map((client) => statusFor(`https://${place}/metrics`, client, current));
  return own === 200 && sibling === 401 ? undefined : `the cluster's own login got ${own}, the sibling's ${sibling}`;
}
