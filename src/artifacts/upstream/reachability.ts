import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { usualArchitecture } from '../architecture.ts';
import { fetchText } from './download.ts';
import { publishedFiles } from './published-file.ts';
import type { UpstreamSites } from './sites.ts';
import { sitesHere } from './sites.ts';

const PATIENCE_MS = 10_000;

/** Whether upstream's sites answer. Downloads one small file of this release. */
export async function answersForUpstream(release: Release, signal: AbortSignal, sites: UpstreamSites = sitesHere()): Promise<boolean> {
  const [first] = publishedFiles(release, usualArchitecture(), sites);
  if (first === undefined) return false;
  try {
    await fetchText(first.sumsUrl, { signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]) });
    return true;
  } catch (cause) {
    signal.throwIfAborted();
    if (cause instanceof AppError) return false;
    throw cause;
  }
}
