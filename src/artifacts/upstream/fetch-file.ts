import { readFile, rm } from 'node:fs/promises';
import { basename } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { askPublisher, isFailure } from './ask-publisher.ts';
import {
  WRONG_BYTES,
  download,
  downloadUnchecked,
  fetchText,
  type DownloadOptions,
  type TextAnswer,
} from './download.ts';
import { digestIn, type PublishedFile } from './published-file.ts';
import type { Signature, Signer } from './signature.ts';
import { addressAt, type UpstreamSites } from './sites.ts';
import { judge, type Trust } from './trust.ts';

export interface Fetching {
  readonly sites: UpstreamSites;
  readonly trust: Trust;
  readonly asking: DownloadOptions;
  /** Called for a file or image that only the TLS connection to its publisher vouches for. */
  readonly onUnproven: (name: string) => void;
}

const NOT_FOUND = 404;

/** The URL without `https://`, as people and lists of digests write it. */
export const urlWithoutScheme = ({ url }: Pick<PublishedFile, 'url'>): string => url.replace(/^https:\/\//, '');

/**
 * Downloads a published file and verifies it with the first of these that exists:
 * - a digest from the user or the catalogue
 * - the publisher's signature
 * - a digest that the publisher sends over TLS
 * Throws `artifact-failed` if the file is wrong.
 */
export async function fetchFile(file: PublishedFile, path: string, fetching: Fetching): Promise<void> {
  const { sites, trust, asking } = fetching;
  const url = addressAt(sites, file.url);
  const known = trust.digests.get(urlWithoutScheme(file)) ?? file.sha256;
  if (known !== undefined) return download(url, { path, sha256: known }, asking);
  const signed = file.signedBy && (await signatureOf(file, fetching));
  if (file.signedBy !== undefined && signed !== undefined)
    return fetchSigned({ ...signed, file, signer: file.signedBy }, path, fetching);
  const sha256 = await askPublisher(urlWithoutScheme(file), sites, (publisher) =>
    digestFrom(addressAt(publisher, file.sumsUrl), file, asking),
  );
  if (file.signedBy !== undefined) fetching.onUnproven(urlWithoutScheme(file));
  return download(url, { path, sha256 }, asking);
}

/** The digest of a file in its publisher's list. Throws `artifact-failed` if the list lacks it. */
export async function digestFrom(
  sumsUrl: string,
  { url }: Pick<PublishedFile, 'url'>,
  asking: DownloadOptions,
): Promise<string> {
  const { text } = await fetchText(sumsUrl, asking);
  const sha256 = digestIn(text, basename(url));
  if (sha256 !== undefined) return sha256;
  throw new AppError(
    'artifact-failed',
    `${sumsUrl} has no sha256 of ${basename(url)}, so kubewright cannot verify the file`,
    { retry: 'safe' },
  );
}

type FileSignature = Pick<Signature, 'signature' | 'certificate'>;

interface SignedFile extends FileSignature {
  readonly file: PublishedFile;
  readonly signer: Signer;
}

async function fetchSigned(
  { file, signer, signature, certificate }: SignedFile,
  path: string,
  { sites, trust, asking }: Fetching,
): Promise<void> {
  const url = addressAt(sites, file.url);
  await downloadUnchecked(url, path, asking);
  const content = await readFile(path);
  const problem = await judge({ content, signature, certificate }, signer, trust);
  const fault = problem === undefined ? otherVersion(content, file.version) : `is not signed by ${signer.identity}`;
  if (fault === undefined) return;
  await rm(path, { force: true });
  // Kubernetes has published a wrong signature before (kubernetes issue 135858).
  const hint =
    `${WRONG_BYTES}. If the publisher's signature is wrong, ` +
    `write "SHA256  ${urlWithoutScheme(file)}" into a file, and name that file in KUBEWRIGHT_UPSTREAM_DIGESTS`;
  throw new AppError('artifact-failed', `${url} ${fault}; kubewright deleted the file`, {
    details: problem === undefined ? [] : [problem],
    hint,
    retry: 'safe',
  });
}

/**
 * Signatures need no trusted source. If a mirror lacks them, they come from the publisher. Undefined only if the
 * publisher itself has none: Kubernetes signs its files in a separate step after it has published them.
 */
async function signatureOf(file: PublishedFile, { sites, asking }: Fetching): Promise<FileSignature | undefined> {
  const signatureAt = async (at: UpstreamSites): Promise<FileSignature | undefined> => {
    const nextTo = (ending: string): Promise<TextAnswer> =>
      fetchText(`${addressAt(at, file.url)}${ending}`, { ...asking, expect: [NOT_FOUND] });
    const [signature, certificate] = [await nextTo('.sig'), await nextTo('.cert')];
    return signature.status === NOT_FOUND || certificate.status === NOT_FOUND
      ? undefined
      : { signature: signature.text, certificate: certificate.text };
  };
  if (sites.mirrorOf === undefined) return signatureAt(sites);
  const mirrored = await signatureAt(sites).catch((cause: unknown) => {
    if (!isFailure(cause)) throw cause;
  });
  return mirrored ?? askPublisher(urlWithoutScheme(file), sites, signatureAt);
}

/**
 * Checks the version, because a signature does not contain it. Otherwise, a server could send an old program with known
 * vulnerabilities and its valid signature. Programs of Kubernetes contain their version as text.
 */
function otherVersion(content: Buffer, version: string): string | undefined {
  // Test versions such as v1.36.0-rc.1 begin with the same text, and have the same signer.
  const whole = new RegExp(`v${version.replaceAll('.', String.raw`\.`)}(?![\\w.+-])`);
  return whole.test(content.toString('latin1')) ? undefined : `is signed, but has another version than ${version}`;
}
