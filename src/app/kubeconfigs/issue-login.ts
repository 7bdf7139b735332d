import { createPrivateKey, generateKeyPairSync, randomUUID, sign, X509Certificate } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { askNode } from '../fleet/ask-node.ts';

const SIGNED_SECONDS = 30;
const TIMEOUT_MS = 90_000;

/** A login for one person or program. */
export interface LoginWish {
  readonly user: string;
  readonly groups: readonly string[];
  readonly seconds: number;
}

interface IssuedLogin {
  /** Both as PEM. */
  readonly certificate: string;
  readonly key: string;
  readonly expires: Date;
}

/**
 * Prints the certificate in base64, or why there is none.
 * The request goes through the API, so the audit log shows who has issued which login.
 */
export function issueScript(request: string, seconds: number, server: string): string {
  const name = `kubewright-login-${randomUUID()}`;
  const spec = {
    request: Buffer.from(request).toString('base64'),
    signerName: 'kubernetes.io/kube-apiserver-client',
    expirationSeconds: seconds,
    usages: ['client auth'],
  };
  const document = JSON.stringify({
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name },
    spec,
  });
  const ask = (...words: readonly Word[]): string =>
    kubectl('--server', server, timeFlag('--request-timeout', SIGNED_SECONDS), ...words);
  return `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH
{
  printf %s ${quote(document)} | ${ask('create', '--validate=false', '-f', '-')} > /dev/null &&
    ${ask('certificate', 'approve', name)} > /dev/null &&
    ${ask('wait', `csr/${name}`, '--for=jsonpath={.status.certificate}', timeFlag('--timeout', SIGNED_SECONDS))} \
> /dev/null &&
    ${ask('get', 'csr', name, '-o', 'jsonpath=certificate {.status.certificate}')}
} 2>&1
${ask('delete', 'csr', name, '--wait=false')} > /dev/null 2>&1 || :`;
}

/** Lets the cluster sign a certificate for a new key. The key never leaves this process. Throws `remote-failed`. */
export async function issueLogin(
  host: Pick<Host, 'read'>,
  server: string,
  { user, groups, seconds }: LoginWish,
  signal: AbortSignal,
): Promise<IssuedLogin> {
  const { key, request } = signingRequest(user, groups);
  const { certificate, lines } = await askNode(host, issueQuestion(request, seconds, server), signal);
  if (certificate?.checkPrivateKey(createPrivateKey(key)) === true)
    return { certificate: certificate.toString(), key, expires: new Date(certificate.validTo) };
  throw new AppError('remote-failed', `the cluster has not signed a client certificate for ${user}`, {
    details: lines.slice(0, 5),
    hint: 'the controller manager signs it. Check the cluster with kubewright verify',
    retry: 'safe',
  });
}

interface Issued {
  readonly certificate: X509Certificate | undefined;
  readonly lines: readonly string[];
}

const issueQuestion = (request: string, seconds: number, server: string): Question<Issued> => ({
  id: 'client-certificate',
  script: issueScript(request, seconds, server),
  parse: (answer) => ({
    certificate: certificateIn(answer),
    lines: answer.split('\n').filter((line) => line.trim() !== ''),
  }),
  timeoutMs: TIMEOUT_MS,
});

function certificateIn(answer: string): X509Certificate | undefined {
  try {
    return new X509Certificate(Buffer.from(/^certificate (\S+)$/m.exec(answer)?.[1] ?? '', 'base64'));
  } catch {
    // The answer is an error of kubectl.
    return undefined;
  }
}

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
function signingRequest(user: string, groups: readonly string[]): { readonly key: string; readonly request: string } {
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
