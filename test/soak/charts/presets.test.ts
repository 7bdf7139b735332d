import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import type { ReportJson } from '../../../src/contract/report.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, machinesOf, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';
import { canRun, hasInternet, upstreamChart, upstreamManifests } from '../../lab-support/upstream-charts.ts';

const LAB: TestLab = { name: 'kwpresets', subnet: '10.88.172.0/24', controlPlanes: 1, workers: 1 };
const ADDRESS = '10.88.172.240';
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const NO_MIRROR = { env: { KUBEWRIGHT_UPSTREAM_MIRROR: '' } };

/** A web server with a volume, behind the Gateway. */
function application(): string {
  const labels = { app: 'shop' };
  const container = {
    name: 'web',
    image: release(defaultVersion).images.agnhost,
    args: ['serve-hostname', '--port=8080'],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const pod = {
    hostname: 'shop',
    containers: [container],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'shop' } }],
  };
  const specs = [
    ['v1', 'PersistentVolumeClaim', { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } }],
    ['apps/v1', 'Deployment', { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } }],
    ['v1', 'Service', { selector: labels, ports: [{ port: 80, targetPort: 8080 }] }],
    [
      'gateway.networking.k8s.io/v1',
      'HTTPRoute',
      {
        parentRefs: [{ name: 'traefik-gateway', namespace: 'traefik' }],
        rules: [{ backendRefs: [{ name: 'shop', port: 80 }] }],
      },
    ],
  ] as const;
  return specs
    .map(([apiVersion, kind, spec]) => JSON.stringify({ apiVersion, kind, metadata: { name: 'shop' }, spec }))
    .join('\n---\n');
}

/** Lab machines reach no registry, so the workstation puts the charts and the images into a bundle. */
describe.skipIf(!canRun('the test of the presets', 'images'))("presets with upstream's charts", () => {
  afterAll(() => clearLab(LAB));

  async function deploy(
    spec: object,
    labWords: readonly string[] = [],
  ): Promise<{ readonly machines: readonly Machine[]; readonly file: readonly string[] }> {
    const folder = scratchDirectory();
    const file = ['-f', join(folder, 'cluster.yaml')];
    const source = ['--source', `bundle:${join(folder, 'bundle')}`];
    await clearLab(LAB);
    await mustKubewright([
      'lab',
      'up',
      '--name',
      LAB.name,
      '--control-planes',
      '1',
      '--workers',
      '1',
      '--subnet',
      LAB.subnet,
      ...labWords,
    ]);
    writeFileSync(join(folder, 'shop.yaml'), application());
    await writeClusterFile(LAB.name, join(folder, 'cluster.yaml'), {}, spec);
    await mustKubewright([
      'artifacts',
      'bundle',
      '-o',
      join(folder, 'bundle'),
      '--source',
      ...(hasInternet ? ['upstream'] : ['go', '--link']),
      '--no-packages',
      ...file,
    ]);
    console.log(
      `apply: ${(await mustKubewright(['apply', '--yes', ...source, ...file], NO_MIRROR)).seconds.toFixed(1)} s`,
    );
    expect(
      (JSON.parse((await mustKubewright(['plan', '-o', 'json', ...source, ...file], NO_MIRROR)).stdout) as PlanJson)
        .steps,
    ).toEqual([]);
    return { machines: await machinesOf(LAB.name), file };
  }

  it(
    'one file gives an application with a volume that answers from outside, ' +
      'through a Gateway on a LoadBalancer address',
    async () => {
      const charts = {
        metallb: upstreamChart('metallb'),
        traefik: { ...upstreamChart('traefik'), values: { global: { checkNewVersion: false } } },
        'local-path': upstreamChart('local-path-provisioner'),
      };
      const manifests = {
        'gateway-api': upstreamManifests('gateway-api'),
        shop: { path: 'shop.yaml', namespace: 'shop' },
      };
      const { machines, file } = await deploy({
        addons: {
          loadBalancer: { addresses: [`${ADDRESS}/32`] },
          gateway: { address: ADDRESS },
          storage: {},
          charts,
          manifests,
        },
      });
      const kubectl = (words: string): Promise<string> => read(machines[0]!, `${KUBECTL} ${words}`);
      expect(
        (await runProgram('curl', ['-sS', '--noproxy', '*', '--max-time', '10', `http://${ADDRESS}/`])).stdout,
      ).toBe('shop');
      expect(await kubectl("-n shop get pvc shop -o 'jsonpath={.status.phase}'")).toContain('Bound');

      const verify = async (): Promise<ReportJson> =>
        JSON.parse((await kubewright(['verify', '-o', 'json', ...file], NO_MIRROR)).stdout) as ReportJson;
      const evidenceOf = ({ findings }: ReportJson, code: string): readonly string[] =>
        findings.flatMap((finding) => (finding.code === code ? finding.evidence : []));
      const report = await verify();
      expect(report).toMatchObject({ ok: true, unknown: [] });
      expect(evidenceOf(report, 'image-not-bundled')).toEqual([]);

      // All pods stay ready, so only using the presets can show these faults.
      await kubectl('annotate storageclass local-path storageclass.kubernetes.io/is-default-class-');
      const ownNamespaceOnly = [
        { op: 'replace', path: '/spec/listeners/0/allowedRoutes/namespaces/from', value: 'Same' },
      ];
      await kubectl(`-n traefik patch gateway traefik-gateway --type=json -p '${JSON.stringify(ownNamespaceOnly)}'`);
      const broken = evidenceOf(await verify(), 'preset-broken');
      expect(broken.map((line) => line.split(':')[0])).toEqual(['gateway', 'storage']);
    },
  );

  // Their agents change settings of the kernel, so they get virtual machines with their own.
  it.skipIf(!canRun('the test of Cilium and Calico', 'internet')).each([
    ['cilium', 'iptables'],
    ['cilium', 'none'],
    ['calico', 'iptables'],
    ['calico', 'none'],
  ])('%s with the kube-proxy mode %s passes verify, and reset leaves nothing of it', async (plugin, mode) => {
    const { machines, file } = await deploy({ network: { plugin }, kubeProxy: { mode } }, ['--vm']);
    await mustKubewright(['reset', '--yes', '--allow', `reset=${LAB.name}`, ...file]);
    const left =
      '{ ip -o link; iptables-save; nft list tables; cat /proc/mounts; ' +
      'find /sys/fs/bpf /etc/sysctl.d; } | grep -iE "cilium|cali" || :';
    for (const machine of machines) expect(await read(machine, left)).toBe('');
  });
});
