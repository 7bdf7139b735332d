import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { ImageRecord } from '../artifact.ts';
import { imageArchive, type Image } from '../oci-image.ts';
import { bytesContent, fileContent } from '../tar.ts';
import { hexOf, type RegistryClient, type RemoteBlob, type RemoteManifest } from './registry-client.ts';
import type { Fetching } from './fetch-file.ts';
import { toldDigest, useImage } from './use-image.ts';

export interface ImagePull extends Fetching {
  readonly names: readonly string[];
  readonly architecture: string;
  readonly output: string;
  /** The directory for the parts of the images. It may have parts from an earlier run. */
  readonly parts: string;
  /** Receives the name of an image, and the downloaded and the full size of its parts. */
  readonly onImage: (name: string, bytes: number, totalBytes: number) => void;
}

/**
 * Writes an archive of images as their publishers have them, and returns their records. Downloads shared parts once.
 */
export async function pullImages({
  names,
  architecture,
  output,
  parts,
  onImage,
  ...fetching
}: ImagePull): Promise<readonly ImageRecord[]> {
  const { asking } = fetching;
  const fetched = new Map<string, string>();
  const images: Image[] = [];
  // Asks for all images at the same time. If the publishers are unreachable, this waits only once.
  const told = new Map(await Promise.all(names.map(async (name) => [name, await toldDigest(name, fetching)] as const)));
  const pull = async (name: string, registry: RegistryClient, tagged: RemoteManifest): Promise<Image> => {
    const { text, digest, mediaType, blobs } = await registry.image(tagged, architecture);
    const missing = blobs.filter((blob) => !fetched.has(blob.digest));
    for (const [index, blob] of missing.entries()) {
      const path = join(parts, hexOf(blob.digest));
      await registry.blob(blob, path, (bytes) =>
        onImage(name, sizeOf(missing.slice(0, index)) + bytes, sizeOf(missing)),
      );
      fetched.set(blob.digest, path);
    }
    const contents = blobs.map(async (blob) => ({
      digest: blob.digest,
      content: await fileContent(fetched.get(blob.digest) ?? ''),
    }));
    const manifest = { digest, content: bytesContent(Buffer.from(text)) };
    return { name, manifest, mediaType, blobs: [manifest, ...(await Promise.all(contents))] };
  };
  for (const name of names)
    images.push(await useImage({ name, told: told.get(name) }, fetching, (...found) => pull(name, ...found)));
  await pipeline(imageArchive(images).read(), createWriteStream(output), { signal: asking.signal });
  return images.map(({ name, manifest }) => ({ name, digest: manifest.digest }));
}

function sizeOf(blobs: readonly RemoteBlob[]): number {
  return blobs.reduce((sum, { size }) => sum + size, 0);
}
