import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { READABLE_MODE, writeWhole } from '../../app/files/write-whole.ts';
import { accessTo, clusterSites, type MirroredCluster } from '../../app/releases/cluster-sites.ts';
import { fileSha256 } from '../../artifacts/content-digest.ts';
import type { Fetching } from '../../artifacts/upstream/fetch-file.ts';
import { refuseDownloads, type Offer } from '../../artifacts/upstream/offers.ts';
import type { Release } from '../../catalogue/release.ts';
import type { BundledAddonJson } from '../../contract/artifact-bundle.ts';
import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import { stableKinds } from '../../model/api-kinds.ts';
import type { Cluster } from '../../model/cluster.ts';
import { fullImageName } from '../../model/image-name.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { alwaysPulled } from './addon-about.ts';
import { addonsFolder, addonsIndex, bundledFile, readBundledAddons } from './addon-bundle.ts';
import { findImage, writeImages, type FoundImage } from './addon-images.ts';
import { readInputs, type AddonInputs } from './addon-inputs.ts';
import { openSupply, type SupplyContext } from './addon-supply.ts';
import { sortedNames, usedImages } from './images-of.ts';
import { withKeptPlugin } from './kept-plugin.ts';
import { fetchingFrom, remoteName } from './remote-source.ts';
import { renderAll } from './render-all.ts';
import type { Rendering } from './rendering.ts';

export interface PinRequest extends SupplyContext {
  readonly cluster: Pick<Cluster, 'addonSpecs' | 'addonSpecsWith'> & MirroredCluster;
  readonly release: Pick<Release, 'kubernetes' | 'images'>;
  readonly architectures: readonly string[];
  /** The pins of the lock, also in an update, which keeps the version of the network plugin. */
  readonly held?: readonly LockedAddonJson[] | undefined;
}

interface Collected {
  readonly inputs: AddonInputs;
  readonly rendering: Rendering | undefined;
  readonly pin: LockedAddonJson | undefined;
  /** By architecture. Empty if the source is a bundle. */
  readonly images: ReadonlyMap<string, readonly FoundImage[]>;
}

/** Renders every add-on for a new cluster, and finds its images. It leaves out those that every node gets anyway. */
async function collect(request: PinRequest): Promise<readonly Collected[]> {
  const { cluster, release, architectures, localTools, bundle, locked, held = locked, onProgress } = request;
  const entries = withKeptPlugin(cluster, {}, [...held, ...(await readBundledAddons(bundle))]);
  const supply = await openSupply(request);
  const ownImages = Object.values(release.images).map(fullImageName);
  const reached = { kubernetes: release.kubernetes, ownImages };
  const all = await Promise.all(entries.map(async (entry) => readInputs(entry, await supply.remoteOf(entry), reached)));
  const renderings = await renderAll(
    all.map((inputs) => ({ inputs, release: undefined, state: 'install' })),
    {
      kubernetes: release.kubernetes,
      kinds: stableKinds,
      read: undefined,
      entries,
      localTools,
    },
  );
  const collected: Collected[] = [];
  const offers: Offer[] = [];
  const fetching = { ...imageFetching(request), onOffer: (offer: Offer) => void offers.push(offer) };
  for (const inputs of all) {
    const { entry, remote } = inputs;
    const rendering = renderings.get(entry.name);
    const used = sortedNames([
      ...(rendering === undefined ? [] : usedImages(rendering).map(({ name }) => name)),
      ...entry.images.map(fullImageName),
    ]).filter((name) => !ownImages.includes(name));
    const before = supply.pinOf(entry, remote, used);
    const find = (architecture: string) => (name: string) =>
      findImage(
        {
          name,
          architecture,
          pinned: before?.images?.find((image) => image.name === name && image.architecture === architecture)?.digest,
        },
        fetching,
      );
    if (bundle === undefined && used.length > 0) onProgress(`${entry.name}: asking for ${used.join(', ')}`);
    const images = new Map(
      await Promise.all(
        (bundle === undefined ? architectures : []).map(
          async (architecture) => [architecture, await Promise.all(used.map(find(architecture)))] as const,
        ),
      ),
    );
    const found = [...images].flatMap(([architecture, some]) =>
      some.map(({ name, image }) => ({ name, architecture, digest: image.digest })),
    );
    collected.push({
      inputs,
      rendering,
      images,
      pin: found.length === 0 ? before : { ...before, name: entry.name, images: found },
    });
  }
  refuseDownloads([], offers);
  return collected;
}

