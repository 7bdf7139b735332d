import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { usualArchitecture } from '../architecture.ts';
import { fetchText } from './download.ts';
import { publishedFiles } from './published-file.ts';
import { sitesHere, type UpstreamSites } from './sites.ts';

const PATIENCE_MS = 10_000;

/** Why upstream's sites cannot be used, or undefined if they answer. Downloads one small file of this release. */
export async function upstreamProblem(
  release: Release,
  signal: AbortSignal,
  sites: UpstreamSites = sitesHere(),
): Promise<string | undefined> {
  const [first] = publishedFiles(release, usualArchitecture(), sites);
  if (first === undefined) return 'this release has no published files';
  const patience = AbortSignal.timeout(PATIENCE_MS);
  try {
    await fetchText(first.sumsUrl, { signal: AbortSignal.any([signal, patience]) });
    return undefined;
  } catch (cause) {
    signal.throwIfAborted();
    if (patience.aborted) return `${first.sumsUrl} did not answer within ${PATIENCE_MS / 1000} s`;
    if (cause instanceof AppError) return cause.message;
    throw cause;
  }
}
