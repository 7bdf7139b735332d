import { compareVersions, isRelease } from '../model/kubernetes-version.ts';
import { OWN_CONFIG_MAP } from './adoption/adoption-state.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { HIGHEST_VERSION, configuredVersion } from './node-versions.ts';
import { authorEntry, authorOf } from './setting-authors.ts';

/** The entry of kubewright's ConfigMap that lists the releases from which the cluster was rolled back. */
export const ROLLED_BACK_ENTRY = 'rolled-back';

/** An empty list must differ from a missing entry. */
export const rolledBackText = (releases: readonly string[]): string => releases.join(' ') || 'none';

/** Without a leading `v`. A release leaves the list when somebody allows it again. */
export function rolledBackReleases(cluster: ClusterFacts): readonly string[] {
  const own = cluster.configMaps[OWN_CONFIG_MAP] ?? {};
  const listed = own[ROLLED_BACK_ENTRY];
  if (listed !== undefined) return listed.split(' ').filter(isRelease);
  // A rollback with kubewright 0.5.0 or earlier recorded only the highest version.
  const [highest = '', configured] = [own[HIGHEST_VERSION], configuredVersion(cluster)];
  return isRelease(highest) && isRelease(configured) && compareVersions(configured, highest) < 0 ? [highest] : [];
}

const AUTHOR_KEY = 'rollback from';

export const rollbackAuthorEntry = (release: string): string => authorEntry(AUTHOR_KEY, release);

/** Who rolled back from this release and when, as far as the cluster knows. Undefined if nobody did. */
export function wordsOfRollback(cluster: ClusterFacts, release: string): string | undefined {
  if (!rolledBackReleases(cluster).includes(release)) return undefined;
  const author = authorOf(cluster, AUTHOR_KEY, release);
  if (author === undefined) return 'somebody rolled back';
  return `${author.by} rolled back on ${author.at.replace(/T(\d\d:\d\d).*/, ' at $1 UTC')}`;
}
