import { createReadStream, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fileSha256 } from '../../../src/artifacts/content-digest.ts';
import { startPublisher, type Published, type Publisher } from '../../../src/artifacts/testing/publisher.ts';
import { cloudImages, imageAddress } from '../../../src/lab/cloud/cloud-images.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { ensureDebianCloudImage, KERNEL_PACKAGE } from '../../lab-support/debian-cloud-image.ts';
import { kubewright, mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { labSsh } from '../../lab-support/reboot.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, machinesOf, raiseLab, writeClusterFile, type TestLab } from '../../lab-support/test-lab.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const LAB: TestLab = { name: 'kwimage', subnet: '10.88.175.0/24', controlPlanes: 1, workers: 0 };
/** The local server has Debian's image under this name. So the test proves nothing about Ubuntu. */
const SYSTEM = 'ubuntu-24.04';
const ADDRESS = imageAddress(cloudImages[SYSTEM]);
const NODE_KERNEL = `${KUBECTL} get node w-1 -o 'jsonpath={.status.nodeInfo.kernelVersion}'`;

async function on(name: string, script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await labSsh({ lab: LAB.name, name }, script);
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

function published(path: string): Published {
  return { sizeBytes: statSync(path).size, read: (start, end) => createReadStream(path, { start, end: end - 1 }) };
}

describe('a worker from a cloud image', () => {
  const scratch = scratchDirectory();
  const clusterFile = join(scratch, 'cluster.yaml');
  let server: Publisher;
  let digest: string;
  let newKernel: string;

  async function succeeds(...words: readonly string[]): Promise<string> {
    // An emulated machine is about ten times slower than its host.
    const env = { KUBEWRIGHT_TIMEOUT_FACTOR: '10' };
    return (await mustKubewright([...words, '-f', clusterFile], { env })).stdout;
  }

  function addWorker(sha256: string): Promise<Ended> {
    const digests = join(scratch, 'digests');
    writeFileSync(digests, `${sha256}  ${ADDRESS}\n`);
    const env = {
      KUBEWRIGHT_CACHE: join(scratch, 'cache'),
      KUBEWRIGHT_UPSTREAM_MIRROR: server.url,
      KUBEWRIGHT_UPSTREAM_DIGESTS: digests,
      NO_PROXY: '*',
      no_proxy: '*',
    };
    return kubewright(['lab', 'up', '--name', LAB.name, '--control-planes=1', '--workers=1', '--os', SYSTEM], { env });
  }

  beforeAll(async () => {
    const { image, updates } = await ensureDebianCloudImage();
    const names = readdirSync(updates);
    digest = await fileSha256(image, new AbortController().signal);
    newKernel = /linux-image-(\d[^_]*)_/.exec(names.join())![1]!;
    const files = new Map(names.map((name) => [`/updates/${name}`, published(join(updates, name))]));
    files.set(`/${ADDRESS}`, published(image));
    await clearLab(LAB);
    await raiseLab(LAB);
    server = await startPublisher({
      address: gatewayOf(LAB.subnet),
      find: (path) => files.get(decodeURIComponent(path)),
      faultOf: () => undefined,
      onServed: () => undefined,
    });
    return () => server.close();
  });

  afterAll(() => clearLab(LAB));

  it('is not made from an image with another checksum', async () => {
    const { exitCode, stderr } = await addWorker('0'.repeat(64));
    expect(stderr).toContain(digest);
    expect(exitCode).not.toBe(0);
    expect(await machinesOf(LAB.name)).toHaveLength(1);
  });

  it('boots through GRUB, and gets its identity and a larger disk from cloud-init', async () => {
    const { exitCode, stderr } = await addWorker(digest);
    expect(exitCode, stderr).toBe(0);
    const ask = 'hostname; cat /run/cloud-init/cloud-id; findmnt -no SIZE /; cat /proc/cmdline';
    expect(await on('w-1', ask)).toMatch(/^w-1\nnocloud\n *(29|30)\S*G\nBOOT_IMAGE=\/boot\/vmlinuz-/);
  });

  it('joins with the older kernel of its image', async () => {
    await on('w-1', `echo 'deb [trusted=yes] ${server.url}/updates ./' > /etc/apt/sources.list`);
    // This source lacks the packages that the kernel recommends, so apt would keep it back.
    await on('w-1', "echo 'APT::Install-Recommends false;' > /etc/apt/apt.conf.d/90test");
    await writeClusterFile(LAB.name, clusterFile, {}, { addons: {} });
    await succeeds('apply', '--yes', '--no-verify', '--source', 'go');
    const kernel = await on('w-1', 'uname -r');
    expect(kernel).not.toBe(newKernel);
    expect(await on('cp-1', NODE_KERNEL)).toContain(kernel);
  });

  it('runs a new kernel after os update', async () => {
    expect(await succeeds('os', 'update', 'w-1', '--yes', '--no-verify')).toContain(KERNEL_PACKAGE);
    expect(await on('w-1', 'uname -r')).toBe(newKernel);
    expect(await on('cp-1', NODE_KERNEL)).toContain(newKernel);
  });

  it('passes verify, and has nothing left to do', async () => {
    // verify judges one moment, and the pods start slowly.
    const kubectl = `${KUBECTL} -n kube-system`;
    await on('cp-1', `${kubectl} get deploy,ds -o name | xargs -n 1 ${kubectl} rollout status --timeout=10m`);
    await succeeds('verify');
    expect(await succeeds('os', 'update', 'w-1', '--yes')).toContain('nothing to do');
    expect(JSON.parse(await succeeds('plan', '--source', 'go', '-o', 'json'))).toMatchObject({ steps: [] });
  });
});
