import { buffer } from 'node:stream/consumers';
import {
  blob,
  descriptor,
  jsonBlob,
  layer,
  mediaTypes,
  type Image,
  type ImageBlob,
} from '../../src/artifacts/oci-image.ts';
import { bytesContent, fileContent } from '../../src/artifacts/tar.ts';

const bytesOf = ({ content }: ImageBlob): Promise<Buffer> => buffer(content.read());
const jsonOf = async (part: ImageBlob): Promise<unknown> => JSON.parse(String(await bytesOf(part)));

/**
 * The image with one more layer, which has the local program `from` at `path`.
 * The second blob of an image is its configuration.
 */
export async function withProgram(
  { name, manifest, blobs }: Image,
  path: string,
  from: string,
  gzip: (bytes: Buffer) => Promise<Buffer>,
): Promise<Image> {
  const added = await layer([{ kind: 'file', path, mode: 0o755, content: await fileContent(from) }]);
  const packed = await blob(bytesContent(await gzip(await bytesOf(added))));
  const oldManifest = (await jsonOf(manifest)) as { readonly layers: readonly object[] };
  const oldConfig = (await jsonOf(blobs[1]!)) as { readonly rootfs: { readonly diff_ids: readonly string[] } };
  const config = await jsonBlob({
    ...oldConfig,
    rootfs: { type: 'layers', diff_ids: [...oldConfig.rootfs.diff_ids, added.digest] },
  });
  const layers = [...oldManifest.layers, descriptor(packed, `${mediaTypes.layer}+gzip`)];
  const whole = await jsonBlob({ ...oldManifest, config: descriptor(config, mediaTypes.config), layers });
  return { name, manifest: whole, blobs: [whole, config, ...blobs.slice(2), packed] };
}
