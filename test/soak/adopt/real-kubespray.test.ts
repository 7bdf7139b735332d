import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { beforeAll, describe, expect, it } from 'vitest';
import { release } from '../../../src/catalogue/catalogue.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { workloadContainers } from '../../lab-support/adoption/foreign-cluster.ts';
import { expectNoAddressHits, expectPlantedObstacles } from '../../lab-support/audit-proofs.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { guardPods, startGuardedPods, strangerKeptOut } from '../../lab-support/real-kubespray/guarded-pods.ts';
import { FIRST_VERSIONS, inventoryIn, writeInventory } from '../../lab-support/real-kubespray/kubespray-inventory.ts';
import { StagedCluster } from '../../lab-support/real-kubespray/staged-cluster.ts';
import { nodeMirrorUrl, startNodeMirror } from '../../lab-support/real-kubespray/node-mirror.ts';
import { runKubespray } from '../../lab-support/real-kubespray/run-kubespray.ts';
import { stagedLab } from '../../lab-support/staged-lab.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { allGood } from '../../lab-support/samples.ts';
import { untilServing } from '../../lab-support/saved-cluster.ts';
import { machinesOf, raiseLab, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwlife', subnet: '10.88.187.0/24', controlPlanes: 3, workers: 1 };
const NEXT_CALICO = '3.32.1';
const NEXT = release('1.37.2');
const UNATTENDED = ['--yes', '--source', 'go'];
const SYSTEM = ['--namespace', 'kube-system'];
const PATIENT = { timeout: 180_000, interval: 2000 };
/** A control plane from the build to the backup. */
const STAYS = 'cp-3';

const checkout = process.env['KUBEWRIGHT_TEST_KUBESPRAY'] ?? '';
const mirror = process.env['KUBEWRIGHT_UPSTREAM_MIRROR'] ?? '';
const canRun = checkout !== '' && mirror !== '';
if (!canRun) console.warn('the test of Kubespray needs KUBEWRIGHT_TEST_KUBESPRAY and KUBEWRIGHT_UPSTREAM_MIRROR');

describe.skipIf(!canRun)('the life of a cluster of Kubespray, with Calico and its hardening settings', () => {
  const { directory, takePause } = stagedLab(LAB);
  const open = (through = STAYS): Promise<StagedCluster> => StagedCluster.open(LAB.name, directory, through);
  const identity = join(directory, 'backup.key');
  const backups = join(directory, 'backups');

  beforeAll(() => startNodeMirror(LAB, mirror));
  beforeAll(async () => {
    const sinceMs = takePause();
    if (sinceMs !== undefined) await untilServing((await open()).machine(STAYS), sinceMs);
  });

  it('Kubespray builds it', async () => {
    const machines = await machinesOf(LAB.name);
    await writeInventory(machines, { checkout, directory, mirror: nodeMirrorUrl(LAB) });
    await runKubespray(machines, checkout, directory);
    const cluster = await open();
    await kubectl(cluster.operator, 'certificate', 'approve', ...(await cluster.fields('.metadata.name', 'csr')));
    expect(await cluster.fields('.metadata.name', 'nodes')).toHaveLength(machines.length);
  });

  it('import writes a file that passes the check, which names the loop of CoreDNS', async () => {
    const cluster = await open();
    const { operator } = cluster;
    rmSync(cluster.file, { force: true });
    await mustKubewright(['import', inventoryIn(directory), '--out', cluster.file, '--name', LAB.name]);
    cluster.edit('spec.ssh.knownHostsFile', labPaths(LAB.name).knownHostsFile);
    expect(await cluster.run('adopt', '--check')).toContain('dns-loop');
    const corefile = await kubectl(operator, ...SYSTEM, 'get', 'configmap/coredns', '-o=jsonpath={.data.Corefile}');
    const data = { Corefile: corefile.replace('/etc/resolv.conf', gatewayOf(LAB.subnet)) };
    await kubectl(operator, ...SYSTEM, 'patch', 'configmap/coredns', '--patch', JSON.stringify({ data }));
  });

  it('the cluster gets workloads and a NetworkPolicy', async () => {
    const cluster = await open();
    const { operator } = cluster;
    await untilServing(cluster.machine(STAYS), 0);
    await startGuardedPods(operator);
    const policy = await strangerKeptOut(operator, cluster.machine('w-1'));
    expect((await policy()).detail).toContain('"responses"');
    await guardPods(operator);
    await allGood({ policy }, 60_000);
    await cluster.expectWorking();
    await kubectl(operator, 'create', 'secret', 'generic', 'before', '--from-literal=word=kept');
  });

  it('audit --upgrade names three planted obstacles', async () => {
    const { pause } = release(FIRST_VERSIONS.kube).images;
    const { report } = await expectPlantedObstacles((await open()).machine(STAYS), NEXT.kubernetes, pause);
    console.log(report.findings.map(({ severity, code }) => `${severity} ${code}`).join(', '));
    expect(report.findings.map(({ code }) => code)).toContain('adoption');
  });

  it('adopt restarts no workload', async () => {
    const cluster = await open();
    await cluster.watched(async () => {
      const before = await workloadContainers(cluster.operator);
      await cluster.run('adopt', ...UNATTENDED);
      await cluster.run('adopt', '--finish', '--yes');
      expect(await workloadContainers(cluster.operator)).toEqual(before);
    });
    await cluster.expectWorking();
  });

  it('no object has the address of a control plane', async () => {
    await expect(expectNoAddressHits((await open()).machine(STAYS))).resolves.toBeUndefined();
  });

  it('the hand-over restarts no pod, and leaves nothing to do', async () => {
    const cluster = await open();
    await cluster.watched(async () => {
      const before = await workloadContainers(cluster.operator);
      await cluster.run('adopt', '--hand-over', ...UNATTENDED);
      await cluster.expectEmptyPlan();
      expect(await workloadContainers(cluster.operator)).toEqual(before);
    });
  });

  it('a new control plane joins', async () => {
    await raiseLab({ ...LAB, controlPlanes: 4 });
    const cluster = await open();
    const node = `cp-4=${cluster.machine('cp-4').address}`;
    await cluster.watched(() => cluster.run('node', 'add', node, '--role', 'control-plane', ...UNATTENDED));
    expect(await cluster.fields('.metadata.name', 'nodes')).toContain('cp-4');
    await cluster.expectWorking();
  });

  it('the first control plane leaves', async () => {
    const cluster = await open();
    await cluster.watched(() => cluster.run('node', 'remove', 'cp-1', '--allow', 'remove=cp-1', ...UNATTENDED));
    const network = await read(cluster.machine('cp-1'), 'ip -o link; ip route; iptables-save; ipset list -n');
    expect(network).not.toMatch(/cali|blackhole/);
    await mustKubewright(['lab', 'cut', `${LAB.name}/cp-1`]);
    // Kubernetes deletes the pods of a deleted node after about a minute.
    const left = (): Promise<readonly string[]> => cluster.fields('.spec.nodeName', 'pods', '-A');
    await expect.poll(left, PATIENT).not.toContain('cp-1');
    await cluster.expectWorking();
  });

  it('Calico and CoreDNS get the settings that the manual advises before a reboot', async () => {
    const cluster = await open();
    for (const [addon, from, to] of [
      ['calico', /(\\?")type\1: \1calico\1,/, '$& $1policy_setup_timeout_seconds$1: 30,'],
      ['coredns', /lameduck \d+s/, 'lameduck 15s'],
    ] as const) {
      const path = join(directory, `addons/${addon}/${addon}.yaml`);
      const text = readFileSync(path, 'utf8');
      expect(text).toMatch(from);
      writeFileSync(path, text.replace(from, to));
    }
    await cluster.run('apply', ...UNATTENDED);
    for (const verb of ['restart', 'status'])
      await kubectl(cluster.operator, ...SYSTEM, 'rollout', verb, 'daemonset/calico-node');
  });

  it('all nodes reboot', async () => {
    const cluster = await open();
    const boots = (): Promise<readonly string[]> => cluster.fields('.status.nodeInfo.bootID', 'nodes');
    const before = await boots();
    await cluster.watched(() => cluster.run('node', 'reboot', 'cp-2', 'cp-3', 'cp-4', '--yes'));
    await cluster.watched(() => cluster.run('node', 'reboot', 'w-1', '--yes'), STAYS);
    expect((await boots()).filter((boot) => before.includes(boot))).toEqual([]);
    await cluster.expectWorking();
  });

  it('Calico gets its next minor version', async () => {
    const cluster = await open();
    cluster.edit('spec.addons.manifests.calico.version', NEXT_CALICO);
    await cluster.watched(() => cluster.run('apply', ...UNATTENDED));
    const images = await cluster.fields('.spec.containers[0].image', 'pods', '-A', '-l', 'k8s-app=calico-node');
    expect(new Set(images)).toEqual(new Set([`quay.io/calico/node:v${NEXT_CALICO}`]));
    expect(await cluster.fields('.spec.calicoVersion', 'clusterinformations')).toEqual([`v${NEXT_CALICO}`]);
    await cluster.expectWorking();
    await cluster.expectEmptyPlan();
  });

  it('Kubernetes gets its next minor version', async () => {
    const cluster = await open();
    cluster.edit('spec.kubernetes.version', NEXT.kubernetes);
    await cluster.watched(() => cluster.run('apply', ...UNATTENDED));
    const kubelets = await cluster.fields('.status.nodeInfo.kubeletVersion', 'nodes');
    expect(new Set(kubelets)).toEqual(new Set([`v${NEXT.kubernetes}`]));
    const images = async (): Promise<ReadonlySet<string>> =>
      new Set(await cluster.fields('.spec.containers[0].image', 'pods', '-A', '-l', 'k8s-app=kube-dns'));
    await expect.poll(images, PATIENT).toEqual(new Set([NEXT.images.coredns]));
    await cluster.expectWorking();
    await cluster.expectEmptyPlan();
  });

  it('the cluster is backed up', async () => {
    const key = await generateX25519Identity();
    writeFileSync(identity, key, { mode: 0o600 });
    await (await open()).run('backup', '--out', backups, '--recipient', await identityToRecipient(key));
    expect(readdirSync(backups)).toHaveLength(1);
  });

  it('the backup is restored on bare machines', async () => {
    const machines = await raiseLab({ ...LAB, controlPlanes: 5, workers: 2 });
    const lost = await open();
    const bare = [lost.machine('cp-5'), lost.machine('w-2')];
    const old = machines.filter(({ name }) => !bare.some((machine) => machine.name === name));
    for (const { name } of old) await mustKubewright(['lab', 'cut', `${LAB.name}/${name}`]);
    const nodes = bare.map(({ name, address, role }) => ({ name, address, role }));
    lost.edit('spec.nodes', nodes);
    const backup = join(backups, readdirSync(backups)[0]!);
    await lost.run('restore', backup, '--identity', identity, '--allow', `restore=${LAB.name}`, ...UNATTENDED);

    const cluster = await open('cp-5');
    await cluster.expectWorking();
    const policy = await strangerKeptOut(cluster.operator, cluster.machine('w-2'));
    expect(await policy()).toMatchObject({ isGood: true });
    expect(await cluster.fields('.data.word', 'secrets')).toEqual([btoa('kept')]);
  });
});
