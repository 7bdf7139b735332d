import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { keepFigures } from '../../lab-support/figures.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { nodeMirrorUrl, startNodeMirror } from '../../lab-support/real-kubespray/node-mirror.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { withOutsideClient } from '../../lab-support/outside-client.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwvip', subnet: '10.88.149.0/24', controlPlanes: 3, workers: 0 };
const ADDRESS = '10.88.149.200';
const LONGEST_PAUSE_MS = 10_000;
const mirror = process.env['KUBEWRIGHT_UPSTREAM_MIRROR'] ?? '';
if (mirror === '') console.warn('the test of kube-vip needs its image in KUBEWRIGHT_UPSTREAM_MIRROR');

/** The variables that Kubespray gives kube-vip for ARP. */
const kubeVip = {
  image: 'ghcr.io/kube-vip/kube-vip:v1.0.3',
  env: {
    address: ADDRESS,
    port: 6443,
    vip_arp: 'True',
    vip_interface: 'host0',
    vip_subnet: 32,
    cp_enable: true,
    cp_namespace: 'kube-system',
    vip_leaderelection: true,
    vip_leasename: 'plndr-cp-lock',
    vip_leaseduration: 5,
    vip_renewdeadline: 3,
    vip_retryperiod: 1,
  },
};
/** Further settings that adopted clusters have. */
const SPEC = {
  registries: { 'ghcr.io': { mirrors: [nodeMirrorUrl(LAB)] } },
  controlPlane: { certSANs: [ADDRESS], clusterInfo: 'private', etcd: { dataDir: '/data/etcd' } },
  machines: { reservedCgroups: 'create' },
  kubelet: { config: { kubeReservedCgroup: '/kube.slice' } },
  addons: { metricsServer: { enabled: false } },
};

const directory = scratchDirectory();
const [file, kubeconfig] = [join(directory, 'cluster.yaml'), join(directory, 'kubeconfig')];
let machines: readonly Machine[] = [];

const run = (...words: readonly string[]) => mustKubewright([...words, '-f', file]);
const onEach = async (shell: string): Promise<readonly string[]> =>
  [...(await askEach(machines, (machine) => read(machine, shell))).values()].map((answer) => answer.trim());
const countHolders = async (): Promise<number> =>
  (await onEach(`ip -4 -o address show to ${ADDRESS}/32`)).filter((line) => line !== '').length;

async function apply(endpoint: object): Promise<void> {
  await writeClusterFile(LAB.name, file, {}, { ...SPEC, endpoint });
  await run('apply', '--yes', '--source', 'go', '--no-verify');
}

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  await askEach(machines, (machine) => installPackage(machine, 'keepalived', join(directory, machine.name)));
  // Lab machines have a disk there, where the link to the folder of etcd belongs.
  await onEach('umount /var/lib/etcd');
  return startNodeMirror(LAB, mirror);
});
afterAll(() => clearLab(LAB));

it.skipIf(mirror === '')(
  'control planes join without anonymous access, and get their folder, their slice and kube-vip',
  async () => {
    await apply({ kubeVip });
    await pollUntil(async () => (await countHolders()) === 1 || undefined, {
      what: 'one holder',
      deadlineMs: 60_000,
      everyMs: 500,
    });
    const info = 'https://127.0.0.1:6443/api/v1/namespaces/kube-public/configmaps/cluster-info';
    const seen = await onEach(
      `ls /data/etcd; systemctl show -p Slice --value containerd; curl -sk -o /dev/null -w '%{http_code}' ${info}`,
    );
    expect(seen).toEqual(machines.map(() => 'member\nkube.slice\n403'));
  },
);

it.skipIf(mirror === '')('one edit hands the address of kube-vip to keepalived', async () => {
  await run('kubeconfig', '--out', kubeconfig);
  writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replace(/server: .*/, `server: https://${ADDRESS}:6443`));
  const client = await withOutsideClient(kubeconfig, () => apply({ kubeVip, virtualAddress: ADDRESS }));
  keepFigures('kube-vip', { image: kubeVip.image, client });
  expect(client.longestOutageMs).toBeLessThan(LONGEST_PAUSE_MS);
  expect(await countHolders()).toBe(1);
  expect(await onEach('crictl ps -q --name kube-vip')).toEqual(['', '', '']);
  await run('plan', '--source', 'go', '--exit-code');
});

it.skipIf(mirror === '')('reset removes the data of etcd, and gives the usual folder back', async () => {
  await run('reset', '--yes', '--allow', `reset=${LAB.name}`);
  expect(await onEach('ls -A /data/etcd; stat -c %F /var/lib/etcd')).toEqual(machines.map(() => 'directory'));
});
