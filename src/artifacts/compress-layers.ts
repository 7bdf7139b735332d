import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { AppError } from '../errors/app-error.ts';
import type { PackedForm } from '../hosts/packed-file.ts';
import { sha256 } from '../util/sha256.ts';
import type { ImageRecord } from './artifact.ts';
import { blob, descriptor, jsonBlob, mediaTypes, type Image, type ImageBlob } from './oci-image.ts';
import { readTar } from './read-tar.ts';
import { bytesContent, fileContent, type SizedContent } from './tar.ts';

type Part = Pick<ImageRecord, 'digest'>;

/** The fields that are read here. The copy keeps the others. */
interface Manifest {
  readonly mediaType?: string;
  readonly config: Part;
  readonly layers: readonly (Part & { readonly mediaType: string })[];
}

export interface LayerCompression {
  readonly form: PackedForm;
  readonly compress: (layer: Buffer) => Promise<Buffer>;
}

/**
 * The images of an archive with compressed layers, in the same order. Undefined if any layer is compressed already, as
 * those of published images are. The configurations stay as they are.
 * So the images keep their IDs, and containerd still compares each unpacked layer with its digest.
 */
export async function compressLayers(
  archive: SizedContent,
  images: readonly ImageRecord[],
  compression: () => Promise<LayerCompression>,
): Promise<readonly Image[] | undefined> {
  const manifestOf = await readManifests(archive, images);
  const manifests = images.map(manifestOf);
  const layers = manifests.flatMap((manifest) => manifest.layers);
  if (layers.some(({ mediaType }) => mediaType !== mediaTypes.layer)) return undefined;
  const { form, compress } = await compression();
  const isLayer = (wanted: string): boolean => layers.some(({ digest }) => digest === wanted);
  const toBlob = async (bytes: Buffer, digest: string): Promise<ImageBlob> =>
    blob(bytesContent(isLayer(digest) ? await compress(bytes) : bytes));
  const blobOf = await readParts(archive, [...layers, ...manifests.map(({ config }) => config)], inMemory(toBlob));
  return Promise.all(
    images.map(async (image) => {
      const original = manifestOf(image);
      const compressed = original.layers.map(blobOf);
      const manifest = await jsonBlob({
        ...original,
        layers: compressed.map((layer) => descriptor(layer, `${mediaTypes.layer}+${form}`)),
      });
      return { name: image.name, manifest, blobs: [manifest, blobOf(original.config), ...compressed] };
    }),
  );
}

/** These images of an archive, as they are. Their parts become files in `folder`, because layers have no size limit. */
export async function readImages(
  archive: SizedContent,
  images: readonly ImageRecord[],
  folder: string,
): Promise<readonly Image[]> {
  const manifestOf = await readManifests(archive, images);
  const partsOf = (image: Part): readonly Part[] => [image, manifestOf(image).config, ...manifestOf(image).layers];
  const blobOf = await readParts(archive, images.flatMap(partsOf), async (bytes) => {
    const path = join(folder, randomUUID());
    await writeFile(path, bytes);
    const value = await blob(await fileContent(path));
    return { digest: value.digest, value };
  });
  return images.map((image) => ({
    name: image.name,
    manifest: blobOf(image),
    mediaType: manifestOf(image).mediaType ?? mediaTypes.manifest,
    blobs: partsOf(image).map(blobOf),
  }));
}

/** Reads a part, and gives its true digest. */
type PartReader<T> = (bytes: AsyncIterable<Uint8Array>) => Promise<{ readonly digest: string; readonly value: T }>;

const inMemory =
  <T>(convert: (bytes: Buffer, digest: string) => Promise<T>): PartReader<T> =>
  async (stream) => {
    const bytes = await buffer(stream);
    const digest = `sha256:${sha256(bytes)}`;
    return { digest, value: await convert(bytes, digest) };
  };

const readManifests = (archive: SizedContent, images: readonly Part[]): Promise<(image: Part) => Manifest> =>
  readParts(
    archive,
    images,
    inMemory(async (bytes) => bytes.toString()),
  ).then((textOf) => (image: Part) => JSON.parse(textOf(image)) as Manifest);

/**
 * Reads these parts of an archive one by one. The returned function throws for a part that is missing
 * or has another digest.
 */
async function readParts<T>(
  archive: SizedContent,
  parts: readonly Part[],
  readPart: PartReader<T>,
): Promise<(part: Part) => T> {
  const wanted = new Set(parts.map(({ digest }) => digest));
  const found = new Map<string, T>();
  for await (const { path, read } of readTar(archive.read())) {
    const digest = path.replace('blobs/sha256/', 'sha256:');
    if (!wanted.has(digest)) continue;
    const part = await readPart(read());
    if (part.digest === digest) found.set(digest, part.value);
  }
  return ({ digest }) => {
    const value = found.get(digest);
    if (value === undefined)
      throw new AppError('artifact-failed', `the part ${digest} of an archive of images is missing or damaged`);
    return value;
  };
}
