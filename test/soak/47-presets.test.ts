import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import type { PlanJson } from '../../src/contract/plan.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { mustKubewright } from '../lab-support/kubewright.ts';
import { read } from '../lab-support/on-machine.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import type { Machine, TestLab } from '../lab-support/test-lab.ts';
import { clearLab, machinesOf, writeClusterFile } from '../lab-support/test-lab.ts';
import { canRun } from '../lab-support/upstream-charts.ts';

const LAB: TestLab = { name: 'kwpresets', subnet: '10.88.172.0/24', controlPlanes: 1, workers: 1 };
const ADDRESS = '10.88.172.240';
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

/** A web server with a volume, behind the Gateway. */
function application(): string {
  const labels = { app: 'shop' };
  const container = { name: 'web', image: release(defaultVersion).images.agnhost, args: ['serve-hostname', '--port=8080'], volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const pod = { hostname: 'shop', containers: [container], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'shop' } }] };
  const specs = [
    ['v1', 'PersistentVolumeClaim', { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } }],
    ['apps/v1', 'Deployment', { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } }],
    ['v1', 'Service', { selector: labels, ports: [{ port: 80, targetPort: 8080 }] }],
    ['gateway.networking.k8s.io/v1', 'HTTPRoute', { parentRefs: [{ name: 'traefik-gateway', namespace: 'traefik' }], rules: [{ backendRefs: [{ name: 'shop', port: 80 }] }] }],
  ] as const;
  return specs.map(([apiVersion, kind, spec]) => JSON.stringify({ apiVersion, kind, metadata: { name: 'shop' }, spec })).join('\n---\n');
}

/** Lab machines reach no registry, so the workstation puts the charts and the images into a bundle. */
describe.skipIf(!canRun('the test of the presets', 'internet'))('presets with their published charts and images', () => {
  afterAll(() => clearLab(LAB));

  async function deploy(spec: object, labWords: readonly string[] = []): Promise<{ readonly machines: readonly Machine[]; readonly file: readonly string[] }> {
    const folder = scratchDirectory();
    const file = ['-f', join(folder, 'cluster.yaml')];
    const source = ['--source', `bundle:${join(folder, 'bundle')}`];
    await clearLab(LAB);
    await mustKubewright(['lab', 'up', '--name', LAB.name, '--control-planes', '1', '--workers', '1', '--subnet', LAB.subnet, ...labWords]);
    writeFileSync(join(folder, 'shop.yaml'), application());
    await writeClusterFile(LAB.name, join(folder, 'cluster.yaml'), {}, spec);
    await mustKubewright(['artifacts', 'bundle', '-o', join(folder, 'bundle'), '--source', 'upstream', '--no-packages', ...file]);
    await mustKubewright(['apply', '--yes', ...source, ...file]);
    expect((JSON.parse((await mustKubewright(['plan', '-o', 'json', ...source, ...file])).stdout) as PlanJson).steps).toEqual([]);
    return { machines: await machinesOf(LAB.name), file };
  }

  it('one file gives an application with a volume that answers from outside, through a Gateway on a LoadBalancer address', async () => {
    const addons = { loadBalancer: { addresses: [`${ADDRESS}/32`] }, gateway: { address: ADDRESS }, storage: {}, manifests: { shop: { path: 'shop.yaml', namespace: 'shop' } } };
    const { machines } = await deploy({ addons });
    expect((await runProgram('curl', ['-sS', '--noproxy', '*', '--max-time', '10', `http://${ADDRESS}/`])).stdout).toBe('shop');
    expect(await read(machines[0]!, `${KUBECTL} -n shop get pvc shop -o 'jsonpath={.status.phase}'`)).toContain('Bound');
  });

  // Their agents change settings of the kernel, so they get virtual machines with their own.
  it.each([
    ['cilium', 'iptables'],
    ['cilium', 'none'],
    ['calico', 'iptables'],
    ['calico', 'none'],
  ])('%s with the kube-proxy mode %s passes verify, and reset leaves nothing of it', async (plugin, mode) => {
    const { machines, file } = await deploy({ network: { plugin }, kubeProxy: { mode } }, ['--vm']);
    await mustKubewright(['reset', '--yes', '--allow', `reset=${LAB.name}`, ...file]);
    const left = '{ ip -o link; iptables-save; cat /proc/mounts; find /sys/fs/bpf /etc/sysctl.d; } | grep -iE "cilium|cali" || :';
    for (const machine of machines) expect(await read(machine, left)).toBe('');
  });
});
