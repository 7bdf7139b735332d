import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, parseDocument, stringify } from 'yaml';
import { knownRelease } from '../../../src/app/releases/settle-release.ts';
import { releaseFrom } from '../../../src/artifacts/maker.ts';
import type { Published } from '../../../src/artifacts/testing/publisher.ts';
import type { ImageRole } from '../../../src/catalogue/release.ts';
import type { ReportJson } from '../../../src/contract/report.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { machinePaths } from '../../../src/lab/lab-paths.ts';
import { seedCloudInit } from '../../lab-support/cloud-init.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { kubewright, mustKubewright, ROOT, type Ended } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { cachedKubectl, kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { MIRRORED_PACKAGE, startMirror, type PackageMirror } from '../../lab-support/package-mirror.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, readClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';
import { fillShelf } from '../../lab-support/upstream-mirror.ts';

/** cp-2 replaces cp-1, and w-1 joins by itself. */
const LAB: TestLab = { name: 'kwothers', subnet: '10.88.181.0/24', controlPlanes: 2, workers: 1 };
const [FROM, TO] = ['1.36.3', '1.36.8'];
const SOON = { timeout: 600_000, interval: 5000 };

const directory = scratchDirectory();
const clusterFile = join(directory, 'cluster.yaml');
const files = new Map<string, Published>();
let machines: readonly Machine[] = [];
let server: Server | undefined;
let packages: PackageMirror | undefined;
let site = '';
let operator: OperatorKubectl;

const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;
const run = (...words: readonly string[]): Promise<Ended> => mustKubewright([...words, '-f', clusterFile]);
const change = (...words: readonly string[]): Promise<Ended> => run(...words, '--yes', '--source', 'go');

/** `/HOST/v2/REPOSITORY` and the tag of an image. */
const placeOf = (image: string): readonly string[] => `/${image.replace('/', '/v2/')}`.split(':');

/** The shelf has upstream's names, and the cluster those of source `go`. */
async function shelve(version: string): Promise<void> {
  const release = (await knownRelease(version))!;
  mkdirSync(join(directory, version));
  const shelf = await fillShelf(release, join(directory, version));
  const upstream = releaseFrom('upstream', release).images;
  for (const [path, file] of shelf.files) {
    files.set(path, file);
    for (const [role, image] of Object.entries(release.images)) {
      const [[from, fromTag], [to, toTag]] = [placeOf(upstream[role as ImageRole]), placeOf(image)];
      if (path === `${from}/manifests/${fromTag}`) files.set(`${to}/manifests/${toTag}`, file);
      else if (path.startsWith(`${from}/`)) files.set(path.replace(from!, to!), file);
    }
  }
}

/** Serves downloads, and mirrors every registry. containerd names the registry in the query. */
async function serve(): Promise<string> {
  server = createServer(({ url = '' }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://mirror');
    const file = files.get(searchParams.has('ns') ? `/${searchParams.get('ns')}${pathname}` : pathname);
    if (file === undefined) return void response.writeHead(404).end();
    const { manifest, sizeBytes } = file;
    const ofManifest = manifest && { 'content-type': manifest.type, 'docker-content-digest': manifest.digest };
    response.writeHead(200, { 'content-length': sizeBytes, ...ofManifest });
    return void file.read(0, sizeBytes).pipe(response);
  });
  await once(server.listen(0, gatewayOf(LAB.subnet)), 'listening');
  return `http://${gatewayOf(LAB.subnet)}:${(server.address() as AddressInfo).port}`;
}

/** The example with its values, and with what a lab machine needs: a mirror, and the host's kernel. */
function userData(values: string): object {
  const example = parse(readFileSync(join(ROOT, 'examples/cloud-init/worker.yaml'), 'utf8')) as {
    readonly write_files: readonly object[];
  };
  const [ofValues, ...others] = example.write_files;
  const more = `KUBERNETES_SITE=${site}/dl.k8s.io GITHUB_SITE=${site}/github.com
JOIN_FLAGS='--patches /etc/lab-patches --ignore-preflight-errors SystemVerification'\n`;
  const ofLab = Object.entries({
    '/etc/lab-patches/kubeletconfiguration+merge.yaml': 'failCgroupV1: false\nfailSwapOn: false\n',
    '/etc/containerd/conf.d/lab.toml':
      "version = 3\n[plugins.'io.containerd.cri.v1.runtime']\nrestrict_oom_score_adj = true\n",
    '/etc/containerd/certs.d/_default/hosts.toml': `[host."${site}"]\ncapabilities = ["pull", "resolve"]\n`,
  }).map(([path, content]) => ({ path, content }));
  return { ...example, write_files: [{ ...ofValues, content: `${values}${more}` }, ...others, ...ofLab] };
}

