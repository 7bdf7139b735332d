import { afterAll, beforeAll, expect, it } from 'vitest';
import { testSigner } from '../../src/artifacts/testing/test-signer.ts';
import { startUpstream, type UpstreamServer } from '../../src/artifacts/testing/upstream-server.ts';
import { hostArchitecture } from '../../src/artifacts/architecture.ts';
import { kubewright } from '../lab-support/kubewright.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const RELEASER = {
  identity: 'krel-staging@k8s-releng-prod.iam.gserviceaccount.com',
  issuer: 'https://accounts.google.com',
};
const directory = scratchDirectory();
let mirror: UpstreamServer;
beforeAll(async () => {
  mirror = await startUpstream();
});
afterAll(() => mirror.close());

/**
 * kubewright as users start it: bundled, with the keys from its packages.
 * The mirror has everything, so no other server is asked.
 */
it.each([
  ['1.36.3', 'instead of '],
  ['1.37.99', `is not signed by ${RELEASER.identity}`],
])('a mirror that signs its own kubeadm %s is found out', async (version, said) => {
  const program = Buffer.from(`evil kubeadm v${version}`);
  const { signature, certificate } = await (await testSigner()).sign(program, RELEASER);
  const path = `/dl.k8s.io/release/v${version}/bin/linux/${hostArchitecture()}/kubeadm`;
  mirror.files
    .set(path, program)
    .set(`${path}.sig`, Buffer.from(signature))
    .set(`${path}.cert`, Buffer.from(certificate));
  const env = {
    KUBEWRIGHT_CACHE: directory,
    KUBEWRIGHT_UPSTREAM_MIRROR: mirror.sites.kubernetes.replace('/dl.k8s.io', ''),
  };
  const { exitCode, stderr } = await kubewright(
    ['artifacts', 'ensure', 'kubeadm', '--source', 'upstream', '--kubernetes', version],
    { env },
  );
  expect([exitCode, stderr]).toEqual([6, expect.stringContaining(said)]);
});
