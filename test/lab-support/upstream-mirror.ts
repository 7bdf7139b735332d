import { execFile } from 'node:child_process';
import { createReadStream, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { hostArchitecture } from '../../src/artifacts/architecture.ts';
import {
  anyClusterArtifacts,
  type Artifact,
  type ArtifactName,
  type ImageArchiveName,
} from '../../src/artifacts/artifact.ts';
import { compressLayers } from '../../src/artifacts/compress-layers.ts';
import { fileSha256 } from '../../src/artifacts/content-digest.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { archiveNames, imageNamesIn } from '../../src/artifacts/image-definitions.ts';
import { releaseFrom } from '../../src/artifacts/maker.ts';
import { descriptor, mediaTypes, type Image } from '../../src/artifacts/oci-image.ts';
import { fileContent } from '../../src/artifacts/tar.ts';
import {
  digestOf,
  startPublisher,
  type Fault,
  type Published,
  type Publisher,
  type Served,
} from '../../src/artifacts/testing/publisher.ts';
import { publishedFiles, type PublishedFile } from '../../src/artifacts/upstream/published-file.ts';
import { mirrorSites } from '../../src/artifacts/upstream/sites.ts';
import type { Release } from '../../src/catalogue/release.ts';
import { withProgram } from './with-program.ts';

export interface UpstreamMirror extends Publisher {
  /**
   * A file with the digests of all published files, for $KUBEWRIGHT_UPSTREAM_DIGESTS.
   * The files were built here, so the catalogue does not know their digests.
   */
  readonly digests: string;
  readonly served: readonly Served[];
}

interface Shelf {
  readonly files: Map<string, Published>;
  /** Lines as sha256sum prints them. */
  readonly digests: string[];
  readonly scratch: string;
}

/** Names a kube-router of the version that source `upstream` downloads. */
const KUBE_ROUTER = process.env['KUBEWRIGHT_TEST_KUBE_ROUTER'];

const NEVER = new AbortController().signal;
/**
 * The first requests for every second file get these faults in turn.
 * Each costs a pause, and the tests should not wait for all files.
 */
const FAULTS: readonly (readonly Fault[])[] = [['cut'], [], [503], [], ['reset'], [], ['cut', 429], [], [], [], [], []];

/**
 * A server with the layout of upstream's. Its programs and images were built here from Go modules, and they run. Its
 * policy controller has upstream's name, but the version of source `go`, unless a variable names another program.
 * With `isShaky`, requests fail and tokens expire.
 */
export async function startMirror(
  release: Release,
  address: string,
  scratch: string,
  isShaky = false,
): Promise<UpstreamMirror> {
  const shelf = await fillShelf(release, scratch);
  const list = join(scratch, 'digests');
  writeFileSync(list, shelf.digests.join(''));
  const served: Served[] = [];
  const paths = [...shelf.files.keys()].sort();
  const publisher = await startPublisher({
    address,
    find: (path) => shelf.files.get(path),
    faultOf: (path, earlier) => (isShaky ? FAULTS[paths.indexOf(path) % FAULTS.length]?.[earlier] : undefined),
    onServed: (request) => void served.push(request),
    ...(!isShaky && { requestsAToken: Infinity }),
  });
  return { ...publisher, digests: list, served };
}

/** The files of that server, by their paths. */
export async function fillShelf(release: Release, scratch: string): Promise<Shelf> {
  const shelf: Shelf = { files: new Map(), digests: [], scratch };
  const files = publishedFiles(release, hostArchitecture(), mirrorSites('http://mirror'));
  const programs = files.flatMap((file) => Object.keys(file.programs) as ArtifactName[]);
  const artifacts = await ensureArtifacts(release, [...new Set([...anyClusterArtifacts, ...programs])], {
    signal: NEVER,
  });
  await Promise.all([publishFiles(files, artifacts, shelf), publishImages(release, artifacts, shelf)]);
  return shelf;
}

function artifactOf(artifacts: ReadonlyMap<ArtifactName, Artifact>, name: string): Artifact {
  const found = artifacts.get(name as ArtifactName);
  if (found === undefined) throw new Error(`there is no artifact ${name}`);
  return found;
}

const onDisk = (path: string): Published => ({
  sizeBytes: statSync(path).size,
  read: (start, end) => createReadStream(path, { start, end: end - 1 }),
});
const inMemory = (bytes: Uint8Array): Published => ({
  sizeBytes: bytes.length,
  read: (start, end) => Readable.from([bytes.subarray(start, end)]),
});

async function publishFiles(
  published: readonly PublishedFile[],
  artifacts: ReadonlyMap<ArtifactName, Artifact>,
  { files, digests, scratch }: Shelf,
): Promise<void> {
  for (const { url, sumsUrl, programs, isArchive } of published) {
    const parts = Object.entries(programs).map(([name, member]) => ({
      from: artifactOf(artifacts, name).path,
      member: member ?? '',
    }));
    const path = isArchive ? await archive(parts, join(scratch, basename(url))) : (parts[0]?.from ?? '');
    const sha256 = await fileSha256(path, NEVER);
    files.set(new URL(url).pathname, onDisk(path));
    files.set(new URL(sumsUrl).pathname, inMemory(Buffer.from(`${sha256}  ${basename(url)}\n`)));
    digests.push(`${sha256}  ${new URL(url).pathname.slice(1)}\n`);
  }
}

/** Uses the fastest level of gzip, so that the tests do not wait. */
async function archive(
  parts: readonly { readonly from: string; readonly member: string }[],
  path: string,
): Promise<string> {
  const root = `${path}.in`;
  for (const { from, member } of parts) {
    mkdirSync(join(root, dirname(member)), { recursive: true });
    symlinkSync(from, join(root, member));
  }
  await promisify(execFile)('tar', ['-I', 'gzip -1', '--dereference', '-cf', path, '-C', root, '.']);
  return path;
}

/**
 * Publishes images as upstream does: under its names, with compressed layers,
 * and with a list of platforms under the tag.
 */
async function publishImages(
  release: Release,
  artifacts: ReadonlyMap<ArtifactName, Artifact>,
  shelf: Shelf,
): Promise<void> {
  const compress = (layer: Buffer): Promise<Buffer> => promisify(gzip)(layer, { level: 1 });
  const compression = async () => ({ form: 'gzip', compress }) as const;
  const publishArchive = async (name: ImageArchiveName): Promise<void> => {
    const { path, images = [] } = artifactOf(artifacts, name);
    const names = imageNamesIn(name, releaseFrom('upstream', release));
    const compressed = (await compressLayers(await fileContent(path), images, compression)) ?? [];
    for (const [index, built] of compressed.entries()) {
      const image =
        name === 'images-policy' && KUBE_ROUTER !== undefined
          ? await withProgram(built, 'usr/local/bin/kube-router', KUBE_ROUTER, compress)
          : built;
      await publishImage({ ...image, name: names[index] ?? '' }, shelf);
    }
  };
  // A tag has one image, and that of the bridge lacks etcd's tools.
  const isHidden = (name: ImageArchiveName): boolean =>
    name === 'images-etcd-bridge' && release.images['etcd-bridge'] === release.images['etcd-patch'];
  await Promise.all(archiveNames.filter((name) => !isHidden(name)).map(publishArchive));
}

async function publishImage({ name, manifest, blobs }: Image, { files, digests, scratch }: Shelf): Promise<void> {
  const at = `/${name.slice(0, name.indexOf('/'))}/v2/${name.slice(name.indexOf('/') + 1, name.lastIndexOf(':'))}`;
  for (const { digest, content } of blobs) {
    const path = join(scratch, `${basename(at)}-${digest}`);
    for await (const bytes of content.read()) writeFileSync(path, bytes);
    if (digest === manifest.digest)
      files.set(`${at}/manifests/${digest}`, { ...onDisk(path), manifest: { type: mediaTypes.manifest, digest } });
    else files.set(`${at}/blobs/${digest}`, onDisk(path));
  }
  const platform = { os: 'linux', architecture: hostArchitecture() };
  const list = Buffer.from(
    JSON.stringify({
      schemaVersion: 2,
      mediaType: mediaTypes.index,
      manifests: [{ ...descriptor(manifest, mediaTypes.manifest), platform }],
    }),
  );
  const digest = digestOf(list);
  for (const reference of [digest, name.slice(name.lastIndexOf(':') + 1)])
    files.set(`${at}/manifests/${reference}`, { ...inMemory(list), manifest: { type: mediaTypes.index, digest } });
  digests.push(`${digest.replace('sha256:', '')}  ${name}\n`);
}
