import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Artifact } from '../../artifacts/artifact.ts';
import { ADDONS, MAKE_AGAIN } from '../../artifacts/bundle-index.ts';
import { fileSha256 } from '../../artifacts/content-digest.ts';
import { bundledAddonsSchema, type BundledAddonJson } from '../../contract/artifact-bundle.ts';
import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import { allowMissing } from '../../util/allow-missing.ts';

/** In a bundle, next to the index of the other artifacts. Each file in the folder has its sha256 as its name. */
export const addonsFolder = (bundle: string): string => join(bundle, ADDONS);
export const addonsIndex = (bundle: string): string => join(addonsFolder(bundle), 'index.json');

/** Empty without a bundle, and for one without add-ons. Throws `bundle-unfit`. */
export async function readBundledAddons(bundle: string | undefined): Promise<readonly BundledAddonJson[]> {
  if (bundle === undefined) return [];
  const text = await readFile(addonsIndex(bundle), 'utf8').catch(allowMissing);
  try {
    return text === undefined ? [] : bundledAddonsSchema.parse(JSON.parse(text)).addons;
  } catch (cause) {
    throw new AppError('bundle-unfit', `${addonsIndex(bundle)} is damaged, or from another version of kubewright`, {
      hint: MAKE_AGAIN,
      cause,
    });
  }
}

/** The path of a file, after a check of its digest. Throws `bundle-unfit`. */
export async function bundledFile(bundle: string, sha256: string, signal: AbortSignal): Promise<string> {
  const path = join(addonsFolder(bundle), sha256);
  if ((await stat(path).catch(allowMissing)) !== undefined && (await fileSha256(path, signal)) === sha256) return path;
  throw new AppError('bundle-unfit', `${path} is missing or damaged; no machine was changed`, { hint: MAKE_AGAIN });
}

export async function bundledArchive(
  bundle: string,
  { sha256, sizeBytes, images }: BundledAddonJson['archives'][number],
  signal: AbortSignal,
): Promise<Artifact> {
  return {
    name: 'images-addon',
    version: '',
    path: await bundledFile(bundle, sha256, signal),
    sha256,
    sizeBytes,
    images,
  };
}

/** What a lock says about the same bytes. */
export function lockedForm({ archives, ...addon }: BundledAddonJson): LockedAddonJson {
  const images = archives.flatMap(({ architecture, images: some }) =>
    some.map((image) => ({ ...image, architecture })),
  );
  return { ...addon, ...(images.length > 0 && { images }) };
}
