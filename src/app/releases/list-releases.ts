import { releaseListJson, type ReleaseJson, type ReleaseListJson } from '../../contract/release-list.ts';
import type { StatusJson } from '../../contract/status.ts';
import { isForNewClusters, minorOf, minors } from '../../catalogue/catalogue.ts';
import { compareVersions, isCandidate, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { allowFlags } from '../consents/consent-words.ts';
import { isCached, type AvailableReleases } from './available-releases.ts';
import { nextMinorConsent } from '../consents/next-minor-consent.ts';

/** Upstream maintains the newest minor versions only (Kubernetes, "Version Skew Policy"). */
const MAINTAINED = 3;

/** Components of a node whose version is the one of Kubernetes. */
const PROGRAMS: readonly string[] = ['kube-apiserver', 'kubelet'];

/** Lists the releases for new clusters, newer minor versions, and whatever the nodes run. */
export async function listReleases(
  { versions, isComplete }: AvailableReleases,
  status: StatusJson | undefined,
  root?: string,
): Promise<ReleaseListJson> {
  const running = runningVersions(status);
  const newest = versions.findLast((version) => !isCandidate(version)) ?? '';
  const newestOfMinor = new Set(
    versions.filter((version, index) => minorsBetween(version, versions[index + 1] ?? '0.0.0') !== 0),
  );
  const listed = versions.filter(
    (version) => isForNewClusters(version) || (newestOfMinor.has(version) && isTooNew(version)),
  );
  const releases = [...new Set([...listed, ...running.keys()])].toSorted(compareVersions).toReversed();
  return releaseListJson({
    complete: isComplete,
    cluster: status?.cluster ?? null,
    releases: await Promise.all(
      releases.map(async (version): Promise<ReleaseJson> => {
        const why = whyUnsupported(version, newest);
        return {
          version,
          newest: newestOfMinor.has(version),
          supported: why === undefined,
          ...(why !== undefined && { why }),
          cached: await isCached(version, root),
          nodes: running.get(version) ?? [],
        };
      }),
    ),
    unknown: status?.unknown ?? [],
  });
}

/** Names of nodes by version. During an upgrade, a control plane may have two. */
function runningVersions(status: StatusJson | undefined): ReadonlyMap<string, readonly string[]> {
  const found = (status?.nodes ?? []).flatMap(({ name, components }) =>
    components.flatMap(({ name: program, version = '' }) =>
      PROGRAMS.includes(program) && isRelease(version) ? [[version.replace(/^v/, ''), name] as const] : [],
    ),
  );
  return new Map(
    found.map(([version]) => [
      version,
      [...new Set(found.flatMap(([other, name]) => (other === version ? [name] : [])))],
    ]),
  );
}

/** Whether the minor version appeared after this version of kubewright. */
const isTooNew = (version: string): boolean => minorsBetween(`${minors.at(-1)?.minor ?? ''}.0`, version) > 0;

function whyUnsupported(version: string, newest: string): string | undefined {
  const minor = minorOf(version);
  if (minor?.presumedFrom !== undefined) return `needs ${allowFlags(nextMinorConsent(minor))}`;
  if (minor === undefined)
    return isTooNew(version) ? 'needs a newer kubewright' : 'kubewright does not support this minor version';
  if (!isForNewClusters(version)) return 'kubewright only adopts and upgrades it';
  return minorsBetween(version, newest) < MAINTAINED
    ? undefined
    : `it is older than the ${MAINTAINED} newest minor versions`;
}
