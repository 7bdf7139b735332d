import { policyRepositories } from '../../catalogue/components.ts';
import { imageDigests } from '../../catalogue/image-digests.ts';
import { keptImages, newestUpTo, withKept, type KeptComponent } from '../../catalogue/kept-components.ts';
import { withPolicy } from '../../catalogue/policy-controller.ts';
import { versionsWithDigests } from '../../catalogue/published-digests.ts';
import type { Release } from '../../catalogue/release.ts';
import { usualArchitecture } from '../architecture.ts';
import { urlWithoutScheme } from './fetch-file.ts';
import { publishedFiles } from './published-file.ts';
import { endpointsOf, publicSites, type UpstreamSites } from './sites.ts';
import type { Trust } from './trust.ts';

/** The published file of each component that nobody signs, and a program in it. */
const FILES = [
  { component: 'containerd', published: 'containerd-static', program: 'ctr' },
  { component: 'runc', published: 'runc', program: 'runc' },
  { component: 'cni-plugins', published: 'cni-plugins', program: 'cni-bridge' },
  { component: 'crictl', published: 'crictl', program: 'crictl' },
] as const;

/**
 * Only a known digest proves what a mirror sends. So for files and images that come from one, this lowers each default
 * to the newest release whose digest is in the catalogue. A default whose digest the user has listed stays.
 */
export function forMirror(release: Release, sites: UpstreamSites, digests: Trust['digests'] = new Map()): Release {
  const files = publishedFiles(release, usualArchitecture(), publicSites);
  const newest = (component: KeptComponent, known: readonly string[]) => {
    const version = newestUpTo(known, release.versions[component]);
    return version === undefined ? [] : [[component, version] as const];
  };
  const ofFiles = (sites.mirrorOf === undefined ? [] : FILES).flatMap(({ component, published, program }) => {
    const isListed = files.some((file) => program in file.programs && digests.has(urlWithoutScheme(file)));
    return isListed ? [] : newest(component, versionsWithDigests(published));
  });
  const lowered = (image: string, version: string): string | undefined => {
    if (digests.has(image) || !endpointsOf(sites, image).every(({ isMirror }) => isMirror)) return undefined;
    const start = image.slice(0, -version.length);
    const known = Object.keys(imageDigests).flatMap((name) => (name.startsWith(start) ? name.slice(start.length) : []));
    return newestUpTo(known, version);
  };
  const ofImages = keptImages.flatMap((component) => {
    const version = lowered(release.images[component], release.versions[component]);
    return version === undefined ? [] : [[component, version] as const];
  });
  const policy = release.versions['kube-router'];
  return withPolicy(
    withKept(release, Object.fromEntries([...ofFiles, ...ofImages])),
    lowered(`${policyRepositories.published}:v${policy}`, policy) ?? policy,
  );
}
