import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readClusterFile } from '../../../src/app/files/cluster-file.ts';
import { constant } from '../../../src/model/scope.ts';
import { kubeProxyConfiguration } from '../../../src/planners/documents/kubeadm-shared.ts';
import { sharedText } from '../../../src/planners/documents/shared-text.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import {
  clearLab,
  machinesOf,
  raiseLab,
  writeClusterFile,
  type Machine,
  type TestLab,
} from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwipvs', subnet: '10.88.194.0/24', controlPlanes: 1, workers: 0 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
/** An emulated machine is about ten times slower than its host. */
const SLOW = { deadlineMs: 20 * 60_000, isSecret: true };

const directory = scratchDirectory();
const clusterFile = join(directory, 'cluster.yaml');
let controlPlane: Machine;
let vm: Machine;

const put = (path: string, bytes: Buffer | string): Promise<string> =>
  read(vm, `base64 -d > ${path} <<'END'\n${Buffer.from(bytes).toString('base64')}\nEND`, SLOW);

/** The configuration that kubewright gives to kubeadm. */
async function ipvsConfiguration(): Promise<string> {
  const file = join(directory, 'ipvs.yaml');
  await writeClusterFile(
    LAB.name,
    file,
    {},
    { kubeProxy: { mode: 'ipvs', config: { ipvs: { scheduler: 'lc', strictARP: true } } } },
  );
  return sharedText(
    kubeProxyConfiguration((await readClusterFile(file)).cluster.wide, { leaveAlone: constant(false), why: '' }),
  );
}

// Lab containers share a kernel without IPVS.
// So one kube-proxy runs as a process on a virtual machine.
beforeAll(async () => {
  await clearLab(LAB);
  await raiseLab(LAB);
  await writeClusterFile(LAB.name, clusterFile);
  await mustKubewright(['apply', '--yes', '--no-verify', '--source', 'go', '-f', clusterFile]);
  await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', join(directory, 'kubeconfig')]);
  await mustKubewright(['lab', 'up', '--name', LAB.name, '--control-planes', '1', '--workers', '1', '--vm']);
  [controlPlane, vm] = (await machinesOf(LAB.name)) as [Machine, Machine];
  for (const name of ['ipset', 'ipvsadm'])
    await installPackage(vm, name, join(directory, name), { deadlineMs: SLOW.deadlineMs });
  const node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: vm.name },
    status: { addresses: [{ type: 'InternalIP', address: vm.address }] },
  };
  await read(controlPlane, `echo '${JSON.stringify(node)}' | ${KUBECTL} create -f -`);
  const { stdout } = await mustKubewright(['artifacts', 'list', '-o', 'json', 'kube-proxy']);
  await read(vm, 'mkdir -p /var/lib/kube-proxy');
  await put(
    '/usr/local/bin/kube-proxy',
    readFileSync((JSON.parse(stdout) as { artifacts: [{ path: string }] }).artifacts[0].path),
  );
  await put('/var/lib/kube-proxy/kubeconfig.conf', readFileSync(join(directory, 'kubeconfig')));
  await put('/var/lib/kube-proxy/config.conf', await ipvsConfiguration());
  await read(
    vm,
    'chmod 755 /usr/local/bin/kube-proxy; systemd-run --unit kube-proxy kube-proxy ' +
      `--config /var/lib/kube-proxy/config.conf --hostname-override ${vm.name}`,
  );
});

afterAll(() => clearLab(LAB));

it('leads a service through IPVS, with the settings of the cluster file', async () => {
  const server = new RegExp(`TCP +10\\.96\\.0\\.1:443 lc\\n +-> ${controlPlane.address}:6443`);
  await pollUntil(async () => server.test((await ask(vm, 'ipvsadm -Ln')).stdout) || undefined, {
    what: 'the virtual server of the API',
    deadlineMs: SLOW.deadlineMs,
    everyMs: 5000,
  });
  expect(await read(vm, 'curl -s 127.0.0.1:10249/proxyMode; cat /proc/sys/net/ipv4/conf/all/arp_ignore')).toBe(
    'ipvs1\n',
  );
  expect(await read(vm, 'curl -sk --max-time 60 https://10.96.0.1/livez')).toBe('ok');
});

it('loses these rules with the cleanup that a change of the mode uses', async () => {
  await read(vm, 'systemctl stop kube-proxy; kube-proxy --cleanup || :', SLOW);
  expect(await read(vm, 'ipvsadm -Ln; ip -brief link')).not.toMatch(/10\.96\.0\.1|kube-ipvs0/);
});
