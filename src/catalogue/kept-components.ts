import { compareVersions } from '../model/kubernetes-version.ts';
import { runtimeVersionsBy } from '../model/runtime-versions.ts';
import { components, firstComponents, keptRepositories } from './components.ts';
import { keepingPolicy, policyInImages } from './policy-controller.ts';
import { taggedWith } from './release-of.ts';
import type { Release } from './release.ts';
import { withRuntime } from './runtime-patches.ts';

/** A component whose version a lock or a bundle keeps, whatever the default is. */
export type KeptComponent = keyof typeof firstComponents;
export type KeptVersions = Readonly<Partial<Record<KeptComponent | 'kube-router', string>>>;

/** Those that are images in the archive of all nodes. */
export const keptImages = Object.keys(keptRepositories) as readonly (keyof typeof keptRepositories)[];

/** The release with these versions, and with their images. */
export function withKept(made: Release, { 'kube-router': policy, ...kept }: KeptVersions): Release {
  const release = keepingPolicy(made, policy);
  const runtime = runtimeVersionsBy((component) => kept[component]);
  const versions = { ...release.versions, ...kept };
  const images = keptImages.map((name) => [name, taggedWith(keptRepositories[name], versions[name])]);
  return {
    ...withRuntime(release, runtime),
    versions,
    images: { ...release.images, ...(Object.fromEntries(images) as Partial<Release['images']>) },
  };
}

/** The versions among these image names. Versions that kubewright cannot have chosen do not count. */
export function keptInImages(images: readonly string[]): KeptVersions {
  const found = keptImages.flatMap((name) =>
    images.flatMap((image) => {
      const version = image.replace(`${keptRepositories[name]}:v`, '');
      const isChosen =
        /^\d+\.\d+\.\d+$/.test(version) &&
        compareVersions(version, firstComponents[name]) >= 0 &&
        compareVersions(version, components[name]) <= 0;
      return isChosen ? [[name, version] as const] : [];
    }),
  );
  const policy = policyInImages(images);
  return { ...Object.fromEntries(found), ...(policy !== undefined && { 'kube-router': policy }) };
}

/** The newest of these versions that is not newer than `most`. */
export const newestUpTo = (versions: readonly string[], most: string): string | undefined =>
  versions
    .filter((version) => compareVersions(version, most) <= 0)
    .toSorted(compareVersions)
    .at(-1);