async function findings(): Promise<readonly string[]> {
  const report = JSON.parse((await kubewright(['verify', '-f', clusterFile, '-o', 'json'])).stdout) as ReportJson;
  return [
    ...report.findings.flatMap(({ severity, code, node }) => (severity === 'notice' ? [] : `${code} ${node}`)),
    ...report.unknown.map(({ what, why }) => `${what}: ${why}`),
  ];
}

/** Its pods pass `verify`, and the API server trusts its kubelet. */
async function expectWorking(): Promise<void> {
  await vi.waitFor(async () => {
    expect(await kubectl(operator, 'get', 'node', 'w-1', '--no-headers')).toMatch(/^w-1 +Ready /);
    const ofProxy = ['-l', 'k8s-app=kube-proxy', '--field-selector', 'spec.nodeName=w-1', '-o', 'name'];
    const pod = (await kubectl(operator, '-n', 'kube-system', 'get', 'pods', ...ofProxy)).trim();
    expect(await kubectl(operator, '-n', 'kube-system', 'logs', pod)).not.toBe('');
    expect(await findings()).toEqual([]);
  }, SOON);
}

beforeAll(async () => {
  for (const version of [FROM, TO]) await shelve(version);
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  site = await serve();
  for (const name of ['cp-1', 'cp-2']) await installPackage(named(name), 'keepalived', join(directory, name));
  const file = await readClusterFile(LAB.name);
  const spec = {
    ...file.spec,
    kubernetes: { version: FROM },
    endpoint: { virtualAddress: LAB.subnet.replace('0/24', '200') },
    otherWorkers: { namePrefix: 'w-', network: LAB.subnet },
    registries: { 'registry.k8s.io': { mirrors: [site] } },
    nodes: file.spec.nodes.filter((node) => node['name'] === 'cp-1'),
  };
  writeFileSync(clusterFile, stringify({ ...file, spec }));
  await change('apply');
  operator = { program: await cachedKubectl(), kubeconfig: join(directory, 'kubeconfig') };
  await run('kubeconfig', '--out', operator.kubeconfig);
});

afterAll(async () => {
  packages?.close();
  server?.close().closeAllConnections();
  await clearLab(LAB);
});

describe('a worker that cloud-init joins with the example', () => {
  it('works, although nobody logs in to it after its first boot', async () => {
    await seedCloudInit(named('w-1'), directory, userData((await run('node', 'token')).stdout));
    for (const verb of ['stop', 'start']) await mustKubewright(['lab', verb, `${LAB.name}/w-1`]);
    await expectWorking();
    await run('plan', '--exit-code');
    expect((await run('status')).stdout).toContain('joined by others');
  });

  it('keeps working during a patch upgrade', async () => {
    const document = parseDocument(readFileSync(clusterFile, 'utf8'));
    document.setIn(['spec', 'kubernetes', 'version'], TO);
    writeFileSync(clusterFile, String(document));
    await change('apply');
    await expectWorking();
    expect(await kubectl(operator, 'get', '--raw', '/version')).toContain(`"v${TO}"`);
  });

  it('during os update', async () => {
    packages = await startMirror(directory, gatewayOf(LAB.subnet));
    packages.offer('1');
    await read(named('cp-1'), `${packages.use}; apt-get update && apt-get install -y ${MIRRORED_PACKAGE}`);
    packages.offer('2');
    await run('os', 'update', '--all', '--yes');
    await expectWorking();
    expect(await read(named('cp-1'), `dpkg-query -W -f '\${Version}' ${MIRRORED_PACKAGE}`)).toBe('2');
  });

  it('and during the replacement of every control plane', async () => {
    await change('node', 'add', `cp-2=${named('cp-2').address}`, '--role', 'control-plane');
    await change('node', 'remove', 'cp-1');
    await expectWorking();
    expect(existsSync(join(machinePaths(LAB.name, 'w-1').upper, 'var/lib/kubewright'))).toBe(false);
  });

  it('stops nothing after it has vanished, and verify names it first', async () => {
    await mustKubewright(['lab', 'stop', `${LAB.name}/w-1`]);
    await vi.waitFor(async () => expect(await kubectl(operator, 'get', 'node', 'w-1')).toContain('NotReady'), SOON);
    await change('apply');
    expect((await findings())[0]).toBe('node-not-ready w-1');
    await change('node', 'remove', '--dead', 'w-1');
    expect(await kubectl(operator, 'get', 'nodes', '-o', 'name')).toBe('node/cp-2\n');
  });
});
