import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { imageArchive, type Image } from '../../artifacts/oci-image.ts';
import { bytesContent, fileContent } from '../../artifacts/tar.ts';
import type { Fetching } from '../../artifacts/upstream/fetch-file.ts';
import { hexOf, type RegistryClient, type RemoteImage } from '../../artifacts/upstream/registry-client.ts';
import { toldDigest, useImage } from '../../artifacts/upstream/use-image.ts';

/** An image for one architecture, in its registry. */
export interface FoundImage {
  readonly name: string;
  readonly image: RemoteImage;
  readonly registry: RegistryClient;
}

export interface ImageWish {
  /** As `fullImageName` gives it. */
  readonly name: string;
  readonly architecture: string;
  /** The digest that the lock has. */
  readonly pinned: string | undefined;
}

/** Asks the image's mirrors and its registry. Throws `artifact-failed`. */
export async function findImage({ name, architecture, pinned }: ImageWish, fetching: Fetching): Promise<FoundImage> {
  const tagged = name.replace('@sha256', '');
  const told = pinned ?? name.split('@')[1] ?? (await toldDigest(name, fetching));
  return useImage({ name: tagged, told }, fetching, async (registry, manifest) => ({
    name,
    registry,
    image: await registry.image(manifest, architecture),
  }));
}

/** Downloads the images into `folder`, and returns the path of their archive. */
export async function writeImages(all: readonly FoundImage[], folder: string, signal: AbortSignal): Promise<string> {
  const fetched = new Set<string>();
  const images: Image[] = [];
  for (const { name, registry, image } of all) {
    const manifest = { digest: image.digest, content: bytesContent(Buffer.from(image.text)) };
    const blobs = [manifest];
    for (const blob of image.blobs) {
      const path = join(folder, hexOf(blob.digest));
      if (!fetched.has(path)) await registry.blob(blob, path, undefined);
      fetched.add(path);
      blobs.push({ digest: blob.digest, content: await fileContent(path) });
    }
    images.push({ name, manifest, mediaType: image.mediaType, blobs });
  }
  const archive = join(folder, 'images.tar');
  await pipeline(imageArchive(images).read(), createWriteStream(archive), { signal });
  return archive;
}
