import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { imageArchive, type Image } from '../../artifacts/oci-image.ts';
import { bytesContent, fileContent } from '../../artifacts/tar.ts';
import { hexOf, RegistryClient, tagOf, type RemoteImage } from '../../artifacts/upstream/registry-client.ts';
import { sitesHere } from '../../artifacts/upstream/sites.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import { secretOf } from '../../app/files/operator-secrets.ts';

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

/** Asks the image's registry, with the login of `spec.registries`. Throws `artifact-failed`. */
export async function findImage(
  { name, architecture, pinned }: ImageWish,
  { logins }: Pick<Cluster, 'logins'>,
  signal: AbortSignal,
): Promise<FoundImage> {
  const [host = ''] = name.split('/');
  const login = logins.get(host);
  const account = login && `${login.username}:${secretOf(login.password, `the password for ${host}`)}`;
  const registry = new RegistryClient(name.replace('@sha256', ''), sitesHere(), { signal }, account);
  const digest = pinned ?? name.split('@')[1];
  const first = await registry.find(digest ?? tagOf(name), digest);
  if (first === undefined)
    throw new AppError(
      'artifact-failed',
      `the registry has no image ${name}${pinned === undefined ? '' : ` with the locked digest ${pinned}`}`,
      {
        hint: 'check the name of the image',
      },
    );
  return { name, registry, image: await registry.image(first, architecture) };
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
