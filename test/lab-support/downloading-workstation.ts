import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { ENVIRONMENT_FILE } from './kubewright.ts';
import { startMirror, type UpstreamMirror } from './upstream-mirror.ts';

/** `make test-publishers` sets this. The shared cluster then comes from the publishers' own servers. */
export const FROM_PUBLISHERS = process.env['KUBEWRIGHT_TEST_PUBLISHERS'] === '1';

/**
 * Gives all commands for the cluster files in `directory` an empty cache of their own, and a local server that fails
 * like the publishers'. The programs on that server were built here, so they must never reach the usual cache under
 * upstream's names. Returns the server, or undefined if the publishers are used.
 */
export async function downloadInto(directory: string): Promise<UpstreamMirror | undefined> {
  const shelf = join(directory, 'published');
  mkdirSync(shelf);
  const mirror = FROM_PUBLISHERS ? undefined : await startMirror(release(defaultVersion), '127.0.0.1', shelf, true);
  const env = {
    KUBEWRIGHT_CACHE: join(directory, 'cache'),
    KUBEWRIGHT_UPSTREAM_MIRROR: mirror?.url ?? '',
    KUBEWRIGHT_UPSTREAM_DIGESTS: mirror?.digests ?? '',
  };
  writeFileSync(join(directory, ENVIRONMENT_FILE), JSON.stringify(env));
  return mirror;
}
