import { cacheRoot } from '../../artifacts/cache-root.ts';
import { everyRelease } from '../../catalogue/catalogue.ts';
import { isCandidate, compareVersions } from '../../model/kubernetes-version.ts';
import { isCached } from './available-releases.ts';
import { rememberedReleases } from './remembered-tags.ts';

/** A release that an upgrade goes through, with the reason for the choice, for people. */
export interface ChosenRelease {
  readonly version: string;
  readonly why: string;
}

/**
 * The patch release through which an upgrade passes a minor version (`1.36`). It is the newest one whose programs and
 * images are all in the cache, else the newest one that this workstation knows. No source is asked: the cluster runs
 * this release only for minutes, and another one could not be downloaded or built as quickly.
 */
export async function releaseBetween(minor: string, root: string = cacheRoot()): Promise<ChosenRelease | undefined> {
  const remembered = (await rememberedReleases(root)).map(({ version }) => version);
  const versions = [...new Set([...everyRelease.map(({ kubernetes }): string => kubernetes), ...remembered])]
    .filter((version) => version.startsWith(`${minor}.`) && !isCandidate(version))
    .toSorted(compareVersions)
    .toReversed();
  for (const version of versions)
    if (await isCached(version, root)) return { version, why: `the newest ${minor} in the cache` };
  const [version] = versions;
  return version === undefined ? undefined : { version, why: `the newest ${minor} that this workstation knows` };
}
