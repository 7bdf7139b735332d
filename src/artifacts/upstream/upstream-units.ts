import { createWriteStream } from 'node:fs';
import { chmod, mkdir, realpath, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Architecture } from '../../catalogue/architectures.ts';
import { dnsCacheImage } from '../../catalogue/components.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { runProgram } from '../../process/run-program.ts';
import { megabytes } from '../../util/megabytes.ts';
import type { PollClock } from '../../util/poll.ts';
import { sha256 } from '../../util/sha256.ts';
import {
  artifactFileName,
  artifactVersion,
  DNS_CACHE_ARCHIVE,
  isBinaryName,
  moreCniArtifacts,
  type ArtifactName,
  type ImageRecord,
} from '../artifact.ts';
import type { BuildUnit, UnitMaking } from '../build-unit.ts';
import { fileSha256 } from '../content-digest.ts';
import { archiveNames, imageNamesIn } from '../image-definitions.ts';
import { imageArchive, type Image } from '../oci-image.ts';
import { bytesContent, fileContent } from '../tar.ts';
import { checkFile, fetchFile, type Fetching } from './fetch-file.ts';
import type { Accepting, DownloadCheck, Offer } from './offers.ts';
import { publishedFiles, publishedHelm, type PublishedFile } from './published-file.ts';
import { hexOf, type RegistryClient, type RemoteBlob, type RemoteManifest } from './registry-client.ts';
import { addressAt, publicSites } from './sites.ts';
import { withDownloads } from './unfinished-downloads.ts';
import { toldDigest, useImage } from './use-image.ts';

const PROGRAM_MODE = 0o755;

/** Where published files come from, and how they are verified. */
export interface UpstreamPlace extends Pick<Fetching, 'sites' | 'trust'>, Accepting {
  /** The cache. */
  readonly root: string;
  readonly clock?: PollClock | undefined;
  /** The sha256 of an artifact in the cluster's lock. */
  readonly locked?: ((artifact: LockedArtifact) => string | undefined) | undefined;
}

export interface LockedArtifact {
  readonly name: ArtifactName;
  readonly version: string;
  readonly architecture: Architecture;
}

/** The units of a release that are downloaded from upstream, in the order in which machines need them. */
export function upstreamUnits(release: Release, architecture: Architecture, from: UpstreamPlace): readonly BuildUnit[] {
  const files = publishedFiles(release, architecture, publicSites).map(withMorePrograms);
  const helm = publishedHelm(release.versions.helm, { os: 'linux', architecture });
  const unitsAt = [
    ...files.map((file) => (at: UpstreamPlace) => fileUnit(file, at)),
    ...archiveNames.map(
      (name) => (at: UpstreamPlace) => imagesUnit(name, imageNamesIn(name, release), architecture, at),
    ),
    (at: UpstreamPlace) => imagesUnit(DNS_CACHE_ARCHIVE, [dnsCacheImage.name], architecture, at),
    (at: UpstreamPlace) => fileUnit(helm, at),
  ];
  const lockedOf = (name: ArtifactName): string | undefined =>
    from.locked?.({ name, version: artifactVersion(release, name), architecture });
  return unitsAt.map((unitAt) => provenByLock(unitAt, from, lockedOf));
}

/**
 * The lock has the digests of a unit's outputs. So a download without another proof needs no new acceptance,
 * if it gives exactly these outputs. They are compared before they enter the cache.
 */
function provenByLock(
  unitAt: (at: UpstreamPlace) => BuildUnit,
  from: UpstreamPlace,
  lockedOf: (name: ArtifactName) => string | undefined,
): BuildUnit {
  const unitFor = (wanted: readonly ArtifactName[], offers: Offer[] = []): BuildUnit =>
    unitAt(wanted.every(lockedOf) ? { ...from, onOffer: (offer) => void offers.push(offer) } : from);
  return {
    ...unitAt(from),
    checks: (wanted) => unitFor(wanted).checks?.(wanted) ?? [],
    make: async (making) => {
      const offers: Offer[] = [];
      const made = await unitFor([...making.outputs.keys()], offers).make(making);
      for (const [name, path] of offers.length > 0 ? making.outputs : []) {
        const found = await fileSha256(path, making.signal);
        if (found === lockedOf(name)) continue;
        throw new AppError(
          'artifact-failed',
          `${name} from the mirror has sha256 ${found}, but the lock has ${lockedOf(name)}; kubewright deleted it`,
          {
            details: offers.map((offer) => `${offer.sha256}  ${offer.name}`),
            hint: 'find out why the mirror has changed. To accept other files, run kubewright artifacts lock --update',
          },
        );
      }
      return made;
    },
  };
}

/** Nodes that download their programs get these from the workstation, like Helm. */
function withMorePrograms(file: PublishedFile): PublishedFile {
  if (file.programs['cni-bridge'] === undefined) return file;
  const more = Object.fromEntries(moreCniArtifacts.map((name) => [name, artifactFileName(name)]));
  return { ...file, programs: { ...file.programs, ...more } };
}