/** The mirror of the environment alone stands for the registries: it gets their logins, and its tags count. */
function imageFetching({ cluster, upstream, localTools }: PinRequest): Fetching {
  const fetching = fetchingFrom({ sites: clusterSites(cluster), ...upstream }, localTools.signal);
  const { sites } = fetching;
  if (sites.endpoints !== undefined || sites.isClosed === true) return fetching;
  const endpoints = (host: string) => [
    { api: `${sites.registry(host)}/v2`, isMirror: false, ...accessTo(host, cluster) },
  ];
  return { ...fetching, sites: { ...sites, endpoints } };
}

/** The digests of the charts, files and images of all add-ons. Those that the lock has already stay. */
export async function pinAddons(request: PinRequest): Promise<readonly LockedAddonJson[]> {
  return (await collect(request)).flatMap(({ pin }) => pin ?? []);
}

/**
 * Puts the charts, files and images of all add-ons into a bundle, and removes those of earlier versions of the file.
 * The index comes last.
 */
export async function bundleAddons(directory: string, request: PinRequest): Promise<readonly BundledAddonJson[]> {
  const collected = await collect(request);
  const registries = request.cluster.wide.registries.map(({ name }) => name);
  const problems = collected.flatMap(({ inputs, rendering }) =>
    rendering === undefined ? [] : alwaysPulled(inputs.entry.name, rendering, registries),
  );
  if (problems.length > 0)
    throw new AppError('refused', 'the add-ons would not start without a network', {
      details: problems,
      hint: 'correct their values or their manifests',
    });
  const folder = addonsFolder(directory);
  await mkdir(folder, { recursive: true });
  const before = (await readBundledAddons(directory).catch(() => [])).flatMap(({ archives }) => archives);
  const addons: BundledAddonJson[] = [];
  for (const { inputs, images } of collected) {
    const { entry, remote } = inputs;
    if (remote !== undefined)
      await writeWhole(join(folder, remote.sha256), await remote.bytes(), { mode: READABLE_MODE, replace: true });
    const archives: Archive[] = [];
    for (const [architecture, some] of images)
      if (some.length > 0) archives.push(await archiveOf(some, { architecture, directory, before }, request));
    addons.push({
      name: entry.name,
      ...(remote !== undefined && { source: remoteName(entry), sha256: remote.sha256 }),
      archives,
    });
  }
  await writeWhole(addonsIndex(directory), `${JSON.stringify({ addons }, undefined, 2)}\n`, {
    mode: READABLE_MODE,
    replace: true,
  });
  const kept = new Set(
    addons.flatMap(({ sha256, archives }) => [sha256, ...archives.map((archive) => archive.sha256)]),
  );
  for (const name of await readdir(folder))
    if (/^[0-9a-f]{64}$/.test(name) && !kept.has(name)) await rm(join(folder, name));
  return addons;
}

type Archive = BundledAddonJson['archives'][number];

interface ArchivePlace {
  readonly architecture: string;
  readonly directory: string;
  readonly before: readonly Archive[];
}

async function archiveOf(
  found: readonly FoundImage[],
  { architecture, directory, before }: ArchivePlace,
  { localTools: { signal }, onProgress }: PinRequest,
): Promise<Archive> {
  const images = found.map(({ name, image }) => ({ name, digest: image.digest }));
  const held = before.find(
    (archive) => archive.architecture === architecture && canonicalJson(archive.images) === canonicalJson(images),
  );
  if (held !== undefined && (await bundledFile(directory, held.sha256, signal).catch(() => undefined)) !== undefined)
    return held;
  onProgress(`downloading ${images.map(({ name }) => name).join(', ')} for ${architecture}`);
  // Next to its place, because images can be larger than the folder for temporary files.
  // An interrupted download continues there.
  const parts = join(addonsFolder(directory), 'unfinished');
  await mkdir(parts, { recursive: true });
  const path = await writeImages(found, parts, signal);
  const [sha256, { size }] = await Promise.all([fileSha256(path, signal), stat(path)]);
  await rename(path, join(addonsFolder(directory), sha256));
  await rm(parts, { recursive: true });
  return { architecture, sha256, sizeBytes: size, images };
}
