import type { Release } from '../../catalogue/release.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import { urlWithoutScheme } from './fetch-file.ts';
import { publishedFiles, type PublishedFile } from './published-file.ts';
import { addressAt, publicSites, type UpstreamSites } from './sites.ts';

/** Where a program is published: the URL of a file and, if that is an archive, the path in it. */
export interface PublishedProgram {
  readonly url: string;
  readonly member?: string;
  /** Digest of the archive, if it is known. */
  readonly archiveSha256?: string;
}

/** The published file of each program of a release, by program name. `digests` is the user's list (`Trust`). */
export function publishedPrograms(
  release: Release,
  architecture: Architecture,
  sites: UpstreamSites,
  digests: ReadonlyMap<string, string> = new Map(),
): ReadonlyMap<string, PublishedProgram> {
  const placeOf = (file: PublishedFile, member: string): PublishedProgram => {
    const url = addressAt(sites, file.url);
    const archiveSha256 = digests.get(urlWithoutScheme(file)) ?? file.sha256;
    return file.isArchive ? { url, member, ...(archiveSha256 !== undefined && { archiveSha256 }) } : { url };
  };
  const files = publishedFiles(release, architecture, publicSites);
  return new Map(
    files.flatMap((file) =>
      Object.entries(file.programs).map(([name, member]) => [name, placeOf(file, member)] as const),
    ),
  );
}
