import { dirname } from 'node:path';
import { canonicalJson, compareStrings } from '../util/canonical-json.ts';
import { contentSha256 } from './content-digest.ts';
import { bytesContent, tarContent, type SizedContent, type TarEntry } from './tar.ts';

/** A part of an image that is stored once under its digest (`sha256:...`). */
export interface ImageBlob {
  readonly digest: string;
  readonly content: SizedContent;
}

export interface ImageConfig {
  /** The full name with its tag. */
  readonly name: string;
  readonly architecture: string;
  readonly entrypoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
  readonly user?: string | undefined;
  readonly workingDirectory?: string | undefined;
}

export interface Image {
  readonly name: string;
  readonly manifest: ImageBlob;
  /** Media type of the manifest, if it is not OCI's. */
  readonly mediaType?: string;
  readonly blobs: readonly ImageBlob[];
}

export const mediaTypes = {
  index: 'application/vnd.oci.image.index.v1+json',
  manifest: 'application/vnd.oci.image.manifest.v1+json',
  config: 'application/vnd.oci.image.config.v1+json',
  layer: 'application/vnd.oci.image.layer.v1.tar',
} as const;

/** kubeadm's static pods start their programs by name. They are found in these directories. */
const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const FILE_MODE = 0o644;

/**
 * A layer with these entries, sorted, and the directories above them.
 * It is not compressed, so that its digest does not depend on the version of a compressor.
 */
export async function layer(entries: readonly TarEntry[], signal?: AbortSignal): Promise<ImageBlob> {
  const given = new Set(entries.map((entry) => entry.path));
  const parents = [...new Set(entries.flatMap((entry) => parentsOf(entry.path)))].filter((path) => !given.has(path));
  const directories = parents.map((path): TarEntry => ({ kind: 'directory', path, mode: 0o755 }));
  return blob(tarContent([...entries, ...directories].sort((a, b) => compareStrings(a.path, b.path))), signal);
}

export async function blob(content: SizedContent, signal?: AbortSignal): Promise<ImageBlob> {
  return { digest: `sha256:${await contentSha256(content, signal)}`, content };
}

/** An image of layers, lowest first (OCI image specification 1.1). */
export async function image(config: ImageConfig, layers: readonly ImageBlob[]): Promise<Image> {
  const settings = {
    Entrypoint: config.entrypoint,
    Env: [PATH],
    Cmd: config.command,
    User: config.user,
    WorkingDir: config.workingDirectory,
  };
  const rootfs = { type: 'layers', diff_ids: layers.map(({ digest }) => digest) };
  const configBlob = await jsonBlob({ architecture: config.architecture, os: 'linux', config: settings, rootfs });
  const manifest = await jsonBlob({
    schemaVersion: 2,
    mediaType: mediaTypes.manifest,
    config: descriptor(configBlob, mediaTypes.config),
    layers: layers.map((one) => descriptor(one, mediaTypes.layer)),
  });
  return { name: config.name, manifest, blobs: [manifest, configBlob, ...layers] };
}

/** An OCI archive of images for `ctr images import`. It stores shared parts once. */
export function imageArchive(images: readonly Image[]): SizedContent {
  const index = { schemaVersion: 2, mediaType: mediaTypes.index, manifests: images.map(indexEntry) };
  const blobs = new Map(images.flatMap((one) => one.blobs).map((one) => [one.digest, one]));
  const files = [...blobs.values()].map((one): TarEntry => file(`blobs/${one.digest.replace(':', '/')}`, one.content));
  return tarContent([
    file('oci-layout', json({ imageLayoutVersion: '1.0.0' })),
    file('index.json', json(index)),
    ...files.sort((a, b) => compareStrings(a.path, b.path)),
  ]);
}

function indexEntry({ name, manifest, mediaType = mediaTypes.manifest }: Image): object {
  const tag = name.slice(name.lastIndexOf(':') + 1);
  return {
    ...descriptor(manifest, mediaType),
    annotations: { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': tag },
  };
}

export function descriptor({ digest, content }: ImageBlob, mediaType: string): object {
  return { mediaType, digest, size: content.sizeBytes };
}

function file(path: string, content: SizedContent): TarEntry {
  return { kind: 'file', path, mode: FILE_MODE, content };
}

function json(value: object): SizedContent {
  return bytesContent(Buffer.from(canonicalJson(value)));
}

export function jsonBlob(value: object): Promise<ImageBlob> {
  return blob(json(value));
}

function parentsOf(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === '.' ? [] : [...parentsOf(parent), parent];
}
