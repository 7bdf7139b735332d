import { readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { systemWords } from '../util/system-words.ts';
import { knownArtifacts, artifactFileName, type Artifact, type ArtifactName, type ImageRecord } from './artifact.ts';
import type { MakerName } from './maker.ts';

/** The contents and the purpose of a bundle: `kubewright-bundle.json` in its folder. */
export interface BundleIndex {
  readonly kind: 'ArtifactBundle';
  /** Version of the format. Other versions of kubewright may use another one. */
  readonly form: typeof PLAIN_FORM | typeof COMPRESSED_FORM;
  readonly kubernetes: string;
  readonly architecture: string;
  /** The source of its artifacts. */
  readonly source: MakerName;
  readonly artifacts: readonly BundledArtifact[];
}

export interface BundledArtifact {
  readonly name: ArtifactName;
  readonly version: string;
  /** Lower-case hexadecimal. */
  readonly sha256: string;
  readonly sizeBytes: number;
  readonly images?: readonly ImageRecord[];
  /** The file in the bundle, if it is compressed. The other fields describe its contents. */
  readonly gzip?: FileDigest;
}

export type FileDigest = Pick<Artifact, 'sha256' | 'sizeBytes'>;

/** kubewright 0.1.0 reads only this one. */
const PLAIN_FORM = 1;
const COMPRESSED_FORM = 2;

export const INDEX_FILE = 'kubewright-bundle.json';
/** The same digests, in the format of `sha256sum --check`. */
export const SUMS_FILE = 'SHA256SUMS';
export const FILES = 'files';
/** Charts and images of add-ons, with an index of their own. */
export const ADDONS = 'addons';

const SHA256 = /^[0-9a-f]{64}$/;

/** Path of an artifact in the bundle's folder. The last part is the name that it has on a host. */
export function bundledPath(name: ArtifactName, isCompressed: boolean): string {
  return `${FILES}/${name}/${artifactFileName(name)}${isCompressed ? '.gz' : ''}`;
}

/** The file of an artifact, with its path in the bundle's folder. */
export function storedFile({ name, sha256, sizeBytes, gzip }: BundledArtifact): FileDigest & { readonly path: string } {
  return { sha256, sizeBytes, ...gzip, path: bundledPath(name, gzip !== undefined) };
}

function bundledArtifact({ name, version, sha256, sizeBytes, images, gzip }: BundledArtifact): BundledArtifact {
  return { name, version, sha256, sizeBytes, ...(images && { images }), ...(gzip && { gzip }) };
}

export function bundleIndex(
  { kubernetes, architecture, source }: Omit<BundleIndex, 'kind' | 'form' | 'artifacts'>,
  artifacts: readonly BundledArtifact[],
): BundleIndex {
  const form = artifacts.some(({ gzip }) => gzip !== undefined) ? COMPRESSED_FORM : PLAIN_FORM;
  return { kind: 'ArtifactBundle', form, kubernetes, architecture, source, artifacts: artifacts.map(bundledArtifact) };
}

export function indexText(index: BundleIndex): string {
  return `${JSON.stringify(index, undefined, 2)}\n`;
}

export function sumsText({ artifacts }: BundleIndex): string {
  return artifacts
    .map(storedFile)
    .map(({ path, sha256 }) => `${sha256}  ${path}\n`)
    .join('');
}

/** The index of the bundle in `directory`. Throws `bundle-unfit` if there is none, or if its format is wrong. */
export async function readIndex(directory: string): Promise<BundleIndex> {
  const path = join(directory, INDEX_FILE);
  const text = await readFile(path, 'utf8').catch(async (cause: unknown) => {
    throw new AppError('bundle-unfit', `there is no bundle in ${directory}: ${await whyNone(directory, cause)}`, {
      hint: 'name a directory made by kubewright artifacts bundle -o DIR. If that command was interrupted, run it again to complete the bundle',
      cause,
    });
  });
  const index = parseIndex(text);
  if (index !== undefined) return index;
  throw new AppError('bundle-unfit', `${path} is damaged, or from another version of kubewright`, { hint: MAKE_AGAIN });
}

async function whyNone(directory: string, cause: unknown): Promise<string> {
  if ((cause as NodeJS.ErrnoException).code !== 'ENOENT') return `${INDEX_FILE} cannot be read: ${systemWords(cause)}`;
  const hasFolder = (await stat(directory).catch(allowMissing)) !== undefined;
  return hasFolder ? `the directory has no ${INDEX_FILE}` : `the directory ${resolve(directory)} does not exist`;
}

/** A bundle from `--kubernetes` ignores the lock file, so `apply` may reject its digests. */
export const BUNDLE_FOR_FILE = 'make the bundle for this cluster file: kubewright artifacts bundle -f FILE -o DIR';

export const MAKE_AGAIN =
  'copy the file again from the original bundle, or repair that one with kubewright artifacts bundle';

/** Undefined if the text is not an index of this version. */
export function parseIndex(text: string): BundleIndex | undefined {
  try {
    const value = JSON.parse(text) as Partial<BundleIndex> | null;
    const isWhole =
      value?.kind === 'ArtifactBundle' &&
      (value.form === PLAIN_FORM || value.form === COMPRESSED_FORM) &&
      [value.kubernetes, value.architecture].every((each) => typeof each === 'string') &&
      (value.source === 'go' || value.source === 'upstream') &&
      Array.isArray(value.artifacts) &&
      value.artifacts.every(isBundled);
    return isWhole ? (value as BundleIndex) : undefined;
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

/** Accepts only values that this version knows, because they become paths and arguments on hosts. */
function isBundled(value: Partial<BundledArtifact> | null): boolean {
  const images: unknown = value?.images ?? [];
  const isImage = (image: Partial<ImageRecord> | null): boolean =>
    typeof image?.name === 'string' && /^sha256:[0-9a-f]{64}$/.test(String(image.digest));
  return (
    knownArtifacts.some((name) => name === value?.name) &&
    typeof value?.version === 'string' &&
    isDigest(value) &&
    (value.gzip === undefined || isDigest(value.gzip)) &&
    Array.isArray(images) &&
    images.every(isImage)
  );
}

const isDigest = (value: Partial<FileDigest> | null): boolean =>
  SHA256.test(String(value?.sha256)) && Number.isSafeInteger(value?.sizeBytes);
