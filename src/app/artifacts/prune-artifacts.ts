import { readArtifact } from '../../artifacts/artifact-record.ts';
import { etcdPrograms } from '../../artifacts/artifact.ts';
import { entryPath } from '../../artifacts/cache.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { makerGraph, makerNames, releasesFrom, workstationGraph } from '../../artifacts/maker.ts';
import { unusedPacked } from '../../artifacts/packed-artifacts.ts';
import { removeEntries, unusedEntries, type UnusedEntry } from '../../artifacts/prune-cache.ts';
import { unpackedCopies } from '../../artifacts/unpack-bundled.ts';
import { unfinishedDownloads } from '../../artifacts/upstream/unfinished-downloads.ts';
import { architectures } from '../../catalogue/architectures.ts';
import { everyRelease, patchRelease } from '../../catalogue/catalogue.ts';
import { components } from '../../catalogue/components.ts';
import { isRuntimePatch } from '../../catalogue/runtime-patches.ts';
import { artifactPruneJson, type ArtifactPruneJson } from '../../contract/artifact-list.ts';
import { rootfsInUse } from '../../lab/rootfs-in-use.ts';
import { runtimeComponentOf } from '../../model/runtime-versions.ts';
import { rememberedReleases } from '../releases/remembered-tags.ts';

/** The cache keeps other releases than those of the catalogue for this long after their last use. */
const KEPT_DAYS = 90;
const DAY_MS = 24 * 60 * 60_000;

/**
 * Cache entries that no release in the catalogue, no recently used release and no lab needs, unpacked bundles,
 * unfinished downloads, and compressed copies of files that are not in the cache.
 */
export async function findUnusedArtifacts(
  root: string = cacheRoot(),
  now: Date = new Date(),
): Promise<readonly UnusedEntry[]> {
  const recent = (await rememberedReleases(root)).filter(
    ({ lastUsed }) => now.getTime() - lastUsed.getTime() < KEPT_DAYS * DAY_MS,
  );
  const used = [...everyRelease, ...recent.flatMap(({ version, tags }) => patchRelease(version, tags) ?? [])];
  const graphs = used.flatMap((release) =>
    makerNames.flatMap((maker) =>
      Object.values(releasesFrom(maker, release)).flatMap((made) =>
        architectures.map((architecture) => makerGraph(maker, made, { root, architecture })),
      ),
    ),
  );
  const ofWorkstation = used
    .flatMap((release) => workstationGraph('upstream', release, { root }) ?? [])
    .flatMap(({ entryId }) => [...etcdPrograms, 'helm' as const, 'kubectl' as const].map(entryId));
  const ofReleases = graphs.flatMap(({ units, entryId }) => units.flatMap(({ outputs }) => outputs.map(entryId)));
  const entries = await unusedEntries(root, new Set([...ofReleases, ...ofWorkstation, ...(await rootfsInUse(root))]));
  return [
    // Like another containerd, a cluster may run any etcd.
    ...entries.filter((entry) => !isOtherRuntimePatch(entry) && !entry.id.startsWith('images-etcd-patch-')),
    ...(await unpackedCopies(root)),
    ...(await unfinishedDownloads(root)),
    ...(await unusedPacked(root, await digestsOf(ofReleases.map((id) => entryPath(root, id))))),
  ];
}

/** A cluster file or a lock may name it, and the workstation may be offline. */
function isOtherRuntimePatch({ id }: UnusedEntry): boolean {
  const [, name = '', version] = /^(.+?)-(\d+\.\d+\.\d+)/.exec(id) ?? [];
  const component = runtimeComponentOf(name);
  return component !== undefined && isRuntimePatch(component, version) && version !== components[component];
}

/** Digests of the artifacts in these entries. Damaged and absent ones have none. */
async function digestsOf(entries: readonly string[]): Promise<ReadonlySet<string>> {
  const artifacts = await Promise.all(entries.map((entry) => readArtifact(entry).catch(() => undefined)));
  return new Set(artifacts.flatMap((artifact) => artifact?.sha256 ?? []));
}

/** Removes these entries. Throws `locked` while something is being built in the cache. */
export async function removeUnusedArtifacts(
  entries: readonly UnusedEntry[],
  root: string = cacheRoot(),
): Promise<ArtifactPruneJson> {
  await removeEntries(root, entries);
  return artifactPruneJson(entries);
}
