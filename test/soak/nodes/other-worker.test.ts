import { randomBytes } from 'node:crypto';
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

/** Three control planes replace the first three, and w-1 joins by itself. */
const LAB: TestLab = { name: 'kwothers', subnet: '10.88.181.0/24', controlPlanes: 6, workers: 1 };
const [FROM, TO] = ['1.36.3', '1.36.8'];
const SUCCESSORS = { 'cp-1': 'cp-4', 'cp-2': 'cp-5', 'cp-3': 'cp-6' };
const FIRST = Object.keys(SUCCESSORS);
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
const nodes = (): Promise<string> => kubectl(operator, 'get', 'nodes', '-o', 'name');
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
  const sites = `KUBERNETES_SITE=${site}/dl.k8s.io GITHUB_SITE=${site}/github.com`;
  const line = `${values.trim()} ${sites} JOIN_FLAGS='--ignore-preflight-errors SystemVerification'`;
  const text = readFileSync(join(ROOT, 'examples/cloud-init/worker.yaml'), 'utf8');
  const example = parse(text.replace('NODE_TOKEN_OUTPUT', line)) as { readonly write_files: readonly object[] };
  const ofLab = Object.entries({
    '/etc/kubernetes/patches/kubeletconfiguration1+merge.yaml': 'failCgroupV1: false\n',
    '/etc/containerd/conf.d/lab.toml':
      "version = 3\n[plugins.'io.containerd.cri.v1.runtime']\nrestrict_oom_score_adj = true\n",
    '/etc/containerd/certs.d/_default/hosts.toml': `[host."${site}"]\ncapabilities = ["pull", "resolve"]\n`,
  }).map(([path, content]) => ({ path, content }));
  return { ...example, write_files: [...example.write_files, ...ofLab] };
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

async function create(object: object, ...words: readonly string[]): Promise<void> {
  writeFileSync(join(directory, 'object.json'), JSON.stringify(object));
  await kubectl(operator, 'create', '-f', join(directory, 'object.json'), ...words);
}

/** Asks as the kubelet of `node`, and waits for the decision of the approvers. */
async function isApproved(node: string, name: string, address: string): Promise<boolean> {
  const script = String.raw`cd "$(mktemp -d)"; printf '[req]\ndistinguished_name=dn\nstring_mask=nombstr\n[dn]\n' > cnf
openssl req -new -config cnf -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key 2> /dev/null \
  -subj /O=system:nodes/CN=system:node:${node} -addext subjectAltName=DNS:${name},IP:${address} | base64 -w0`;
  const metadata = { name: `csr-${randomBytes(4).toString('hex')}` };
  const request = await read(named('cp-1'), script);
  const spec = { signerName: 'kubernetes.io/kubelet-serving', usages: ['digital signature', 'server auth'], request };
  const asNode = ['--as', `system:node:${node}`, '--as-group', 'system:nodes', '--validate=false'];
  await create({ apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest', metadata, spec }, ...asNode);
  const status = (): Promise<string> => kubectl(operator, 'get', 'csr', metadata.name, '-o', 'jsonpath={.status}');
  await vi.waitFor(async () => {
    const said = await read(named('cp-1'), 'journalctl -u kubewright-kubelet-approver --no-pager');
    expect(`${said}${await status()}`).toMatch(new RegExp(`${metadata.name} of ${node} stays pending|"Approved"`));
  }, SOON);
  const decided = await status();
  await kubectl(operator, 'delete', 'csr', metadata.name);
  return decided !== '{}';
}

beforeAll(async () => {
  for (const version of [FROM, TO]) await shelve(version);
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  site = await serve();
  for (const name of Object.entries(SUCCESSORS).flat())
    await installPackage(named(name), 'keepalived', join(directory, name));
  const file = await readClusterFile(LAB.name);
  const spec = {
    ...file.spec,
    kubernetes: { version: FROM },
    endpoint: { virtualAddress: LAB.subnet.replace('0/24', '200') },
    otherWorkers: { namePrefix: 'w-', network: LAB.subnet },
    registries: { 'registry.k8s.io': { mirrors: [site] } },
    nodes: file.spec.nodes.filter((node) => FIRST.includes(String(node['name']))),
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

  it('gets no serving certificate with the name or the address of another node', async () => {
    const [own, ofControlPlane] = [named('w-1').address, named('cp-1').address];
    const ofOther = LAB.subnet.replace('0/24', '199');
    // w-8 is honest. The Nodes of the two others claim addresses that are taken.
    const claims = { 'w-8': ofOther, 'w-7': ofControlPlane, 'w-6': own };
    const register = async (name: keyof typeof claims): Promise<void> => {
      const status = { addresses: [{ type: 'InternalIP', address: claims[name] }] };
      await create({ apiVersion: 'v1', kind: 'Node', metadata: { name }, status });
    };
    try {
      await register('w-8');
      expect(await isApproved('w-1', 'w-1', own)).toBe(true);
      expect(await isApproved('w-1', 'cp-1', own)).toBe(false);
      expect(await isApproved('w-1', 'w-1', ofControlPlane)).toBe(false);
      expect(await isApproved('w-1', 'w-8', own)).toBe(false);
      expect(await isApproved('w-1', 'w-1', ofOther)).toBe(false);
      for (const name of ['w-7', 'w-6'] as const) {
        await register(name);
        expect(await isApproved(name, name, claims[name])).toBe(false);
      }
    } finally {
      await kubectl(operator, 'delete', 'node', '--ignore-not-found', ...Object.keys(claims));
    }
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
    for (const name of FIRST)
      await read(named(name), `${packages.use}; apt-get update && apt-get install -y ${MIRRORED_PACKAGE}`);
    packages.offer('2');
    await run('os', 'update', '--all', '--yes');
    await expectWorking();
    expect(await read(named('cp-1'), `dpkg-query -W -f '\${Version}' ${MIRRORED_PACKAGE}`)).toBe('2');
  });

  it('and during the replacement of every control plane', async () => {
    for (const [old, name] of Object.entries(SUCCESSORS))
      await change('node', 'replace', old, '--with', `${name}=${named(name).address}`);
    await expectWorking();
    expect(await nodes()).toBe('node/cp-4\nnode/cp-5\nnode/cp-6\nnode/w-1\n');
    expect(existsSync(join(machinePaths(LAB.name, 'w-1').upper, 'var/lib/kubewright'))).toBe(false);
  });

  it('stops nothing after it has vanished, and verify names it first', async () => {
    await mustKubewright(['lab', 'stop', `${LAB.name}/w-1`]);
    await vi.waitFor(async () => expect(await kubectl(operator, 'get', 'node', 'w-1')).toContain('NotReady'), SOON);
    await change('apply');
    await run('plan', '--exit-code');
    expect((await findings())[0]).toBe('node-not-ready w-1');
    await change('node', 'remove', '--dead', 'w-1');
    expect(await nodes()).not.toContain('w-1');
  });
});
