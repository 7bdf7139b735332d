import { BUNDLE_FOR_FILE, readIndex } from '../../artifacts/bundle-index.ts';
import { presumedRelease } from '../../catalogue/catalogue.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { chooseSource, makerFor, type ArtifactSource, type SourceContext, type SourceWish } from './artifact-source.ts';
import { tagsAmong } from './kubeadm-tags.ts';
import { knownRelease, releaseWith, settleRelease, type ReleaseContext } from './settle-release.ts';

/**
 * The source of the programs and images for a version of Kubernetes. Asks the kubeadm of that version, if nothing else
 * knows what belongs to it. Throws `usage`, `bundle-unfit` and `artifact-failed`.
 */
export async function sourceForVersion(
  version: string,
  wish: SourceWish | undefined,
  context: ReleaseContext & Pick<SourceContext, 'isUpdate' | 'named'>,
): Promise<ArtifactSource> {
  const { lock, signal, onArtifact, isUpdate, upstream, named } = context;
  const sourceContext = { signal, onArtifact, lock, isUpdate, upstream, named };
  if (wish?.source === 'bundle')
    return chooseSource(
      (await knownRelease(version, context)) ?? (await releaseInBundle(version, wish.directory)),
      wish,
      sourceContext,
    );
  const { release, chosen } = await settleRelease(
    version,
    (presumed) => makerFor(presumed, wish?.source, sourceContext),
    context,
  );
  return chooseSource(release, wish, { ...sourceContext, chosen });
}

/** Like `sourceForVersion`, to find out from where nodes get their files. Builds and downloads nothing. */
export async function sourceToCheck(
  version: string,
  wish: SourceWish | undefined,
  context: ReleaseContext & Pick<SourceContext, 'named'>,
): Promise<ArtifactSource> {
  const presumed = presumedRelease(version);
  if (wish?.source === 'bundle' || presumed === undefined) return sourceForVersion(version, wish, context);
  return chooseSource((await knownRelease(version, context)) ?? presumed, wish, context);
}

/** A bundle names the images for its release, which are those of its kubeadm. */
async function releaseInBundle(version: string, directory: string): Promise<Release> {
  const { kubernetes, artifacts } = await readIndex(directory);
  const tags = tagsAmong(artifacts.flatMap(({ images = [] }) => images.map(({ name }) => name)));
  if (kubernetes === version && tags !== undefined) return releaseWith(version, tags);
  const what =
    kubernetes === version
      ? 'does not name the images of etcd, CoreDNS and pause'
      : `is for Kubernetes ${kubernetes}, but the cluster file has ${version}`;
  throw new AppError('bundle-unfit', `the bundle in ${directory} ${what}`, {
    hint: BUNDLE_FOR_FILE,
  });
}
