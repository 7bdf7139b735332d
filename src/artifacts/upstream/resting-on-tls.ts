import type { Release } from '../../catalogue/release.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import { archiveNames, imageNamesIn } from '../image-definitions.ts';
import { urlWithoutScheme } from './fetch-file.ts';
import { imageSigner } from './image-signature.ts';
import { publishedFiles } from './published-file.ts';
import { publicSites } from './sites.ts';
import type { Trust } from './trust.ts';

/**
 * Files and images of a release without a known digest and without a signer.
 * Only the publisher's answer over TLS vouches for them.
 */
export function restingOnTls(
  release: Release,
  architecture: Architecture,
  { digests }: Pick<Trust, 'digests'>,
): readonly string[] {
  const files = publishedFiles(release, architecture, publicSites).filter(
    ({ sha256, signedBy }) => sha256 === undefined && signedBy === undefined,
  );
  const images = [...new Set(archiveNames.flatMap((name) => imageNamesIn(name, release)))];
  return [...files.map(urlWithoutScheme), ...images.filter((name) => imageSigner(name) === undefined)].filter(
    (name) => !digests.has(name),
  );
}
