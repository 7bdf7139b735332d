import { addonDrift } from '../../addons/run/addon-drift.ts';
import { addonRequest } from '../../addons/run/addons-for-plan.ts';
import { LocalTools } from '../../addons/run/local-tools.ts';
import { cachedPrograms } from '../../addons/run/workstation-programs.ts';
import { makerNames } from '../../artifacts/maker.ts';
import { presumedRelease } from '../../catalogue/catalogue.ts';
import type { ArtifactLockJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import type { Drift } from '../../facts/drift.ts';
import { fileHistoryQuestion } from '../../facts/file-history.ts';
import { configuredVersion } from '../../facts/node-versions.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { findDrift } from '../../planners/deploy/find-drift.ts';
import type { IsContent } from '../../planners/planning/planning.ts';
import { sha256 } from '../../util/sha256.ts';
import { PREVIEW } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { loadedAt } from '../files/loaded-at.ts';
import { lookForLock } from '../files/lock-file.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { FileComparison } from '../inspect/verify-request.ts';
import { observeFleet } from '../look/observe-fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import { sourceToCheck } from '../releases/source-for-version.ts';
import { followEtcd } from './choose-etcd.ts';
import { followRuntime } from './choose-runtime.ts';
import { ofSource, planProbes } from './look-for-plan.ts';

/** Only `plan` compares secrets. */
const isContent: IsContent = (parts, digest) =>
  parts.some((part) => typeof part !== 'string') ||
  sha256(parts.filter((part) => typeof part === 'string').join('')) === digest;

/**
 * Compares a running cluster with its file, as `plan` does. Reads no secret unless an add-on was touched, and neither
 * builds nor downloads anything. It takes one more round trip to each node that has answered, and one for add-ons.
 * If files differ, it takes another one for their history.
 * Undefined if an adoption has not converted the cluster, because nothing was applied then.
 */
export async function compareWithFile(file: LoadedCluster, request: FileComparison): Promise<Fact<Drift> | undefined> {
  const { cluster: seen } = request.snapshot;
  if (seen.state !== 'known' || ['begun', 'undoing'].includes(adoptionStateOf(seen.value))) return undefined;
  try {
    const loaded = atRunningVersion(file, seen.value);
    const drift = await compare(loaded, seen.value, request);
    return known(
      loaded === file ? drift : { ...drift, pending: [{ what: 'spec.kubernetes.version' }, ...drift.pending] },
    );
  } catch (error) {
    if (request.signal.aborted || !(error instanceof AppError) || error.code === 'internal') throw error;
    return unknown(error.message);
  }
}

/** Before an upgrade, a plan compares only few settings of the nodes, because the upgrade writes all again. */
function atRunningVersion(file: LoadedCluster, seen: ClusterFacts): LoadedCluster {
  const release = presumedRelease(configuredVersion(seen).slice(1));
  if (release === undefined || release.kubernetes === file.cluster.wide.kubernetesVersion) return file;
  try {
    return loadedAt(file, release);
  } catch (error) {
    // The file has settings that only its own version knows.
    if (error instanceof AppError && error.code === 'refused') return file;
    throw error;
  }
}

async function compare(
  loaded: LoadedCluster,
  seen: ClusterFacts,
  { fleet, signal, snapshot: first }: FileComparison,
): Promise<Drift> {
  const { desired } = loaded;
  // Where nodes get their programs makes no difference here, and not every source has published them.
  const { pull: _pull, ...wide } = loaded.cluster.wide;
  const cluster = { ...loaded.cluster, wide };
  const lock = (await lookForLock(loaded.path))?.lock;
  const offered = await sourceOf(loaded, seen, lock, signal);
  const { release, artifacts } = ofSource(cluster, offered);
  const before = { cluster, desired, release, artifacts, isContent };
  const answering = new Set(knownHosts(first).map(([hostId]) => hostId));
  const asked = new Map([...fleet].filter(([hostId]) => answering.has(hostId)));
  const { hosts } = await observeFleet(asked, planProbes(before), { signal, controlPlanes: [] });
  const snapshot: Snapshot = { cluster: first.cluster, hosts: { ...first.hosts, ...hosts } };
  const look = { input: { ...before, snapshot }, published: undefined, secrets: new Map(), looked: asked, fleet };
  const {
    sources,
    look: { input },
  } = followEtcd(followRuntime({ last: offered }, look));
  const { witnesses, sort } = findDrift(input);
  const histories = await Promise.all(
    [...asked]
      .filter(([node]) => witnesses.has(node))
      .map(async ([node, host]) => {
        const history = askNode(host, fileHistoryQuestion, signal);
        return [node, await history.then(known, (error: unknown) => unseenFact(error, signal))] as const;
      }),
  );
  const unseen = [...Object.entries(hosts), ...histories].flatMap(([node, fact]) =>
    fact.state === 'known' ? [] : [{ node, why: fact.why }],
  );
  const answered = histories.flatMap(([node, fact]) => (fact.state === 'known' ? [[node, fact.value] as const] : []));
  const own = { ...sort(new Map(answered)), unseen };
  if (seen.addonRecords === undefined) return own;
  await using tools = new LocalTools(cachedPrograms(release.kubernetes), signal, { isSealed: true });
  const context = {
    source: sources.last,
    obtained: new Map(),
    fleet,
    signal,
    purpose: PREVIEW,
    lockedAddons: lock?.addons,
  };
  const addons = await addonDrift(await addonRequest(input, { ...context, onProgress: () => undefined }, tools));
  return { edits: [...own.edits, ...addons.edits], pending: [...own.pending, ...addons.pending], unseen };
}

/** Sources give their images different names. Without a lock, the cluster shows which one it has. */
async function sourceOf(
  { cluster }: LoadedCluster,
  { workloads }: ClusterFacts,
  lock: ArtifactLockJson | undefined,
  signal: AbortSignal,
): Promise<ArtifactSource> {
  const context = { signal, lock, named: cluster.wide.runtimeVersions, onProgress: () => undefined };
  const sources = await Promise.all(
    (lock === undefined ? makerNames : [lock.source]).map((source) =>
      sourceToCheck(cluster.wide.kubernetesVersion, { source }, context),
    ),
  );
  const running = new Set(Object.values(workloads).flatMap(({ images = [] }) => images));
  const matches = ({ release }: ArtifactSource): number =>
    Object.values(release.images).filter((image) => running.has(image)).length;
  return sources.reduce((best, source) => (matches(source) > matches(best) ? source : best));
}
