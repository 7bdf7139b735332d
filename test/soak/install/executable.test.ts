import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { EXECUTABLE } from '../../../scripts/packaging/build-release.ts';
import { nodeComponent } from '../../../scripts/packaging/embedded-node.ts';
import { releaseFrom } from '../../../src/artifacts/maker.ts';
import { publish } from '../../../src/artifacts/testing/published-release.ts';
import { startUpstream, type UpstreamServer } from '../../../src/artifacts/testing/upstream-server.ts';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { freePort } from '../../artifacts/free-port.ts';
import { ROOT, mustKubewright } from '../../lab-support/kubewright.ts';
import { buildReleaseImage, type ReleaseImage } from '../../lab-support/release-image.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { signDownloads, type SignedDownloads } from '../../lab-support/signed-downloads.ts';

const directory = scratchDirectory();
let image: ReleaseImage;
const kubewright = (...words: readonly string[]) => image.run(['kubewright', ...words]).ended;

beforeAll(async () => {
  image = await buildReleaseImage(directory);
  const ssh = { host: '127.0.0.1', port: await freePort() };
  const nodes = [{ name: 'cp-1', address: '10.0.0.11', role: 'control-plane', ssh }];
  const spec = { kubernetes: { version: defaultVersion }, nodes };
  const file = { apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'demo' }, spec };
  await writeFile(join(image.home, 'cluster.yaml'), JSON.stringify(file));
});

describe('the files of a release', () => {
  it('match their checksums', async () => {
    const { stdout } = await runProgram('sha256sum', ['--check', 'SHA256SUMS'], { cwd: image.release });
    const mark = nodeComponent() === undefined ? 'NOT-FOR-DISTRIBUTION: OK\n' : '';
    expect(stdout).toBe(`LICENSES.txt: OK\n${mark}kubewright-${manifest.version}.tgz: OK\n${EXECUTABLE}: OK\n`);
  });

  it('name the licences of the page and every dependency', async () => {
    const text = await readFile(join(image.release, 'LICENSES.txt'), 'utf8');
    const names = ['preact', ...Object.keys(manifest.dependencies)];
    expect(names.filter((name) => !text.includes(`===== ${name} `))).toEqual([]);
  });

  it.skipIf(nodeComponent() === undefined)('name the licences of Node', async () => {
    expect(await readFile(join(image.release, 'LICENSES.txt'), 'utf8')).toMatch(/===== node [^]*OpenSSL/);
  });
});

describe('the executable in its image', () => {
  it('sees neither Node nor the checkout', async () => {
    const search = 'command -v node nodejs; find / -xdev -name node_modules; ls -d "$0"; command -v ssh';
    expect((await image.run(['sh', '-c', search, ROOT]).ended).stdout).toBe('/usr/bin/ssh\n');
  });

  it('has the tools of the example workflows', async () => {
    const { exitCode, stderr } = await image.run(['bash', '-c', 'hash curl jq unzip ssh-agent ssh-add']).ended;
    expect(exitCode, stderr).toBe(0);
  });

  it("prints its own version instead of Node's, and no warning", async () => {
    expect(await kubewright('--version')).toMatchObject({ exitCode: 0, stdout: `${manifest.version}\n`, stderr: '' });
  });

  it('has the assets that describe the builds of source go', async () => {
    const words = ['artifacts', 'list', '--source', 'go', '-o', 'json'];
    const env = { KUBEWRIGHT_CACHE: join(image.home, 'empty') };
    const { stdout } = await mustKubewright(words, { env });
    expect(await image.run(['kubewright', ...words], { env }).ended).toMatchObject({ exitCode: 0, stdout });
  });

  it('validates a cluster file', async () => {
    const { exitCode, stderr } = await kubewright('validate');
    expect(exitCode, stderr).toBe(0);
  });

  it('starts a plan with ssh, and reports a machine that refuses the connection', async () => {
    const { exitCode, stdout, stderr } = await kubewright('plan', '--source', 'upstream');
    expect(`${stdout}${stderr}`).toMatch(/refused/);
    expect(exitCode).toBe(4);
  });

  it('serves the page until it is interrupted', async () => {
    const lines: string[] = [];
    const ui = image.run(['sh', '-c', 'echo $$; exec kubewright ui'], { onLine: (line) => lines.push(line) });
    await expect.poll(() => lines.length, { timeout: 60_000 }).toBe(2);
    const [pid, url = ''] = lines;
    const answer = fetch(url).then((response) => response.text());
    const page = await answer.finally(() => process.kill(Number(pid), 'SIGINT'));
    expect(page).toMatch(/Critical path[^]*preact\nThe MIT License/);
    expect((await ui.ended).exitCode).toBe(130);
  });
});

describe('signed downloads', () => {
  const ensure = ['artifacts', 'ensure', '--source', 'upstream'];
  let server: UpstreamServer;
  let signed: SignedDownloads;

  beforeAll(async () => {
    server = await startUpstream();
    publish(releaseFrom('upstream', release(defaultVersion)), server);
    signed = await signDownloads(server, image);
  });
  afterAll(() => server.close());

  it("are rejected if the signature is not from Sigstore's CA", async () => {
    const { exitCode, stderr } = await image.run(['kubewright', ...ensure], { env: signed.env }).ended;
    expect(stderr).toMatch(/cannot verify registry\.k8s\.io.*no valid signature/s);
    expect(exitCode).not.toBe(0);
  });

  it('are accepted if the keys inside the executable vouch for them', async () => {
    const { exitCode, stderr } = await image.run([signed.trusting, ...ensure], { env: signed.env }).ended;
    expect(exitCode, stderr).toBe(0);
  });
});
