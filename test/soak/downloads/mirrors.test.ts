import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { kubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { MIRROR_PASSWORD, startRealMirrors, type RealMirrors } from '../../lab-support/real-mirrors.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { PULL_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import { tracedKubewright } from '../../lab-support/traced-connections.ts';
import { fillShelf } from '../../lab-support/upstream-mirror.ts';

const LAB = { ...PULL_LAB, controlPlanes: 1, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system';
/** Only the mirror has this name. Its content is the image pause. */
const POD_IMAGE = 'docker.io/kubewright/only-on-the-mirror:1';
const API_SERVER = `/registry.k8s.io/v2/kube-apiserver/manifests/v${defaultVersion}`;

const scratch = scratchDirectory();
const files = new Map<string, Buffer>();
const digests = join(scratch, 'digests');

beforeAll(async () => {
  const shelf = await fillShelf(release(defaultVersion), scratch);
  for (const [path, file] of shelf.files) files.set(path, await buffer(file.read(0, file.sizeBytes)));
  // These were built here, so the catalogue's digests do not fit. The images of registry.k8s.io need --allow.
  writeFileSync(digests, shelf.digests.filter((line) => !line.includes('  registry.k8s.io/')).join(''));
});

describe.each(['servers', 'path'] as const)("a cluster behind Debian's docker-registry in the layout %s", (layout) => {
  const directory = join(scratch, layout);
  const [clusterFile, cache] = [join(directory, 'cluster.yaml'), join(directory, 'cache')];
  const apply = ['apply', '-f', clusterFile, '--yes', '--no-verify'];
  let machines: readonly Machine[] = [];
  let mirrors: RealMirrors | undefined;
  let allow: readonly string[] = [];

  beforeAll(async () => {
    mkdirSync(directory);
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    mirrors = await startRealMirrors(layout, gatewayOf(LAB.subnet), join(directory, 'mirrors'));
    for (const [path, bytes] of files) {
      mirrors.put(path, bytes);
      const ofPod = path.replace('/registry.k8s.io/v2/pause/', '/docker.io/v2/kubewright/only-on-the-mirror/');
      if (ofPod !== path) mirrors.put(ofPod.replace(/manifests\/[\d.]+$/, 'manifests/1'), bytes);
    }
    await writeClusterFile(LAB.name, clusterFile, {}, mirrors.spec);
    const env = { KUBEWRIGHT_CACHE: cache, KUBEWRIGHT_UPSTREAM_DIGESTS: digests, KUBEWRIGHT_UPSTREAM_MIRROR: '' };
    for (const [name, value] of Object.entries({ ...env, NO_PROXY: gatewayOf(LAB.subnet) })) vi.stubEnv(name, value);
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    await mirrors?.close();
    await clearLab(LAB);
  });

  it('is not built with --yes alone, nor with a changed file', async () => {
    const refused = await kubewright(apply);
    allow = refused.stderr.match(/--allow digest=[\w.-]+/g)?.flatMap((flag) => flag.split(' ')) ?? [];
    expect([refused.exitCode, allow.length > 0], refused.stderr).toEqual([6, true]);
    const kubelet = [...files.keys()].find((path) => path.endsWith('/kubelet'))!;
    mirrors!.put(kubelet, Buffer.from('changed'));
    const changed = await kubewright([...apply, ...allow]);
    mirrors!.put(kubelet, files.get(kubelet)!);
    expect([changed.exitCode, changed.stderr]).toEqual([6, expect.stringMatching(/kubelet has sha256 \w+ instead of/)]);
    expect(existsSync(join(directory, 'cluster.lock'))).toBe(false);
  });

  it('is built from source upstream, and the workstation asks only the mirrors and the nodes', async () => {
    rmSync(cache, { recursive: true });
    const { ended, peers } = await tracedKubewright([...apply, ...allow], directory);
    expect(ended.exitCode, `${ended.stdout.slice(-3000)}\n${ended.stderr}`).toBe(0);
    expect(ended.stderr).toContain('source upstream: spec.distribution names mirrors');
    expect(ended.stdout + ended.stderr).not.toContain(MIRROR_PASSWORD);
    expect(peers).toEqual([...mirrors!.peers, ...machines.map(({ address }) => `${address} 22`)].sort());
    const verified = await kubewright(['verify', '-f', clusterFile]);
    expect(verified.exitCode, `${verified.stdout}\n${verified.stderr}`).toBe(0);
  });

  it('runs a pod whose image has an upstream name', async () => {
    const controlPlane = machines.find(({ role }) => role === 'control-plane')!;
    await read(controlPlane, `${KUBECTL} run mirrored --image ${POD_IMAGE} --image-pull-policy Always`);
    const ready = `${KUBECTL} get pod mirrored -o 'jsonpath={.status.containerStatuses[0].state}'`;
    await expect.poll(() => read(controlPlane, ready), { timeout: 180_000, interval: 2000 }).toContain('running');
  });

  it('rejects a changed image by its lock, and needs no --allow for the right one', async () => {
    rmSync(cache, { recursive: true });
    for (const [path, bytes] of files)
      if (path.includes('/kube-scheduler/')) mirrors!.put(path.replace('kube-scheduler', 'kube-apiserver'), bytes);
    const changed = await kubewright(apply);
    mirrors!.put(API_SERVER, files.get(API_SERVER)!);
    expect([changed.exitCode, changed.stderr]).toEqual([6, expect.stringContaining('but the lock has')]);
    const again = await kubewright(apply);
    expect([again.exitCode, again.stdout], again.stderr).toEqual([0, expect.stringContaining('nothing to do')]);
  });
});
