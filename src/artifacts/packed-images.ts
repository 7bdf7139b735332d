import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Artifact } from './artifact.ts';
import { compressLayers, readImages } from './compress-layers.ts';
import type { Compressor } from './compress.ts';
import { contentSha256, fileSha256 } from './content-digest.ts';
import { imageArchive, type Image } from './oci-image.ts';
import { fileContent } from './tar.ts';

/** A copy of an archive of images with compressed layers. Nodes import it as it is. */
export type PackedImages = Required<Pick<Artifact, 'path' | 'sha256' | 'sizeBytes' | 'images'>>;

const ARCHIVE = 'images.tar';
const RECORD = 'record.json';

/** A record without a copy says that the layers are compressed already. */
interface CopyRecord {
  copy?: Omit<PackedImages, 'path'>;
}

interface Place {
  /** Folder of this copy in the cache. */
  readonly folder: string;
  readonly signal: AbortSignal;
}

interface Packing extends Place {
  readonly compressor: () => Promise<Compressor>;
}

type Archive = Pick<PackedImages, 'path' | 'images'>;

/** Gives the images of a copy, or undefined if no copy is needed. It may use the folder `draft`. */
type Making = (draft: string) => Promise<readonly Image[] | undefined>;

/** Returns the copy, and makes it if it is missing or damaged. Undefined if the layers are compressed already. */
export function ensurePackedImages(original: Archive, packing: Packing): Promise<PackedImages | undefined> {
  return ensureCopy(packing, async (draft) =>
    compressLayers(await fileContent(original.path), original.images, async () => {
      const { form, compress } = await packing.compressor();
      const compressLayer = (layer: Buffer): Promise<Buffer> => {
        packing.signal.throwIfAborted();
        return compress(layer, join(draft, 'layer'), packing.signal);
      };
      return { form, compress: compressLayer };
    }),
  );
}

/** The same for a copy that has only `images` of the archive. */
export function ensureSomeImages({ path, images }: Archive, place: Place): Promise<PackedImages | undefined> {
  return ensureCopy(place, async (draft) => readImages(await fileContent(path), images, draft));
}

async function ensureCopy(place: Place, make: Making): Promise<PackedImages | undefined> {
  const path = join(place.folder, ARCHIVE);
  const found = await readRecord(place.folder);
  const isWhole =
    found !== undefined &&
    (found.copy === undefined || found.copy.sha256 === (await fileSha256(path).catch(() => undefined)));
  const { copy } = isWhole ? found : await pack(place, make);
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
async function pack({ folder, signal }: Place, make: Making): Promise<CopyRecord> {
  await mkdir(dirname(folder), { recursive: true });
  const draft = await mkdtemp(`${folder}.`);
  const put = async (name: string, content: string | AsyncIterable<Uint8Array>): Promise<void> => {
    await writeFile(join(draft, name), content, { signal });
    await mkdir(folder, { recursive: true });
    await rename(join(draft, name), join(folder, name));
  };
  try {
    const images = await make(draft);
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
