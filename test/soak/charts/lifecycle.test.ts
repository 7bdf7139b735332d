import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensureArtifacts } from '../../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import type { StatusJson } from '../../../src/contract/status.ts';
import { startChartServer } from '../../lab-support/chart-server.ts';
import { killApplyAt } from '../../lab-support/kill-tool.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { chartFiles, configMap, SHOP_TEMPLATES } from '../../lab-support/own-charts.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';
import { canRun, FLANNEL_CHART, upstreamChart } from '../../lab-support/upstream-charts.ts';

const LAB: TestLab = { name: 'kwcharts', subnet: '10.88.171.0/24', controlPlanes: 1, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const PASSWORD = 'Correct-Horse-7';
const PATCH_RELEASE = '1.36.8';
const { images } = release(defaultVersion);

/** The parts of the pause image in the cache, for a registry that nodes cannot reach. */
async function pauseParts(): Promise<readonly (readonly [string, Uint8Array])[]> {
  const archive = (
    await ensureArtifacts(release(defaultVersion), ['images-node'], { signal: new AbortController().signal })
  ).get('images-node')!;
  const blob = (digest: string): Buffer =>
    execFileSync('tar', ['-xOf', archive.path, `blobs/${digest.replace(':', '/')}`], { maxBuffer: 2 ** 26 });
  type Part = { readonly mediaType: string; readonly digest: string };
  const { config, layers } = JSON.parse(
    blob(archive.images!.find(({ name }) => name === images.pause)!.digest).toString('utf8'),
  ) as { config: Part; layers: Part[] };
  return [config, ...layers].map(({ mediaType, digest }) => [mediaType, blob(digest)]);
}

function idle(name: string, image: string): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [{ name, image }] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

/** flannel's own chart is the network plugin. The first run takes everything from a bundle. */
describe.skipIf(!canRun('the test of charts on a lab', 'charts'))('charts and manifests on a lab', () => {
  const folder = scratchDirectory();
  const [clusterFile, bundle] = [join(folder, 'cluster.yaml'), join(folder, 'bundle')];
  const file = ['-f', clusterFile];
  let controlPlane: Machine;

  function write(files: Readonly<Record<string, string | readonly object[]>>): void {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(
        join(folder, path),
        typeof content === 'string' ? content : content.map((object) => JSON.stringify(object)).join('\n---\n'),
      );
    }
  }

  function writeFile(values: object | undefined, spec: object = {}): Promise<void> {
    const [repository, tag] = images['flannel-cni-plugin'].split(':');
    const flannel = {
      ...upstreamChart('flannel', FLANNEL_CHART),
      namespace: 'kube-flannel',
      networkPlugin: true,
      values: { flannel: { flannel_cni: { image: { repository, tag } } } },
    };
    const shop = {
      chart: './shop',
      namespace: 'shop',
      needs: ['base'],
      values: { image: images.agnhost, ...values },
      secretValues: { password: { fromFile: 'password' } },
    };
    const addons = {
      metricsServer: { enabled: false },
      charts: { flannel, ...(values && { shop }) },
      manifests: { base: { path: './base', namespace: 'shop' } },
    };
    const registries = {
      'registry.example.com': { credentials: { username: 'ops', password: { fromFile: 'password' } } },
    };
    return writeClusterFile(
      LAB.name,
      clusterFile,
      {},
      { network: { plugin: 'addon' }, controlPlane: { schedulable: true }, addons, registries, ...spec },
    );
  }

  async function run(...words: readonly string[]): Promise<string> {
    const { stdout, stderr, seconds } = await mustKubewright([...words, ...file]);
    console.log(`${words.join(' ')}: ${seconds.toFixed(1)} s`);
    expect(`${stdout}${stderr}`).not.toContain(PASSWORD);
    return stdout;
  }

  const plan = async (): Promise<PlanJson> => JSON.parse(await run('plan', '-o', 'json')) as PlanJson;
  const inShop = async (words: string): Promise<string> =>
    (await read(controlPlane, `${KUBECTL} -n shop get ${words}`)).trim();

  beforeAll(async () => {
    await clearLab(LAB);
    const [machines, server] = await Promise.all([raiseLab(LAB), startChartServer(`ops:${PASSWORD}`)]);
    controlPlane = machines[0]!;
    const digest = server.publish('/registry.example.com/v2/idle', '1', await pauseParts());
    const base = [
      configMap('settings', { mode: 'a' }),
      idle('by-tag', 'registry.example.com/idle:1'),
      idle('by-digest', `registry.example.com/idle:2@${digest}`),
    ];
    write({ ...chartFiles('shop', SHOP_TEMPLATES), password: PASSWORD, 'base/all.yaml': base });
    await writeFile({ maps: ['a'] });
    await mustKubewright(['artifacts', 'bundle', '-o', bundle, '--source', 'go', '--link', '--no-packages', ...file], {
      env: { KUBEWRIGHT_UPSTREAM_MIRROR: `http://${server.host}` },
    });
    server.close();
  });

  afterAll(() => clearLab(LAB));

  it('one apply from a bundle gives a cluster that passes verify, and the second plan is empty', async () => {
    await run('apply', '--yes', '--source', `bundle:${bundle}`);
    expect((await plan()).steps).toEqual([]);
    const { addons } = JSON.parse(await run('status', '-o', 'json')) as StatusJson;
    expect(addons?.map(({ name, version, state }) => `${name} ${version} ${state}`)).toEqual([
      'base  healthy',
      'flannel v0.28.4 healthy',
      'shop 1.0.0 healthy',
    ]);
    expect(readFileSync(join(folder, 'cluster.lock'), 'utf8')).toContain('registry.example.com/idle:1');
  });

  it('an upgrade that is killed, with its script on the node, ends with the objects of the file', async () => {
    await writeFile({ maps: ['b'], delay: 600, holds: true });
    await killApplyAt(clusterFile, {
      look: async () => (await ask(controlPlane, `${KUBECTL} -n shop get configmap b`)).exitCode === 0,
    });
    await read(controlPlane, "systemctl kill --signal=KILL 'kubewright-*addon-shop*'");
    expect(await inShop("secrets -l owner=helm -o 'jsonpath={..labels.status}'")).toBe('deployed pending-upgrade');
    await read(controlPlane, `${KUBECTL} -n shop patch configmap settings -p '{"data":{"mode":"b"}}'`);
    await writeFile({ maps: ['c'] });
    console.log(await run('apply', '--yes', '--no-verify'));
    expect(await inShop("configmaps -o 'jsonpath={.items[*].metadata.name} {..data.mode}'")).toBe(
      'c kube-root-ca.crt settings shop-hook a',
    );
  });

  it('a chart leaves only with --allow, and old images are unpinned', async () => {
    await writeFile(undefined);
    write({ 'base/all.yaml': [configMap('settings', { mode: 'a' })] });
    expect(await kubewright(['apply', '--yes', ...file])).toMatchObject({
      exitCode: 5,
      stderr: expect.stringContaining('--allow remove-addon=shop') as unknown,
    });
    await run('apply', '--yes', '--no-verify', '--allow', 'remove-addon=shop');
    expect(await inShop('deployments,secrets -o name')).toBe('');
    expect(await read(controlPlane, "ctr -n k8s.io images ls 'name==registry.example.com/idle:1'")).toMatch(
      /^(?![^]*pinned)[^]*idle:1/,
    );
  });

  it('a node leaves and joins', async () => {
    await run('node', 'remove', 'w-1', '--yes', '--no-verify', '--allow', 'remove=w-1');
    await writeFile(undefined);
    await run('apply', '--yes');
    expect(
      await read(controlPlane, `${KUBECTL} -n kube-flannel get daemonsets -o 'jsonpath={..status.numberReady}'`),
    ).toBe('2');
  });

  it('Kubernetes gets a patch release, and the chart stays as it is', async () => {
    await writeFile(undefined, { kubernetes: { version: PATCH_RELEASE } });
    await run('apply', '--yes');
    expect((await plan()).steps).toEqual([]);
    expect(await read(controlPlane, `${KUBECTL} -n kube-flannel get secrets -l owner=helm -o name`)).toMatch(
      /^\S+\.v1\s*$/,
    );
  });
});
