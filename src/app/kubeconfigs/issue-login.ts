import { createPrivateKey, generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import { CA_ROTATION_DIR } from '../../facts/ca-rotation.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { ADMIN_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { certificateBlocks, certificatesIn } from '../../model/pem.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { EXIT_ON_SIGNAL } from '../../shell/signals.ts';
import { askNode } from '../fleet/ask-node.ts';

const TIMEOUT_MS = 20_000;

/** A login for one person or program. */
export interface LoginWish {
  readonly user: string;
  readonly groups: readonly string[];
  readonly seconds: number;
}

export interface IssuedLogin {
  /** Both as PEM. */
  readonly certificate: string;
  readonly key: string;
  /** The end of the certificate, or that of its CA if that comes first. */
  readonly expires: Date;
}

/**
 * The controller manager would sign too. But it may be down when people need a login most,
 * and it signs with the old CA after `rotate ca --prepare`.
 */
export function issueScript(request: string, seconds: number): string {
  return shellFile('app/kubeconfigs/sign-login.sh', {
    values: { REQUEST: request, VALID_SECONDS: seconds, ADMIN_CONF, PKI_DIR, NEW_PKI_DIR: `${CA_ROTATION_DIR}/new` },
    shell: { EXIT_ON_SIGNAL },
  });
}

/**
 * Lets a control plane sign a certificate for a new key. The key never leaves this process.
 * `cas` are those of the cluster, as PEM. Throws `remote-failed`.
 */
export async function issueLogin(
  host: Pick<Host, 'read'>,
  cas: string,
  { user, groups, seconds }: LoginWish,
  signal: AbortSignal,
): Promise<IssuedLogin> {
  const { key, request } = signingRequest(user, groups);
  const { certificate, firstLine } = await askNode(host, issueQuestion(request, seconds), signal);
  if (certificate?.checkPrivateKey(createPrivateKey(key)) !== true)
    throw new AppError('remote-failed', firstLine || 'it printed no certificate');
  const issuer = readCertificates(cas).find(({ publicKey }) => certificate.verify(publicKey));
  if (issuer === undefined) throw new AppError('remote-failed', 'its CA is not that of the cluster');
  const expires = new Date(Math.min(Date.parse(certificate.validTo), Date.parse(issuer.validTo)));
  return { certificate: certificate.toString(), key, expires };
}

interface Signed {
  readonly certificate: X509Certificate | undefined;
  /** Without a certificate, it has the reason. */
  readonly firstLine: string;
}

const issueQuestion = (request: string, seconds: number): Question<Signed> => ({
  id: 'client-certificate',
  script: issueScript(request, seconds),
  parse: (answer) => ({ certificate: readCertificates(answer)[0], firstLine: plainLine(answer.split('\n')[0] ?? '') }),
  timeoutMs: TIMEOUT_MS,
});

const readCertificates = (text: string): readonly X509Certificate[] =>
  certificateBlocks(certificatesIn(text) ?? '').map((pem) => new X509Certificate(pem));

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
