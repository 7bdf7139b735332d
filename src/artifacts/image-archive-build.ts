import { createWriteStream } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Release } from '../catalogue/release.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import type { Artifact, ArtifactName, ImageRecord } from './artifact.ts';
import type { ImageDefinition } from './image-definition.ts';
import { blob, image, imageArchive, layer, type ImageBlob, type Image } from './oci-image.ts';
import { bytesContent, fileContent, type TarEntry } from './tar.ts';

export interface ImageArchiveBuild {
  readonly release: Release;
  readonly architecture: Architecture;
  readonly definitions: readonly ImageDefinition[];
  readonly inputs: ReadonlyMap<ArtifactName, Artifact>;
  readonly output: string;
  readonly signal: AbortSignal;
  readonly onProgress: (detail: string) => void;
}

const PROGRAM_MODE = 0o755;
const TEXT_MODE = 0o644;
/** `cap_net_bind_service=+ep` as the kernel stores it (struct vfs_cap_data, revision 2). */
const LOW_PORTS = { 'security.capability': Buffer.from(`0100000200040000${'00'.repeat(12)}`, 'hex') };

/** Writes the archive of the images and returns their records. Equal inputs give equal bytes. */
export async function buildImageArchive(build: ImageArchiveBuild): Promise<readonly ImageRecord[]> {
  const images: Image[] = [];
  for (const definition of build.definitions) {
    build.onProgress(build.release.images[definition.role]);
    images.push(await imageOf(definition, build));
  }
  build.onProgress('writing the archive');
  await pipeline(imageArchive(images).read(), createWriteStream(build.output), { signal: build.signal });
  return images.map(({ name, manifest }) => ({ name, digest: manifest.digest }));
}

async function imageOf(definition: ImageDefinition, build: ImageArchiveBuild): Promise<Image> {
  const own = await layer(await layerEntries(definition, build.inputs), build.signal);
  const { entrypoint, command, user, workingDirectory } = definition;
  const config = {
    name: build.release.images[definition.role],
    architecture: build.architecture,
    entrypoint,
    command,
    user,
    workingDirectory,
  };
  return image(config, [...(await baseLayers(definition, build)), own]);
}

/** The files of the base and of the tools are used as layers without changes. */
async function baseLayers(
  { base, tools, nft }: ImageDefinition,
  { inputs, signal }: ImageArchiveBuild,
): Promise<readonly ImageBlob[]> {
  const names = [base, tools, nft].flatMap((name) => name ?? []);
  return Promise.all(names.map(async (name) => blob(await fileContent(input(inputs, name).path), signal)));
}

async function layerEntries(
  definition: ImageDefinition,
  inputs: ReadonlyMap<ArtifactName, Artifact>,
): Promise<readonly TarEntry[]> {
  const { files, bindsLowPorts, texts = {}, links = {}, without = [], directories = {} } = definition;
  const programs = Object.entries(files).map(async ([path, name]): Promise<TarEntry> => ({
    kind: 'file',
    path,
    mode: PROGRAM_MODE,
    content: await fileContent(input(inputs, name).path),
    ...(path === bindsLowPorts && { attributes: LOW_PORTS }),
  }));
  return [
    ...(await Promise.all(programs)),
    ...Object.entries(texts).map(([path, text]) => textEntry(path, text)),
    ...Object.entries(links).map(([path, target]): TarEntry => ({ kind: 'link', path, target })),
    // An empty file with this prefix hides a file of a lower layer.
    ...without.map((path) => textEntry(join(dirname(path), `.wh.${basename(path)}`), '')),
    ...Object.entries(directories).map(([path, mode]): TarEntry => ({ kind: 'directory', path, mode })),
  ];
}

function textEntry(path: string, text: string): TarEntry {
  return {
    kind: 'file',
    path,
    mode: text.startsWith('#!') ? PROGRAM_MODE : TEXT_MODE,
    content: bytesContent(Buffer.from(text)),
  };
}

function input(inputs: ReadonlyMap<ArtifactName, Artifact>, name: ArtifactName): Artifact {
  const found = inputs.get(name);
  if (!found) throw new Error(`${name} is not among the inputs`);
  return found;
}
