import { AppError } from '../../../errors/app-error.ts';
import type { ErrorCode } from '../../../errors/codes.ts';
import { needsEndpoint } from '../../../spec/bucket-url.ts';
import { isBucketName } from '../../../spec/url-forms.ts';
import { S3Session, answerIn } from './s3-session.ts';

const SCHEME = 's3://';

/** An address in an object store that speaks S3. */
export function isS3Address(place: string): boolean {
  return place.startsWith(SCHEME);
}

/** A folder or an object. */
export interface S3Place {
  readonly bucket: string;
  /** Without slashes at both ends. Empty for the whole bucket. */
  readonly key: string;
  /** Opens no connection yet. The signal ends all requests. */
  readonly connect: (signal?: AbortSignal) => S3Session;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Reads `s3://BUCKET/KEY` and the settings that other tools for S3 use. Throws `usage` if one is wrong or missing.
 * No message shows a value that may contain a login.
 */
export function s3PlaceOf(address: string, env: Environment = process.env): S3Place {
  const [bucket = '', ...parts] = address.slice(SCHEME.length).split('/');
  if (!isBucketName(bucket))
    throw new AppError('usage', 'the address of the backup has no valid name of a bucket', {
      hint: 'write s3://BUCKET or s3://BUCKET/FOLDER. The credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    });
  const [accessKeyId = '', secretAccessKey = ''] = [env['AWS_ACCESS_KEY_ID'], env['AWS_SECRET_ACCESS_KEY']];
  if (accessKeyId === '' || secretAccessKey === '')
    throw new AppError('usage', 'the S3 credentials are missing', {
      hint: 'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_ENDPOINT_URL for other stores than AWS',
    });
  if ((env['AWS_SESSION_TOKEN'] ?? '') !== '')
    throw new AppError('usage', 'kubewright cannot use temporary S3 credentials', {
      hint: 'use an access key without a session token, or write the backup to a folder and upload it',
    });
  const region =
    [env['AWS_REGION'], env['AWS_DEFAULT_REGION']].find((set) => set !== undefined && set !== '') ?? 'us-east-1';
  const access = { accessKeyId, secretAccessKey, bucket, region, server: serverIn(env) };
  if (access.server === undefined && needsEndpoint(region))
    throw new AppError('usage', 'a region in China needs the address of its object store', {
      hint: 'set AWS_ENDPOINT_URL. For AWS, it is https://s3.REGION.amazonaws.com.cn',
    });
  return {
    bucket,
    key: parts.filter((part) => part !== '').join('/'),
    connect: (signal) => new S3Session(access, signal),
  };
}

function serverIn(env: Environment): string | undefined {
  const [name, value] =
    Object.entries({ AWS_ENDPOINT_URL_S3: env['AWS_ENDPOINT_URL_S3'], AWS_ENDPOINT_URL: env['AWS_ENDPOINT_URL'] }).find(
      ([, set]) => set !== undefined && set !== '',
    ) ?? [];
  if (value === undefined) return undefined;
  const url = URL.canParse(value) ? new URL(value) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol) || `${url.username}${url.password}${url.search}` !== '')
    throw new AppError('usage', `${name} is no address of a server`, {
      hint: 'write it like https://s3.example.com, without credentials',
    });
  return url.href.replace(/\/+$/, '');
}

/**
 * The error for a request that failed. It leaves out the library's own error, which contains the store's answer and
 * parts of the signature.
 */
export function s3Error(code: Exclude<ErrorCode, 'refused'>, what: string, cause: unknown): AppError {
  const hint = hintFor(cause);
  return new AppError(code, `${what}: ${wordsOf(cause)}`, { retry: 'safe', ...(hint !== undefined && { hint }) });
}

function hintFor(cause: unknown): string | undefined {
  const { status, serviceCode } = answerIn(cause) ?? {};
  if (status === 401 || status === 403)
    return 'check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, and what these credentials may do in the bucket';
  if (serviceCode === 'NoSuchBucket') return 'create the bucket, or correct its name. kubewright creates no buckets';
  if (status !== undefined && status < 400)
    return 'the bucket is at another address: check AWS_ENDPOINT_URL and AWS_REGION';
  return status === 404 ? 'check the address: the store has no such bucket or object' : undefined;
}

/** The library's errors have the reason of a failed connection in their cause. */
function wordsOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return (
    answerIn(error)?.message ??
    (error.cause instanceof Error ? `${error.message}: ${wordsOf(error.cause)}` : error.message)
  );
}
