import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { count } from '../util/count.ts';
import { systemWords } from '../util/system-words.ts';
import type { Artifact, ArtifactName } from './artifact.ts';
import { BUNDLE_FOR_FILE, MAKE_AGAIN, storedFile, type BundleIndex, type FileDigest } from './bundle-index.ts';
import { fileSha256 } from './content-digest.ts';
import { unpackBundled, type Unpacking } from './unpack-bundled.ts';

/** The cluster that a bundle must fit. */
export interface BundleUse {
  readonly kubernetes: string;
  readonly names: readonly ArtifactName[];
}

/** Throws `bundle-unfit` if the bundle is for another release, or lacks artifacts. Does not read its files. */
export function checkIndex(directory: string, { kubernetes, artifacts }: BundleIndex, use: BundleUse): void {
  if (kubernetes !== use.kubernetes)
    throw new AppError(
      'bundle-unfit',
      `the bundle in ${directory} is for Kubernetes ${kubernetes}, but the cluster file has ${use.kubernetes}`,
      { hint: BUNDLE_FOR_FILE },
    );
  const missing = use.names.filter((name) => !artifacts.some((artifact) => artifact.name === name));
  if (missing.length > 0)
    throw new AppError('bundle-unfit', `the bundle in ${directory} lacks ${missing.join(', ')}`, {
      hint: BUNDLE_FOR_FILE,
    });
}

/**
 * The artifacts of a bundle, with each file compared with its digest.
 * Throws `bundle-unfit` with the names of all missing or damaged files.
 */
export async function readBundle(
  directory: string,
  { artifacts }: BundleIndex,
  names: readonly ArtifactName[],
  unpacking: Unpacking,
): Promise<ReadonlyMap<ArtifactName, Artifact>> {
  const found = new Map<ArtifactName, Artifact>();
  const faults: string[] = [];
  for (const bundled of artifacts.filter(({ name }) => names.includes(name))) {
    const { gzip, ...artifact } = bundled;
    const stored = storedFile(bundled);
    const file = join(directory, stored.path);
    const fault = await faultOf(file, stored, unpacking.signal);
    const path = fault === undefined && gzip !== undefined ? await unpackBundled(file, artifact, unpacking) : file;
    if (fault === undefined && path !== undefined) found.set(artifact.name, { ...artifact, path });
    else
      faults.push(
        `${file}: ${fault ?? `it does not unpack to ${artifact.sizeBytes} bytes with sha256 ${artifact.sha256}`}`,
      );
  }
  if (faults.length === 0) return found;
  throw new AppError(
    'bundle-unfit',
    `${count(faults.length, 'file')} of the bundle in ${directory} ${faults.length === 1 ? 'is' : 'are'} damaged; no machine was changed`,
    {
      details: faults,
      hint: MAKE_AGAIN,
    },
  );
}

async function faultOf(
  path: string,
  { sizeBytes, sha256 }: FileDigest,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    const { size } = await stat(path);
    if (size !== sizeBytes) return `it has ${size} bytes instead of ${sizeBytes}`;
    const found = await fileSha256(path, signal);
    return found === sha256 ? undefined : `it has sha256 ${found} instead of ${sha256}`;
  } catch (cause) {
    if (cause instanceof Error && 'syscall' in cause) return `it cannot be read: ${systemWords(cause)}`;
    throw cause;
  }
}
