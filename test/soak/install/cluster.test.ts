import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startUpstream, type UpstreamServer } from '../../../src/artifacts/testing/upstream-server.ts';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { buildReleaseImage, type ReleaseImage } from '../../lab-support/release-image.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { signDownloads, type SignedDownloads } from '../../lab-support/signed-downloads.ts';
import { clearLab, raiseLab, writeClusterFile, type TestLab } from '../../lab-support/test-lab.ts';
import { fillShelf } from '../../lab-support/upstream-mirror.ts';

const LAB: TestLab = { name: 'kwinstall', subnet: '10.88.147.0/24', controlPlanes: 1, workers: 1 };

async function publishRealPrograms(server: UpstreamServer, scratch: string): Promise<void> {
  await mkdir(scratch);
  const { files } = await fillShelf(release(defaultVersion), scratch);
  for (const [path, file] of files) {
    server.files.set(path, await buffer(file.read(0, file.sizeBytes)));
    if (file.manifest !== undefined) server.types.set(path, file.manifest.type);
  }
}

/** The container sees only its home, so the lab's keys go there too. */
async function describeLab(home: string): Promise<void> {
  const ssh = { user: 'root', identityFile: join(home, 'key'), knownHostsFile: join(home, 'known_hosts') };
  await copyFile(labPaths(LAB.name).identityFile, ssh.identityFile);
  await copyFile(labPaths(LAB.name).knownHostsFile, ssh.knownHostsFile);
  await writeClusterFile(LAB.name, join(home, 'cluster.yaml'), {}, { ssh });
}

describe('the executable on a workstation without Node', () => {
  const directory = scratchDirectory();
  let image: ReleaseImage;
  let server: UpstreamServer;
  let signed: SignedDownloads;

  const run = (...command: readonly string[]) => image.run(command, { env: signed.env }).ended;

  beforeAll(async () => {
    server = await startUpstream();
    image = await buildReleaseImage(directory);
    await publishRealPrograms(server, join(directory, 'published'));
    signed = await signDownloads(server, image);
    await clearLab(LAB);
    await raiseLab(LAB);
    await describeLab(image.home);
  });

  afterAll(async () => {
    await server.close();
    await clearLab(LAB);
  });

  it('builds a cluster from signed downloads', async () => {
    const { exitCode, stdout, stderr } = await run(signed.trusting, 'apply', '--yes', '--source', 'upstream');
    expect(exitCode, `${stderr}${stdout}`).toBe(0);
    expect(server.served).toContainEqual(expect.stringMatching(/kube-apiserver.*\.sig$/));
  });

  it.each([
    ['validates its file', ['validate']],
    ['verifies it', ['verify']],
    ['plans no further change', ['plan', '--exit-code']],
  ])('%s', async (_what, words) => {
    const { exitCode, stdout, stderr } = await run('kubewright', ...words);
    expect(exitCode, `${stderr}${stdout}`).toBe(0);
  });
});
