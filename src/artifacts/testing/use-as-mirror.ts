import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { digestsOf } from './published-release.ts';
import type { UpstreamServer } from './upstream-server.ts';

/**
 * Until the end of the test, the workstation has an empty cache, and downloads from this server what it has now.
 * Returns a folder for the test.
 */
export function useAsMirror(server: UpstreamServer): string {
  const folder = mkdtempSync(join(tmpdir(), 'workstation-'));
  const digests = join(folder, 'digests');
  writeFileSync(digests, [...digestsOf(server)].map(([name, sha256]) => `${sha256}  ${name}\n`).join(''));
  // With the server as the proxy, no request can reach a publisher.
  const proxy = { HTTPS_PROXY: server.url, https_proxy: server.url, NO_PROXY: '127.0.0.1', no_proxy: '127.0.0.1' };
  const own = {
    KUBEWRIGHT_CACHE: join(folder, 'cache'),
    XDG_STATE_HOME: folder,
    KUBEWRIGHT_UPSTREAM_MIRROR: server.url,
    KUBEWRIGHT_UPSTREAM_DIGESTS: digests,
  };
  for (const [name, value] of Object.entries({ ...proxy, ...own })) vi.stubEnv(name, value);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}
