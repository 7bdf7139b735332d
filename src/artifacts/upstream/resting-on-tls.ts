import type { Release } from '../../catalogue/release.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import { archiveNames, imageNamesIn } from '../image-definitions.ts';
import { urlWithoutScheme } from './fetch-file.ts';
import { imageSigner } from './image-signature.ts';
import { publishedFiles } from './published-file.ts';
import { endpointsOf, publicSites, type UpstreamSites } from './sites.ts';
import type { Trust } from './trust.ts';

/**
 * Files and images of a release without a known digest and without a signer.
 * Only the publisher's answer over TLS vouches for them. That answer never counts for the mirrors of closed sites.
 */
export function restingOnTls(
  release: Release,
  architecture: Architecture,
  { digests }: Pick<Trust, 'digests'>,
  sites: UpstreamSites = publicSites,
): readonly string[] {
  const files = publishedFiles(release, architecture, publicSites).filter(
    ({ sha256, signedBy }) => sha256 === undefined && signedBy === undefined,
  );
  const images = [...new Set(archiveNames.flatMap((name) => imageNamesIn(name, release)))];
  const asksPublisher = (image: string): boolean =>
    sites.isClosed !== true || endpointsOf(sites, image).some(({ isMirror }) => !isMirror);
  return [
    ...(sites.isClosed === true && sites.mirrorOf !== undefined ? [] : files.map(urlWithoutScheme)),
    ...images.filter((name) => imageSigner(name) === undefined && asksPublisher(name)),
  ].filter((name) => !digests.has(name));
}