/** A published file is the same on every mirror, so the recipe contains the publisher's URL. */
export function fileUnit(file: PublishedFile, from: UpstreamPlace): BuildUnit {
  const outputs = Object.keys(file.programs) as ArtifactName[];
  const group = `upstream-${basename(file.url)}`;
  return {
    group,
    outputs,
    inputs: [],
    tools: [],
    recipe: (name) => ({
      source: 'upstream',
      url: file.url,
      member: isBinaryName(name) ? file.programs[name] : undefined,
    }),
    checks: () => checksAt(from, [(fetching) => checkFile(file, fetching)]),
    make: (making) =>
      withDownloads(from.root, `${group}-${making.architecture}`, (directory) =>
        makePrograms(file, join(directory, sha256(file.url)), from, making),
      ),
  };
}

/** Only closed sites get a check. The publishers count requests, and Docker Hub allows few. */
function checksAt(from: UpstreamPlace, asks: readonly ((fetching: Fetching) => Promise<unknown>)[]): DownloadCheck[] {
  const checkOf =
    (ask: (typeof asks)[number]): DownloadCheck =>
    (signal, onOffer) =>
      ask(fetchingFor({ onOffer, ...from }, { signal, onProgress: () => undefined }));
  return from.sites.isClosed === true ? asks.map(checkOf) : [];
}

function fetchingFor(
  { sites, trust, clock, accepted, onOffer }: UpstreamPlace,
  { signal, onProgress }: Pick<UnitMaking, 'signal' | 'onProgress'>,
): Fetching {
  return {
    sites,
    trust,
    accepted,
    onOffer,
    asking: { signal, clock, onRetry: (words) => onProgress('waiting', words) },
    onUnproven: (name, failure) => {
      const signature = failure ? `its signature could not be read (${failure.message})` : 'no valid signature';
      onProgress('unproven', `${name} has no known digest and ${signature}. Only TLS to its publisher protects it`);
    },
  };
}

function progressWords(what: string, bytes: number, totalBytes: number | undefined): string {
  return `${what}, ${megabytes(bytes)}${totalBytes === undefined ? '' : ` of ${megabytes(totalBytes)}`}`;
}

async function makePrograms(file: PublishedFile, path: string, from: UpstreamPlace, making: UnitMaking): Promise<void> {
  const { outputs, scratch, signal, onProgress } = making;
  const fetching = fetchingFor(from, making);
  const address = addressAt(fetching.sites, file.url);
  const onBytes = (bytes: number, totalBytes: number | undefined): void =>
    onProgress('downloading', progressWords(address, bytes, totalBytes));
  onProgress('downloading', address);
  await fetchFile(file, path, { ...fetching, asking: { ...fetching.asking, onBytes } });
  const unpacked = join(scratch, 'unpacked');
  await mkdir(unpacked);
  if (file.url.endsWith('.zip')) await runProgram('unzip', ['-q', path, '-d', unpacked], { signal });
  else if (file.isArchive) await runProgram('tar', ['-xzf', path, '-C', unpacked, '--no-same-owner'], { signal });
  for (const [name, output] of outputs) {
    const member = isBinaryName(name) ? file.programs[name] : undefined;
    if (member === undefined) throw new Error(`${file.url} has no ${name}`);
    // Only the lock may prove the archive, and that comes later. A link in it could lead to any file of the user.
    const inside = join(await realpath(unpacked), member);
    if (file.isArchive && (await realpath(inside).catch(() => undefined)) !== inside)
      throw new AppError('artifact-failed', `${file.url} holds no ${member}`);
    await rename(file.isArchive ? inside : path, output);
    await chmod(output, PROGRAM_MODE);
  }
}

function imagesUnit(
  name: ArtifactName,
  images: readonly string[],
  architecture: Architecture,
  from: UpstreamPlace,
): BuildUnit {
  const checkOf = (image: string) => async (fetching: Fetching) =>
    useImage({ name: image, told: await toldDigest(image, fetching) }, fetching, (registry, manifest) =>
      registry.runnableImage(manifest, architecture),
    );
  return {
    group: `upstream-${name}`,
    outputs: [name],
    inputs: [],
    tools: [],
    recipe: () => ({ source: 'upstream', images }),
    checks: () => checksAt(from, images.map(checkOf)),
    make: (making) =>
      withDownloads(from.root, `upstream-${name}-${making.architecture}`, async (parts) => {
        const { outputs, onProgress } = making;
        const onImage: ImagePull['onImage'] = (...progress) => onProgress('downloading', progressWords(...progress));
        const records = new Map<ArtifactName, readonly ImageRecord[]>();
        for (const [archive, output] of outputs)
          records.set(
            archive,
            await pullImages({ ...fetchingFor(from, making), names: images, architecture, output, parts, onImage }),
          );
        return records;
      }),
  };
}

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
async function pullImages({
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
    const { text, digest, mediaType, blobs } = await registry.runnableImage(tagged, architecture);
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
