import { dirname, relative } from 'node:path';
import { AppError } from '../../../errors/app-error.ts';
import type { AddonSpec } from '../../../model/addon-spec.ts';
import type { OnProgress } from '../../../util/progress.ts';
import { sha256 } from '../../../util/sha256.ts';
import { sourceFiles, valuesFiles, wholeChartFolder } from '../../../addons/run/local-files.ts';

/** Readers of backups reject larger files, and tar has no room for longer paths. */
const LARGEST_BYTES = 16 * 1024 * 1024;
const fits = (path: string): boolean =>
  Buffer.byteLength(dirname(path)) <= 155 && Buffer.byteLength(path.slice(dirname(path).length + 1)) <= 100;

/**
 * Local charts, manifests and values, by their paths in a backup. They keep their places next to the cluster file.
 * Files outside its folder are below `cluster/outside`.
 * A file that cannot be read is reported, because etcd matters more.
 */
export async function backedUpFiles(
  addons: readonly AddonSpec[],
  clusterFile: string,
  onProgress: OnProgress,
): Promise<ReadonlyMap<string, Uint8Array>> {
  const all = new Map<string, Uint8Array>();
  for (const addon of addons) {
    const sources = wholeChartFolder(addon).then((files) => files ?? sourceFiles(addon));
    const read = await Promise.all([sources, valuesFiles(addon)]).catch((error: unknown) => {
      if (!(error instanceof AppError)) throw error;
      onProgress(`the backup lacks the files of ${error.what}`);
      return [];
    });
    for (const [file, bytes] of read.flatMap((files) => [...files])) {
      const near = relative(dirname(clusterFile), file);
      const place = near.startsWith('../') ? `cluster/outside/${near.replace(/^(\.\.\/)+/, '')}` : `cluster/${near}`;
      if (bytes.length > LARGEST_BYTES) onProgress(`the backup lacks ${file}, which has more than 16 MiB`);
      else if (!fits(place)) onProgress(`the backup lacks ${file}, whose path is too long`);
      else all.set(place, bytes);
    }
  }
  // The backup has its own files of these names.
  return new Map(
    [...all].map(([place, bytes]) => [
      /^cluster\/cluster\.(yaml|lock)$/.test(place) ? `${place}.${sha256(bytes).slice(0, 8)}` : place,
      bytes,
    ]),
  );
}
