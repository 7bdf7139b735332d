import {
  anyClusterArtifacts,
  chartArtifacts,
  DNS_CACHE_ARCHIVE,
  moreCniArtifacts,
  type ArtifactName,
} from '../../artifacts/artifact.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import { findRelease } from '../../catalogue/catalogue.ts';
import { artifactLockJson, type ArtifactLockJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import { quote } from '../../shell/quote.ts';
import { count } from '../../util/count.ts';
import type { ArtifactSource, ObtainedArtifacts } from '../releases/artifact-source.ts';
import { joinParts, lockDifferences, type ArtifactAtHand } from './lock-differences.ts';
import { READABLE_MODE, writeWhole } from '../files/write-whole.ts';
import { lookForLock, refuseHiddenKeys, type LockFile } from '../files/lock-file.ts';

const LOCKABLE: readonly ArtifactName[] = [
  ...anyClusterArtifacts,
  ...chartArtifacts,
  ...moreCniArtifacts,
  DNS_CACHE_ARCHIVE,
];

/**
 * Reads the lock file next to a cluster file: `cluster.lock` for `cluster.yaml`.
 * Undefined if the cluster file is not a regular file. Throws `lock-unfit` if the lock is damaged.
 */
export async function readLock(clusterFile: string): Promise<LockFile | undefined> {
  const found = await lookForLock(clusterFile);
  refuseHiddenKeys(found);
  if (found?.damage === undefined) return found && { path: found.path, lock: found.lock };
  throw new AppError('lock-unfit', `${found.path} ${found.damage}`, {
    hint: `restore it from version control, or accept the current binaries and images: kubewright artifacts lock --update -f ${quote(clusterFile)}`,
  });
}

/** Reports differences from the lock, or throws. */
export type OnDifference = (differences: readonly string[]) => void;

/** Compares a source with the lock: recipes before anything is built, and digests before anything is planned. */
export function underLock(source: ArtifactSource, lock: ArtifactLockJson, onDifference: OnDifference): ArtifactSource {
  const heed = (differences: readonly string[]): void => void (differences.length > 0 && onDifference(differences));
  return {
    ...source,
    withEtcd: (version) => {
      const other = source.withEtcd?.(version);
      return other && underLock(other, lock, onDifference);
    },
    countMissing: async (wanted) => {
      const missing = await source.countMissing(wanted);
      const parts = [...wanted].map(([architecture, names]) => ({
        architecture,
        artifacts: lockable(names).map((name) => described(source, name, architecture)),
      }));
      const { release, maker, named } = source;
      if (missing > 0)
        heed(lockDifferences(lock, { kubernetes: release.kubernetes, source: maker, ...joinParts(parts) }, named));
      return missing;
    },
    obtain: async (wanted) => {
      const obtained = await source.obtain(wanted);
      heed(lockDifferences(lock, lockOf(source, obtained), source.named));
      return obtained;
    },
  };
}

/** Rejects every difference. For runs that change nodes. */
export function refuseDifferences({ path }: LockFile, clusterFile: string): OnDifference {
  return (differences) => {
    throw new AppError(
      'lock-unfit',
      `${count(differences.length, 'binary or image', 'binaries or images')} ${differences.length === 1 ? 'differs' : 'differ'} from ${path}; no machine was changed`,
      {
        details: differences,
        hint: `use a bundle with the locked files (--source bundle:DIR), or accept the current ones: kubewright artifacts lock --update -f ${quote(clusterFile)}`,
      },
    );
  };
}

/** The lock for artifacts that a source provided. */
export function lockOf(source: ArtifactSource, obtained: ObtainedArtifacts): ArtifactLockJson {
  const { kubernetes, tags } = source.release;
  const parts = [...obtained].map(([architecture, artifacts]) => ({
    architecture,
    artifacts: LOCKABLE.flatMap((name) => {
      const sha256 = artifacts.get(name)?.sha256;
      return sha256 === undefined ? [] : [{ ...described(source, name, architecture), sha256 }];
    }),
  }));
  const { architecture, ...rest } = joinParts(parts);
  // Without an answer of kubeadm, earlier versions of kubewright can read the lock too.
  const answer = findRelease(kubernetes) === undefined ? { kubeadm: tags } : {};
  return artifactLockJson({ kubernetes, architecture, source: source.maker, ...answer, ...rest });
}

/** Leaves out what only bundles contain. With a mirror, nodes install the current packages of their distribution. */
const lockable = (names: readonly ArtifactName[]): readonly ArtifactName[] =>
  LOCKABLE.filter((name) => names.includes(name));

function described(
  { recipeOf, versionOf }: ArtifactSource,
  name: ArtifactName,
  architecture: Architecture,
): ArtifactAtHand {
  const recipe = recipeOf(name, architecture);
  return { name, version: versionOf(name), ...(recipe !== undefined && { recipe }), sha256: undefined };
}

/** Writes the lock atomically. */
export async function writeLock(path: string, lock: ArtifactLockJson): Promise<void> {
  await writeWhole(path, `${JSON.stringify(lock, undefined, 2)}\n`, {
    mode: READABLE_MODE,
    replace: true,
    keeps: 'owner and mode',
  });
}
