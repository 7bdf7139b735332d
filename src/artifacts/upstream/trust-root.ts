import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustedRoot } from '@sigstore/protobuf-specs';
import { TUFError, getTrustedRoot } from '@sigstore/tuf';
import seeds from '@sigstore/tuf/seeds.json' with { type: 'json' };

/** The keys of Sigstore's CA and logs. */
export type TrustRoot = TrustedRoot;

/** Where Sigstore publishes its keys. Keys in the package sign them (The Update Framework). */
const PUBLISHED_AT = 'https://tuf-repo-cdn.sigstore.dev';
const KEYS = 'trusted_root.json';
const PATIENCE_MS = 5000;

const decoded = (base64: string): string => Buffer.from(base64, 'base64').toString('utf8');

/** The keys that the package `@sigstore/tuf` contains. They verify signatures without a network. */
const seed = seeds[PUBLISHED_AT];

/** The keys at the time when the package was published. */
export function shippedRoot(): TrustRoot {
  return TrustedRoot.fromJSON(JSON.parse(decoded(seed.targets[KEYS])));
}

/**
 * The current keys, for signatures that are newer than the shipped ones.
 * `site` may be a mirror, because its answers are signed.
 */
export async function currentRoot(
  directory: string,
  site: string = PUBLISHED_AT,
  root: string = decoded(seed['root.json']),
): Promise<TrustRoot | undefined> {
  await mkdir(directory, { recursive: true });
  const rootPath = join(directory, 'first-root.json');
  await writeFile(rootPath, root);
  return getTrustedRoot({
    mirrorURL: site,
    rootPath,
    cachePath: directory,
    timeout: PATIENCE_MS,
    retry: { retries: 0 },
  }).catch((cause: unknown) => {
    if (cause instanceof TUFError) return undefined;
    throw cause;
  });
}
