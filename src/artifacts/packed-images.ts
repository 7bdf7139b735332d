import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Artifact } from './artifact.ts';
import { compressLayers, type LayerCompression } from './compress-layers.ts';
import type { Compressor } from './compress.ts';
import { contentSha256, fileSha256 } from './content-digest.ts';
import { imageArchive } from './oci-image.ts';
import { fileContent } from './tar.ts';

/** A copy of an archive of images with compressed layers. Nodes import it as it is. */
export type PackedImages = Required<Pick<Artifact, 'path' | 'sha256' | 'sizeBytes' | 'images'>>;

const ARCHIVE = 'images.tar';
const RECORD = 'record.json';

/** A record without a copy says that the layers are compressed already. */
interface CopyRecord {
  copy?: Omit<PackedImages, 'path'>;
}

interface Packing {
  /** Folder of this copy in the cache. */
  readonly folder: string;
  readonly compressor: () => Promise<Compressor>;
  readonly signal: AbortSignal;
}

/** Returns the copy, and makes it if it is missing or damaged. Undefined if the layers are compressed already. */
export async function ensurePackedImages(
  original: Pick<PackedImages, 'path' | 'images'>,
  packing: Packing,
): Promise<PackedImages | undefined> {
  const path = join(packing.folder, ARCHIVE);
  const found = await readRecord(packing.folder);
  const isWhole =
    found !== undefined &&
    (found.copy === undefined || found.copy.sha256 === (await fileSha256(path).catch(() => undefined)));
  const { copy } = isWhole ? found : await pack(original, packing);
  return copy && { ...copy, path };
}

/** Size of the copy in this folder, if there is one. */
export async function packedImagesBytes(folder: string): Promise<number | undefined> {
  return (await readRecord(folder))?.copy?.sizeBytes;
}

/** A damaged record counts as missing. */
function readRecord(folder: string): Promise<CopyRecord | undefined> {
  return readFile(join(folder, RECORD), 'utf8')
    .then((text) => ({ ...(JSON.parse(text) as CopyRecord) }))
    .catch(() => undefined);
}

/** Each file appears by rename, so another process can send the copy while this one makes it too. */
async function pack(
  original: Pick<PackedImages, 'path' | 'images'>,
  { folder, compressor, signal }: Packing,
): Promise<CopyRecord> {
  await mkdir(dirname(folder), { recursive: true });
  const draft = await mkdtemp(`${folder}.`);
  const put = async (name: string, content: string | AsyncIterable<Uint8Array>): Promise<void> => {
    await writeFile(join(draft, name), content, { signal });
    await mkdir(folder, { recursive: true });
    await rename(join(draft, name), join(folder, name));
  };
  const compression = async (): Promise<LayerCompression> => {
    const { form, compress } = await compressor();
    const compressLayer = (layer: Buffer): Promise<Buffer> => {
      signal.throwIfAborted();
      return compress(layer, join(draft, 'layer'), signal);
    };
    return { form, compress: compressLayer };
  };
  try {
    const images = await compressLayers(await fileContent(original.path), original.images, compression);
    const record: CopyRecord = {};
    if (images !== undefined) {
      const archive = imageArchive(images);
      await put(ARCHIVE, archive.read());
      record.copy = {
        sha256: await contentSha256(archive),
        sizeBytes: archive.sizeBytes,
        images: images.map(({ name, manifest }) => ({ name, digest: manifest.digest })),
      };
    }
    await put(RECORD, JSON.stringify(record));
    return record;
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}
