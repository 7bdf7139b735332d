import { DNS_CACHE_ARCHIVE, onlyForControlPlanes, optionalArtifacts } from '../../artifacts/artifact.ts';
import { architectureNamed, type Architecture } from '../../catalogue/architectures.ts';
import { runtimeIn } from '../../catalogue/runtime-patches.ts';
import type { ArtifactLockJson, LockedArtifactJson, LockedAddonJson } from '../../contract/artifact-lock.ts';
import { runtimeComponentOf, type RuntimeVersions } from '../../model/runtime-versions.ts';
import { compareStrings, canonicalJson } from '../../util/canonical-json.ts';
import { etcdPatchIn } from '../../catalogue/etcd-patches.ts';

/** The artifacts for one architecture. */
interface Part<T> {
  readonly architecture: string;
  readonly artifacts: readonly T[];
}

type Parts<T> = Part<T> & { readonly otherArchitectures?: readonly Part<T>[] | undefined };

/** The digest of an artifact that is not built yet is unknown. */
export type ArtifactAtHand = Omit<LockedArtifactJson, 'sha256'> & { readonly sha256: string | undefined };

/** Artifacts that exist or will be built. */
export type AtHand = Pick<ArtifactLockJson, 'kubernetes' | 'source'> & Parts<ArtifactAtHand>;

/**
 * The first architecture has fields of its own, so that earlier versions can read the locks of
 * clusters with one architecture.
 */
function partsOf<T>({ architecture, artifacts, otherArchitectures = [] }: Parts<T>): readonly Part<T>[] {
  return [{ architecture, artifacts }, ...otherArchitectures];
}

export function lockedArchitectures(lock: ArtifactLockJson): readonly Architecture[] {
  return partsOf(lock).flatMap(({ architecture }) => architectureNamed(architecture) ?? []);
}

export function lockedDigest(
  lock: ArtifactLockJson,
  { name, version, architecture }: Pick<LockedArtifactJson, 'name' | 'version'> & { readonly architecture: string },
): string | undefined {
  return partFor(partsOf(lock), architecture)?.artifacts.find((each) => each.name === name && each.version === version)
    ?.sha256;
}

/** The reverse of `partsOf`. */
export function joinParts<T>([first, ...others]: readonly Part<T>[]): Parts<T> {
  if (first === undefined) throw new Error('a lock needs an architecture');
  return { ...first, ...(others.length > 0 && { otherArchitectures: others }) };
}

/** The lock has the image from the first plan with the cache, until an upgrade after its removal. */
export const locksDnsCache = (lock: ArtifactLockJson | undefined): boolean =>
  lock?.artifacts.some(({ name }) => name === DNS_CACHE_ARCHIVE) === true;

/** Whether a cluster may begin or cease to need the artifact for an architecture. */
const isOptional = (name: string): boolean =>
  [...optionalArtifacts, ...onlyForControlPlanes, DNS_CACHE_ARCHIVE].some((artifact) => artifact === name);

/**
 * The lock after a plan: the new one if the version of Kubernetes has changed, or the old one with newly used artifacts
 * and architectures, and other versions of the runtime. Undefined if it stays as it is.
 */
export function extendedLock(lock: ArtifactLockJson, now: ArtifactLockJson): ArtifactLockJson | undefined {
  if (lock.kubernetes !== now.kubernetes) return now;
  const [before, used] = [partsOf(lock), partsOf(now)];
  const extended = before.map(({ architecture, artifacts }) => {
    const fresh = partFor(used, architecture)?.artifacts ?? [];
    const added = fresh.filter(({ name }) => isOptional(name) && !artifacts.some((artifact) => artifact.name === name));
    const moved = fresh.filter(
      ({ name }) => isMoved(name, artifacts, runtimeIn(fresh)) || isOtherEtcd(name, artifacts, fresh),
    );
    const kept = artifacts.map((locked) => moved.find(({ name }) => name === locked.name) ?? locked);
    return { architecture, artifacts: [...kept, ...added] };
  });
  const after = [...extended, ...used.filter(({ architecture }) => partFor(before, architecture) === undefined)];
  return canonicalJson(after) === canonicalJson(before) ? undefined : { ...lock, ...joinParts(after) };
}

const partFor = <T>(parts: readonly Part<T>[], wanted: string): Part<T> | undefined =>
  parts.find(({ architecture }) => architecture === wanted);

/** The cluster file and the running members decide about etcd's patch release, and the lock follows. */
const isOtherEtcd = (name: string, locked: readonly ArtifactAtHand[], now: readonly ArtifactAtHand[]): boolean =>
  name === 'images-etcd-patch' && etcdPatchIn(locked) !== etcdPatchIn(now);

/** Whether the artifact belongs to containerd or runc, and `wanted` has another release of that than the lock. */
function isMoved(name: string, locked: readonly LockedArtifactJson[], wanted: RuntimeVersions): boolean {
  const component = runtimeComponentOf(name);
  return component !== undefined && component in wanted && wanted[component] !== runtimeIn(locked)[component];
}

