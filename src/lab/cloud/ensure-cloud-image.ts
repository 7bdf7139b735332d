import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureEntry } from '../../artifacts/cache.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { askPublisher } from '../../artifacts/upstream/ask-publisher.ts';
import { download } from '../../artifacts/upstream/download.ts';
import { digestFrom } from '../../artifacts/upstream/fetch-file.ts';
import { sitesHere, type UpstreamSites } from '../../artifacts/upstream/sites.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import { withDownloads } from '../../artifacts/upstream/unfinished-downloads.ts';
import type { LabRun } from '../lab-lock.ts';
import { cloudImages, imageAddress, type CloudSystem } from './cloud-images.ts';

const IMAGE = 'image.qcow2';

/**
 * The path of the publisher's current image in the cache. Nothing may ever write to it.
 * Its digest comes from the user or the publisher, and never from a mirror. Throws `artifact-failed`.
 */
export async function ensureCloudImage(
  system: CloudSystem,
  { signal, onProgress }: LabRun,
  sites: UpstreamSites = sitesHere(),
): Promise<string> {
  const tell = (message: string): void => onProgress?.({ message });
  const asking = { signal, onRetry: tell };
  const image = cloudImages[system];
  const urlAt = ({ registry }: UpstreamSites, file: string): string =>
    `${registry(image.host)}/${image.folder}/${file}`;
  const [url, address] = [urlAt(sites, image.file), imageAddress(image)];
  const sha256 =
    trustHere(sites).digests.get(address) ??
    (await askPublisher(address, sites, (publisher) => digestFrom(urlAt(publisher, image.sums), { url }, asking)));
  const id = `lab-image-${system}-${sha256}`;
  const make = (entry: string): Promise<void> =>
    withDownloads(cacheRoot(), id, async (downloads) => {
      const path = join(downloads, IMAGE);
      tell(`downloading ${url}`);
      await download(url, { path, sha256 }, asking);
      await rename(path, join(entry, IMAGE));
    });
  return join(await ensureEntry({ id, make }, { signal, onProgress: tell }), IMAGE);
}
