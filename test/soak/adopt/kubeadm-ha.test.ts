import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { buildHighlyAvailable } from '../../lab-support/adoption/documented-cluster.ts';
import { hostFlags, settleForeign, workloadContainers } from '../../lab-support/adoption/foreign-cluster.ts';
import { stepsLeft } from '../../lab-support/adoption/foreign-lab.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

/** The last worker is the load balancer, and no node. */
const LAB: TestLab = { name: 'kwdocsha', subnet: '10.88.196.0/24', controlPlanes: 3, workers: 2 };

const directory = scratchDirectory();
const file = join(directory, 'cluster.yaml');
const UNATTENDED = ['-f', file, '--yes', '--source', 'go'];
let machines: readonly Machine[];
let operator: OperatorKubectl;

const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  const nodes = machines.filter(({ name }) => name !== 'w-2');
  await buildHighlyAvailable(nodes, named('w-2'));
  operator = await settleForeign(nodes, directory);
  await kubectl(operator, '-n', 'kube-flannel', 'rollout', 'status', 'daemonset/kube-flannel-ds', '--timeout=180s');
});
afterAll(() => clearLab(LAB));

it('adopts and verifies three control planes behind a load balancer, and restarts no workload', async () => {
  const containers = await workloadContainers(operator);
  const host = existsSync(file) ? [] : hostFlags(named('cp-1'));
  await mustKubewright(['adopt', ...host, ...UNATTENDED]);
  expect(await workloadContainers(operator)).toEqual(expect.arrayContaining([...containers]));
  expect(await stepsLeft({ file })).toEqual([]);
  await mustKubewright(['adopt', '--finish', '-f', file, '--yes']);
});

it('removes the first control plane and verifies the rest, while the load balancer is off', async () => {
  await read(named('w-2'), 'systemctl stop haproxy');
  await mustKubewright(['node', 'remove', 'cp-1', ...UNATTENDED, '--allow', 'remove=cp-1']);
  expect((await etcdMembers(named('cp-2'))).map(({ name }) => name)).toEqual(['cp-2', 'cp-3']);
});

it('has nothing left of that control plane', async () => {
  expect(await kubectl(operator, 'get', 'nodes', '-o=jsonpath={.items[*].metadata.name}')).toBe('cp-2 cp-3 w-1');
  const endpoints = await kubectl(operator, 'get', 'endpointslice/kubernetes', '-o=jsonpath={..addresses[*]}');
  expect(endpoints.split(' ').toSorted()).toEqual([named('cp-2').address, named('cp-3').address]);
  const left = "pgrep -lx 'etcd|kubelet|kube-apiserver'; ls -d /var/lib/etcd/member /etc/kubernetes/pki/ca.key || :";
  expect(await read(named('cp-1'), left)).toBe('');
  expect(await stepsLeft({ file })).toEqual([]);
});

it('still serves the old kubeconfig through the load balancer', async () => {
  await read(named('w-2'), 'systemctl start haproxy');
  const { server: _own, ...throughBalancer } = operator;
  await expect
    .poll(() => kubectl(throughBalancer, 'get', 'secret', 'before', '-o=jsonpath={.data.word}'), {
      timeout: 60_000,
      interval: 2000,
    })
    .toBe(btoa('kept'));
});
