import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { deployWithClient, reportOfClient } from '../../lab-support/cluster-client.ts';
import { nodesInStep } from '../../lab-support/explained-failures.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import type { OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { complaintsOf, eventsOf } from '../../lab-support/run-events.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwnft', subnet: '10.88.192.0/24', controlPlanes: 1, workers: 2 };
/** The client is the pod of a DaemonSet, so it stays on its drained node while the rules there change. */
const ON_ITS_OWN_NODE = /^w-1\/kube-proxy-(pod|rules)$/;
const RULES =
  'curl -s 127.0.0.1:10249/proxyMode; echo; iptables-save | grep -q KUBE-SVC- && echo iptables; ' +
  "nft list tables | grep -q ' kube-proxy$' && echo nftables; :";

const directory = scratchDirectory();
const clusterFile = join(directory, 'cluster.yaml');
let machines: readonly Machine[] = [];
let operator: OperatorKubectl;

beforeAll(async () => {
  ({ machines, operator } = await deployWithClient(LAB, directory));
});

afterAll(() => clearLab(LAB));

it.each(['nftables', 'iptables', 'nftables'])('changes to %s under a client, and leaves no old rules', async (mode) => {
  await writeClusterFile(LAB.name, clusterFile, {}, { kubeProxy: { mode } });
  const planned = await mustKubewright(['plan', '-f', clusterFile]);
  expect(planned.stdout + planned.stderr).toContain('NodePorts will');
  const before = await reportOfClient(operator);
  const applied = await kubewright(['apply', '-f', clusterFile, '--yes', '-o', 'json']);
  expect(complaintsOf('apply', applied)).toEqual([]);
  const after = await reportOfClient(operator);
  const failures = after.failures.slice(before.failures.length);
  console.log(
    `${Math.round(applied.seconds)} s, ` +
      `${after.counts.http - before.counts.http} requests of each kind, ${failures.length} failed`,
  );
  expect(after.counts.http - before.counts.http).toBeGreaterThan(applied.seconds);
  expect(
    failures.filter((failure) => nodesInStep(failure, eventsOf(applied.stdout), ON_ITS_OWN_NODE).length === 0),
  ).toEqual([]);
  for (const machine of machines) expect(await read(machine, RULES), machine.name).toBe(`${mode}\n${mode}\n`);
  expect(complaintsOf('plan', await kubewright(['plan', '-f', clusterFile, '--exit-code']))).toEqual([]);
});

it('leaves no table of kube-proxy after reset', async () => {
  await mustKubewright(['reset', '-f', clusterFile, '--yes', '--allow', `reset=${LAB.name}`]);
  for (const machine of machines)
    expect(await read(machine, 'nft list tables'), machine.name).not.toContain('kube-proxy');
});
