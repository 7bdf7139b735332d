import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { workloadContainers } from '../../lab-support/adoption/foreign-cluster.ts';
import { auditedFrom, findingsOf } from '../../lab-support/audit.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { expectHardened } from '../../lab-support/real-kubespray/expect-hardened.ts';
import { guardPods, startGuardedPods, strangerKeptOut } from '../../lab-support/real-kubespray/guarded-pods.ts';
import { inventoryIn, writeInventory } from '../../lab-support/real-kubespray/kubespray-inventory.ts';
import { nodeMirrorUrl, startNodeMirror } from '../../lab-support/real-kubespray/node-mirror.ts';
import { runKubespray } from '../../lab-support/real-kubespray/run-kubespray.ts';
import { StagedCluster } from '../../lab-support/real-kubespray/staged-cluster.ts';
import { allGood } from '../../lab-support/samples.ts';
import { untilServing } from '../../lab-support/saved-cluster.ts';
import { stagedLab } from '../../lab-support/staged-lab.ts';
import { machinesOf, raiseLab, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwlife', subnet: '10.88.187.0/24', controlPlanes: 3, workers: 0 };
const HARDENED_LAB: TestLab = { name: 'kwhard', subnet: '10.88.186.0/24', controlPlanes: 1, workers: 0 };
const UNATTENDED = ['--yes', '--source', 'go'];
const SYSTEM = ['--namespace', 'kube-system'];
const PATIENT = { timeout: 180_000, interval: 2000 };
const EDITS = [
  [
    'calico',
    '"policy_setup_timeout_seconds": 30',
    /(\\?")type\1: \1calico\1,/,
    '$& $1policy_setup_timeout_seconds$1: 30,',
  ],
  ['coredns', 'lameduck 15s', /lameduck \d+s/, 'lameduck 15s'],
] as const;

const checkout = process.env['KUBEWRIGHT_TEST_KUBESPRAY'] ?? '';
const mirror = process.env['KUBEWRIGHT_UPSTREAM_MIRROR'] ?? '';
const canRun = checkout !== '' && mirror !== '';
if (!canRun) console.warn('the test of Kubespray needs KUBEWRIGHT_TEST_KUBESPRAY and KUBEWRIGHT_UPSTREAM_MIRROR');

/** Defines the stages up to `import`. The tests talk to the control plane `stays`. */
function importedCluster(lab: TestLab, stays: string, isHardened: boolean) {
  const { directory, takePause } = stagedLab(lab);
  const open = (): Promise<StagedCluster> => StagedCluster.open(lab.name, directory, stays);

  beforeAll(() => startNodeMirror(lab, mirror));
  beforeAll(async () => {
    const sinceMs = takePause();
    if (sinceMs !== undefined) await untilServing((await open()).machine(stays), sinceMs);
  });

  it('Kubespray builds it', async () => {
    const machines = await machinesOf(lab.name);
    await writeInventory(machines, { checkout, directory, mirror: nodeMirrorUrl(lab), isHardened });
    await runKubespray(machines, checkout, directory);
    const cluster = await open();
    await kubectl(cluster.operator, 'certificate', 'approve', ...(await cluster.fields('.metadata.name', 'csr')));
    expect(await cluster.fields('.metadata.name', 'nodes')).toHaveLength(machines.length);
  });

  it('import writes a file that passes the check, which names the loop of CoreDNS', async () => {
    const cluster = await open();
    const { operator } = cluster;
    rmSync(cluster.file, { force: true });
    await mustKubewright(['import', inventoryIn(directory), '--out', cluster.file, '--name', lab.name]);
    cluster.edit('spec.ssh.knownHostsFile', labPaths(lab.name).knownHostsFile);
    expect(await cluster.run('adopt', '--check')).toContain('dns-loop');
    const corefile = await kubectl(operator, ...SYSTEM, 'get', 'configmap/coredns', '-o=jsonpath={.data.Corefile}');
    const data = { Corefile: corefile.replace('/etc/resolv.conf', gatewayOf(lab.subnet)) };
    await kubectl(operator, ...SYSTEM, 'patch', 'configmap/coredns', '--patch', JSON.stringify({ data }));
  });
  return { directory, open };
}

// Each command that changes the cluster ends with `verify`.
describe.skipIf(!canRun)('a cluster of Kubespray with Calico', () => {
  const CLIENT = 'cp-3';
  const { directory, open } = importedCluster(LAB, CLIENT, false);

  it('the cluster gets workloads and a NetworkPolicy', async () => {
    const cluster = await open();
    const { operator } = cluster;
    await untilServing(cluster.machine(CLIENT), 0);
    await startGuardedPods(operator);
    const policy = await strangerKeptOut(operator, cluster.machine(CLIENT));
    expect((await policy()).detail).toContain('"responses"');
    await guardPods(operator);
    await allGood({ policy }, 60_000);
    await cluster.expectWorking();
  });

  it('adopt restarts no workload, and leaves no object with the address of a control plane', async () => {
    const cluster = await open();
    await cluster.watched(async () => {
      const before = await workloadContainers(cluster.operator);
      await cluster.run('adopt', ...UNATTENDED);
      await cluster.run('adopt', '--finish', '--yes');
      expect(await workloadContainers(cluster.operator)).toEqual(before);
    }, CLIENT);
    await cluster.expectWorking();
    const audit = await auditedFrom(cluster.machine(CLIENT));
    expect([...findingsOf(audit, 'object-of-one-node'), ...audit.report.unknown]).toEqual([]);
  });

  it('the hand-over restarts no pod, leaves nothing to do, and prints the edits for safe reboots', async () => {
    const cluster = await open();
    await cluster.watched(async () => {
      const before = await workloadContainers(cluster.operator);
      const said = await cluster.run('adopt', '--hand-over', ...UNATTENDED);
      for (const [, words] of EDITS) expect(said).toContain(words);
      await cluster.expectEmptyPlan();
      expect(await workloadContainers(cluster.operator)).toEqual(before);
    }, CLIENT);
  });

  it('apply makes these edits, and the plan of a drain has a notice until then', async () => {
    const cluster = await open();
    const drainPlan = (): Promise<string> => cluster.run('node', 'reboot', 'cp-2', '--dry-run');
    const before = await drainPlan();
    for (const [addon, words, from, to] of EDITS) {
      expect(before).toContain(words);
      const path = join(directory, `addons/${addon}/${addon}.yaml`);
      writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
    }
    await cluster.watched(() => cluster.run('apply', ...UNATTENDED), CLIENT);
    for (const machine of await machinesOf(LAB.name))
      expect(await read(machine, 'cat /etc/cni/net.d/10-calico.conflist')).toContain('policy_setup_timeout_seconds');
    expect(await drainPlan()).not.toMatch(/policy_setup_timeout_seconds|lameduck/);
  });

  it('a new control plane joins', async () => {
    await raiseLab({ ...LAB, controlPlanes: 4 });
    const cluster = await open();
    const node = `cp-4=${cluster.machine('cp-4').address}`;
    await cluster.watched(() => cluster.run('node', 'add', node, '--role', 'control-plane', ...UNATTENDED), CLIENT);
    expect(await cluster.fields('.metadata.name', 'nodes')).toContain('cp-4');
    await cluster.expectWorking();
  });

  it('the first control plane leaves', async () => {
    const cluster = await open();
    await cluster.watched(() => cluster.run('node', 'remove', 'cp-1', '--allow', 'remove=cp-1', ...UNATTENDED), CLIENT);
    const network = await read(cluster.machine('cp-1'), 'ip -o link; ip route; iptables-save; ipset list -n');
    expect(network).not.toMatch(/cali|blackhole/);
    await mustKubewright(['lab', 'cut', `${LAB.name}/cp-1`]);
    // Kubernetes deletes the pods of a deleted node after about a minute.
    const left = (): Promise<readonly string[]> => cluster.fields('.spec.nodeName', 'pods', '-A');
    await expect.poll(left, PATIENT).not.toContain('cp-1');
    await cluster.expectWorking();
  });

  it('all nodes reboot', async () => {
    const cluster = await open();
    const boots = (): Promise<readonly string[]> => cluster.fields('.status.nodeInfo.bootID', 'nodes');
    const before = await boots();
    await cluster.watched(() => cluster.run('node', 'reboot', 'cp-2', 'cp-4', '--yes'), CLIENT);
    await cluster.watched(() => cluster.run('node', 'reboot', CLIENT, '--yes'), 'cp-2');
    expect((await boots()).filter((boot) => before.includes(boot))).toEqual([]);
    await cluster.expectWorking();
  });
});

describe.skipIf(!canRun)("one node with Kubespray's hardening settings", () => {
  const { open } = importedCluster(HARDENED_LAB, 'cp-1', true);

  it('stays hardened after its adoption', async () => {
    const cluster = await open();
    await untilServing(cluster.machine('cp-1'), 0);
    // Kubespray adds this volume with `typha_secure`.
    const spec = { template: { spec: { volumes: [{ name: 'pki', hostPath: { path: '/etc/kubernetes/ssl' } }] } } };
    await kubectl(cluster.operator, ...SYSTEM, 'patch', 'daemonset/calico-node', '--patch', JSON.stringify({ spec }));
    await kubectl(cluster.operator, ...SYSTEM, 'rollout', 'status', 'daemonset/calico-node');
    await cluster.run('adopt', '--allow', 'api-pause', ...UNATTENDED);
    await cluster.run('adopt', '--finish', '--yes');
    await expect(expectHardened(cluster.operator, [cluster.machine('cp-1')])).resolves.toBeUndefined();
  });

  it('a worker joins, and is hardened too', async () => {
    const machines = await raiseLab({ ...HARDENED_LAB, workers: 1 });
    const cluster = await open();
    await cluster.run('node', 'add', `w-1=${cluster.machine('w-1').address}`, '--role', 'worker', ...UNATTENDED);
    await expectHardened(cluster.operator, machines);
    expect(await read(cluster.machine('w-1'), 'readlink /etc/kubernetes/ssl')).toBe('pki\n');
  });
});