/**
 * Known differences from the lock, one per line. Another version of Kubernetes is not one of them, because the user has
 * written it into the cluster file. The lock then holds only for artifacts that keep their version.
 * A new architecture is not one of them either, if it gets the locked versions from the locked source.
 * Nor is a version of containerd or runc that the file has `named`.
 */
export function lockDifferences(lock: ArtifactLockJson, now: AtHand, named: RuntimeVersions = {}): readonly string[] {
  const [before, used] = [partsOf(lock), partsOf(now)];
  const isMixed = new Set([...before, ...used].map(({ architecture }) => architecture)).size > 1;
  const how = { isSameSource: lock.source === now.source, isUpgrade: lock.kubernetes !== now.kubernetes };
  return used.flatMap(({ architecture, artifacts }) => {
    const locked = partFor(before, architecture);
    const stays = ({ name }: ArtifactAtHand): boolean =>
      !isMoved(name, (locked ?? lock).artifacts, named) && !isOtherEtcd(name, (locked ?? lock).artifacts, artifacts);
    const lines =
      locked === undefined
        ? firstDifferences(lock, now.source, artifacts.filter(stays), how)
        : partDifferences(locked.artifacts.filter(stays), artifacts.filter(stays), how);
    return isMixed ? lines.map((line) => `${architecture} ${line}`) : lines;
  });
}

interface Comparison {
  readonly isSameSource: boolean;
  readonly isUpgrade: boolean;
}

/** For an architecture that the lock does not have. */
function firstDifferences(
  lock: ArtifactLockJson,
  source: string,
  artifacts: readonly ArtifactAtHand[],
  { isSameSource, isUpgrade }: Comparison,
): readonly string[] {
  if (!isSameSource) return [`source: ${lock.source} in the lock, ${source} now`];
  if (isUpgrade) return [];
  const versions = new Map(lock.artifacts.map(({ name, version }) => [name, version]));
  return artifacts.flatMap(({ name, version }) =>
    (versions.get(name) ?? version) === version
      ? []
      : [`${name}: version ${versions.get(name)} in the lock, ${version} now`],
  );
}

function partDifferences(
  locked: readonly LockedArtifactJson[],
  artifacts: readonly ArtifactAtHand[],
  { isSameSource, isUpgrade }: Comparison,
): readonly string[] {
  const before = new Map(locked.map((artifact) => [artifact.name, artifact]));
  const compared = isUpgrade
    ? artifacts.filter(({ name, version }) => before.get(name)?.version === version)
    : artifacts;
  const after = new Set(artifacts.map(({ name }) => name));
  const gone = isUpgrade
    ? []
    : locked
        .filter(({ name }) => !after.has(name) && !isOptional(name))
        .map(({ name }) => `${name}: in the lock, but no longer used`);
  return [...gone, ...compared.flatMap((artifact) => differenceOf(before.get(artifact.name), artifact, isSameSource))];
}

function differenceOf(
  locked: LockedArtifactJson | undefined,
  { name, version, sha256, recipe }: ArtifactAtHand,
  isSameSource: boolean,
): readonly string[] {
  if (locked === undefined) return isOptional(name) ? [] : [`${name}: not in the lock`];
  if (sha256 === locked.sha256) return [];
  if (version !== locked.version) return [`${name}: version ${locked.version} in the lock, ${version} now`];
  const isSameRecipe = recipe === undefined || locked.recipe === undefined ? undefined : recipe === locked.recipe;
  if (sha256 === undefined) return isSameRecipe === false ? [`${name}: ${whyOther(isSameSource, false)}`] : [];
  return [`${name}: sha256 ${locked.sha256} in the lock, ${sha256} now: ${whyOther(isSameSource, isSameRecipe)}`];
}

function whyOther(isSameSource: boolean, isSameRecipe: boolean | undefined): string {
  if (!isSameSource) return 'it is from another source';
  if (isSameRecipe === undefined) return 'the reason is unknown';
  return isSameRecipe
    ? 'it was built with another C compiler, other libraries or other Debian packages, or it was replaced upstream'
    : 'this version of kubewright builds it differently';
}

/**
 * The next lock with these pins of add-ons. `next` is undefined if its artifacts stay as they are, and so is the result
 * if nothing changes. Host keys stay.
 */
export function withAddonPins(
  before: ArtifactLockJson | undefined,
  next: ArtifactLockJson | undefined,
  pins: readonly LockedAddonJson[],
): ArtifactLockJson | undefined {
  const base = next ?? before;
  const sorted = pins.toSorted((a, b) => compareStrings(a.name, b.name));
  if (base === undefined || (next === undefined && canonicalJson(base.addons ?? []) === canonicalJson(sorted)))
    return undefined;
  const { addons: _old, ...rest } = base;
  return {
    ...rest,
    ...(sorted.length > 0 && { addons: sorted }),
    ...(before?.hostKeys !== undefined && { hostKeys: before.hostKeys }),
  };
}
