import { createHash, createHmac } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

export const SECRET = 'secret-of-s3rver';

/**
 * What each access key may not do. `WRITER` has `s3:PutObject` only, and `PRUNER` also `s3:DeleteObject` and
 * `s3:AbortMultipartUpload`.
 */
const FORBIDDEN: Readonly<Record<string, readonly string[]>> = {
  S3RVER: [],
  WRITER: ['GET', 'HEAD', 'DELETE'],
  PRUNER: ['GET', 'HEAD'],
};

/** This folder behaves like a bucket with object lock. */
const LOCKED = /^\/backups\/locked\//;

/** Object stores accept requests whose time is at most 15 minutes wrong. */
const SKEW_MS = 15 * 60_000;

const AUTHORIZATION = /^AWS4-HMAC-SHA256 Credential=([^/]+)\/([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)$/;

export interface S3Answer {
  readonly status: number;
  readonly code: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The error that AWS has for this request, if any. */
export function rejectionOf(request: IncomingMessage, body: Buffer, region: string): S3Answer | undefined {
  return loginRejection(request, region) ?? bodyRejection(request, body);
}

function loginRejection(request: IncomingMessage, region: string): S3Answer | undefined {
  const login = AUTHORIZATION.exec(request.headers.authorization ?? '');
  if (login === null) return { status: 403, code: 'AccessDenied' };
  const [id, scope, signed, signature] = login.slice(1) as [string, string, string, string];
  if (scope.split('/')[1] !== region)
    return { status: 400, code: 'AuthorizationHeaderMalformed', headers: { 'x-amz-bucket-region': region } };
  if (FORBIDDEN[id] === undefined) return { status: 403, code: 'InvalidAccessKeyId' };
  if (!isRecent(request)) return { status: 403, code: 'RequestTimeTooSkewed' };
  if (signatureOf(request, scope, signed) !== signature) return { status: 403, code: 'SignatureDoesNotMatch' };
  const hasUnsigned = Object.keys(request.headers).some(
    (name) => /^(host|content-md5|x-amz-.*)$/.test(name) && !signed.split(';').includes(name),
  );
  return hasUnsigned || FORBIDDEN[id].includes(request.method ?? '')
    ? { status: 403, code: 'AccessDenied' }
    : undefined;
}

function bodyRejection({ method, url = '', headers }: IncomingMessage, body: Buffer): S3Answer | undefined {
  const hasChecksum = Object.keys(headers).some((name) => /^(content-md5|x-amz-checksum-.*)$/.test(name));
  const digest = (name: string, form: 'hex' | 'base64'): string => createHash(name).update(body).digest(form);
  if (method === 'PUT' && LOCKED.test(url) && !hasChecksum) return { status: 400, code: 'InvalidRequest' };
  if (!['UNSIGNED-PAYLOAD', digest('sha256', 'hex')].includes(String(headers['x-amz-content-sha256'])))
    return { status: 400, code: 'XAmzContentSHA256Mismatch' };
  return headers['content-md5'] === undefined || headers['content-md5'] === digest('md5', 'base64')
    ? undefined
    : { status: 400, code: 'BadDigest' };
}

function isRecent({ headers }: IncomingMessage): boolean {
  const time = String(headers['x-amz-date']).replace(/^(....)(..)(..T..)(..)(..Z)$/, '$1-$2-$3:$4:$5');
  return Math.abs(Date.parse(time) - Date.now()) < SKEW_MS;
}

const hmac = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/** The signature that AWS describes ("Create a signed AWS API request"). */
function signatureOf({ method, url = '', headers }: IncomingMessage, scope: string, signed: string): string {
  const [path = '', query = ''] = url.split('?');
  const parameters = query
    .split('&')
    .map((part) => (part === '' || part.includes('=') ? part : `${part}=`))
    .toSorted();
  const names = signed.split(';').toSorted();
  const lines = names.map((name) => `${name}:${String(headers[name]).trim()}\n`);
  const request = [
    method,
    path,
    parameters.join('&'),
    lines.join(''),
    names.join(';'),
    headers['x-amz-content-sha256'],
  ].join('\n');
  const text = [
    'AWS4-HMAC-SHA256',
    headers['x-amz-date'],
    scope,
    createHash('sha256').update(request).digest('hex'),
  ].join('\n');
  return hmac(scope.split('/').reduce<string | Buffer>(hmac, `AWS4${SECRET}`), text).toString('hex');
}
