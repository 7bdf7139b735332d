import { mkdir, readFile, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { KubeadmTags } from '../../catalogue/release.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import { READABLE_MODE, writeWhole } from '../files/write-whole.ts';
import { asTags } from './kubeadm-tags.ts';

/** What kubeadm of a release answered. */
export interface RememberedRelease {
  readonly version: string;
  readonly tags: KubeadmTags;
  readonly lastUsed: Date;
}

const EXTENSION = '.json';

/** Folder of the cache with the answers of kubeadm, one file for each release. */
const folderIn = (root: string): string => join(root, 'releases');
const pathOf = (root: string, version: string): string => join(folderIn(root), `${version}${EXTENSION}`);

/**
 * The tags that kubeadm of this release named earlier. Undefined if it was not asked yet, or if the file is damaged.
 * Then kubeadm is asked again.
 */
export async function rememberedTags(root: string, version: string): Promise<KubeadmTags | undefined> {
  const text = await readFile(pathOf(root, version), 'utf8').catch(allowMissing);
  try {
    return text === undefined ? undefined : asTags(JSON.parse(text));
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

/** Keeps the answer. The time of the file shows when the release was last used. */
export async function rememberTags(root: string, version: string, tags: KubeadmTags): Promise<void> {
  const path = pathOf(root, version);
  await mkdir(dirname(path), { recursive: true });
  await writeWhole(path, `${JSON.stringify(tags, undefined, 2)}\n`, { mode: READABLE_MODE, replace: true });
}

/** All releases whose kubeadm was asked. */
export async function rememberedReleases(root: string): Promise<readonly RememberedRelease[]> {
  const names = (await readdir(folderIn(root)).catch(allowMissing)) ?? [];
  const versions = names.flatMap((name) => (name.endsWith(EXTENSION) ? [name.slice(0, -EXTENSION.length)] : []));
  const found = await Promise.all(
    versions.map(async (version) => {
      const tags = await rememberedTags(root, version);
      const lastUsed = (await stat(pathOf(root, version)).catch(allowMissing))?.mtime;
      return tags === undefined || lastUsed === undefined ? [] : [{ version, tags, lastUsed }];
    }),
  );
  return found.flat();
}
