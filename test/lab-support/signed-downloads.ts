import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustedRoot } from '@sigstore/protobuf-specs';
import seeds from '@sigstore/tuf/seeds.json' with { type: 'json' };
import { EXECUTABLE } from '../../scripts/packaging/build-release.ts';
import { digestsOf } from '../../src/artifacts/testing/published-release.ts';
import { signImage } from '../../src/artifacts/testing/sign-image.ts';
import { testSigner } from '../../src/artifacts/testing/test-signer.ts';
import type { UpstreamServer } from '../../src/artifacts/testing/upstream-server.ts';
import { imageSigner } from '../../src/artifacts/upstream/image-signature.ts';
import type { ReleaseImage } from './release-image.ts';

export interface SignedDownloads {
  /** A copy of the executable that trusts the test's CA instead of Sigstore's. */
  readonly trusting: string;
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Signs the server's images of registry.k8s.io, and leaves them without another proof. Other files go into the user's
 * list, because the catalogue has the digests of upstream's own programs.
 */
export async function signDownloads(server: UpstreamServer, { release, home }: ReleaseImage): Promise<SignedDownloads> {
  const { root, sign } = await testSigner();
  const listed: string[] = [];
  for (const [name, sha256] of digestsOf(server)) {
    const account = imageSigner(name);
    if (account === undefined) listed.push(`${sha256}  ${name}\n`);
    else await signImage([name], server, (payload) => sign(payload, account));
  }
  const [digests, trusting] = [join(home, 'digests'), join(home, 'kubewright-with-test-keys')];
  await writeFile(digests, listed.join(''));
  await writeFile(trusting, withKeys(await readFile(join(release, EXECUTABLE)), root), { mode: 0o755 });
  // With the server as the proxy, no request can reach a publisher.
  const proxy = { HTTPS_PROXY: server.url, https_proxy: server.url, NO_PROXY: '127.0.0.1', no_proxy: '127.0.0.1' };
  return { trusting, env: { ...proxy, KUBEWRIGHT_UPSTREAM_MIRROR: server.url, KUBEWRIGHT_UPSTREAM_DIGESTS: digests } };
}

/** kubewright has no setting for other keys, and should have none. So this replaces them by a text of equal length. */
function withKeys(executable: Buffer, root: TrustedRoot): Buffer {
  const shipped = seeds['https://tuf-repo-cdn.sigstore.dev'].targets['trusted_root.json'];
  if (!executable.includes(shipped)) throw new Error("the executable lacks Sigstore's keys");
  const own = btoa(JSON.stringify(TrustedRoot.toJSON(root)).padEnd(atob(shipped).length));
  for (let at = executable.indexOf(shipped); at !== -1; at = executable.indexOf(shipped, at)) executable.write(own, at);
  return executable;
}
