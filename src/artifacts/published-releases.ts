import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../process/run-program.ts';
import type { MakerName } from './maker.ts';
import { fetchText } from './upstream/download.ts';
import { sitesHere, type UpstreamSites } from './upstream/sites.ts';

export interface PublishedQuery {
  /** Minor versions to ask for, such as `1.36`. The newest release of all is always part of the answer. */
  readonly minors: readonly string[];
  readonly signal: AbortSignal;
  /** Default: `sitesHere()`. */
  readonly sites?: UpstreamSites | undefined;
}

const PATIENCE_MS: Readonly<Record<MakerName, number>> = { upstream: 5000, go: 15_000 };
const VERSION = /^v(\d+)\.(\d+)\.(\d+)$/;

/**
 * Releases of Kubernetes that a source offers, without pre-releases.
 * Throws `artifact-failed`, `program-missing` or `program-failed` if it does not answer.
 */
export async function publishedReleases(
  maker: MakerName,
  { minors, signal, sites = sitesHere() }: PublishedQuery,
): Promise<readonly string[]> {
  const limited = AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS[maker])]);
  return maker === 'go' ? taggedReleases(limited) : stableReleases(minors, sites, limited);
}

/** A module proxy lists the versions that it knows. That may not be all of them. */
async function taggedReleases(signal: AbortSignal): Promise<readonly string[]> {
  // In a folder of its own, because a go.mod there would count.
  const cwd = await mkdtemp(join(tmpdir(), 'kubewright-releases-'));
  try {
    const env = { GOFLAGS: undefined, GOWORK: 'off', GOTOOLCHAIN: 'local' };
    const { stdout } = await runProgram('go', ['list', '-m', '-versions', 'k8s.io/kubernetes'], { cwd, env, signal });
    return stdout.split(/\s+/).flatMap((word) => (VERSION.test(word) ? [word.slice(1)] : []));
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** Upstream publishes the newest release of each minor version. The earlier ones have the numbers below it. */
async function stableReleases(
  minors: readonly string[],
  { kubernetes }: UpstreamSites,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const newestOf = async (channel: string): Promise<string> =>
    (await fetchText(`${kubernetes}/release/${channel}.txt`, { signal })).text.trim();
  const newest = await Promise.all(['stable', ...minors.map((minor) => `stable-${minor}`)].map(newestOf));
  return [...new Set(newest.flatMap(uptoPatch))];
}

function uptoPatch(newest: string): readonly string[] {
  const [, major, minor, patch] = VERSION.exec(newest) ?? [];
  return patch === undefined ? [] : Array.from({ length: Number(patch) + 1 }, (_, each) => `${major}.${minor}.${each}`);
}
