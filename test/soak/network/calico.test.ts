import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readBackupObjects } from '../../../src/operations/backup/run/restore/backup-objects.ts';
import { etcdctl } from '../../../src/shell/kubectl.ts';
import { BundledCluster, calicoSpec } from '../../lab-support/bundled-cluster.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { kubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { applyPolicy, everyWay, untilOpen } from '../../lab-support/pod-reach.ts';
import { PROBE_PORT, startProbePods } from '../../lab-support/probe-pods.ts';
import { clearLab, raiseLab, type Machine, type TestLab } from '../../lab-support/test-lab.ts';
import { canRun } from '../../lab-support/upstream-charts.ts';

const LAB: TestLab = { name: 'kwcalico', subnet: '10.88.141.0/24', controlPlanes: 1, workers: 1 };
const IMAGE = 'docker.io/library/nginx:1.30.1-alpine';
const LABELS = `ctr -n k8s.io images ls name==${IMAGE}`;

/** The whole network of a machine, and its mounts and files with a name of Calico's, except the logs of steps. */
const NETWORK = `ls /sys/class/net; ip route show table all; ip rule; ip -6 rule
ip -6 route show table all | grep -v '^\\(local\\|anycast\\) '
for each in iptables-nft ip6tables-nft iptables-legacy ip6tables-legacy; do \
$each-save | grep -E '^(-A |:[^ ]* - )'; done
nft list tables; grep -i cali /proc/mounts; cat /proc/sys/net/netfilter/nf_conntrack_acct
find /etc /opt /run /usr/libexec /usr/local /var -path /run/kubewright -prune -o \
\\( -iname '*calico*' -o -name '*tigera*' -o -name '*nodeagent*' \\) -print; :`;

describe.skipIf(!canRun("the test of Calico's preset", 'images'))("Calico's preset", () => {
  const cluster = new BundledCluster(LAB);
  let machines: readonly Machine[];
  let bare: ReadonlyMap<string, string>;
  let operator: OperatorKubectl;

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    await installPackage(machines[1]!, 'network-manager', cluster.folder);
    await read(machines[1]!, 'systemctl start NetworkManager');
    bare = await askEach(machines, (machine) => read(machine, NETWORK));
    await cluster.write(calicoSpec({}, [IMAGE]));
    await cluster.bundle();
  });
  afterAll(() => clearLab(LAB));

  it('builds a cluster from bare machines, which passes verify', async () => {
    await cluster.must('apply', '--yes', '--no-verify');
    operator = await cluster.operator();
    expect(JSON.parse(await cluster.must('verify', '-o', 'json'))).toMatchObject({ ok: true, unknown: [] });
    expect(await read(machines[1]!, NETWORK)).toMatch(/vxlan\.calico[^]*blackhole[^]*-A FORWARD .*"cali:/);
    expect(await read(machines[1]!, 'nmcli -t -f DEVICE,STATE device')).toContain('vxlan.calico:unmanaged');
    expect(await read(machines[1]!, LABELS)).toContain('pinned');
  });

  it('enforces NetworkPolicies in both directions', async () => {
    const probes = { machines, pods: await startProbePods(operator) };
    expect([...probes.pods.keys()].sort()).toEqual(['cp-1', 'w-1']);
    const ofWorker = [{ ipBlock: { cidr: `${probes.pods.get('w-1')}/32` } }];
    const cases: readonly (readonly [policy: object, open: readonly string[]])[] = [
      [{ ingress: [{ from: [{ podSelector: {} }], ports: [{ port: PROBE_PORT }] }] }, everyWay(machines)],
      [{ ingress: [{ ports: [{ port: PROBE_PORT + 1 }] }] }, []],
      [{ ingress: [{ from: ofWorker }] }, ['w-1 > cp-1']],
      [{ policyTypes: ['Egress'], egress: [{ to: ofWorker }] }, ['cp-1 > w-1']],
    ];
    for (const [policy, open] of cases) {
      await applyPolicy(operator, 'case', { podSelector: {}, ...policy });
      await untilOpen(open, probes);
    }
  });

  it('is found in a snapshot of etcd, for the machines of a restore', async () => {
    const path = join(cluster.folder, 'snapshot');
    const script = `${etcdctl('snapshot', 'save', '/tmp/snapshot')} >&2 && base64 /tmp/snapshot && rm /tmp/snapshot`;
    writeFileSync(path, await read(machines[0]!, script), 'base64');
    const hostPaths: unknown = expect.arrayContaining(['/etc/cni/net.d', '/var/lib/calico']);
    expect((await readBackupObjects(path, new AbortController().signal)).network).toMatchObject({
      agents: [{ workload: 'calico-system/DaemonSet/calico-node', product: 'calico', hasTypha: true, hostPaths }],
      tunnels: [{ kind: 'vxlan', port: 4789 }],
    });
  });

  it('fails apply, verify and status if the operator rejects its settings', async () => {
    await cluster.write(calicoSpec({ nodeAddressAutodetectionV4: { interface: 'host0', firstFound: true } }));
    const applied = await cluster.run('apply', '--yes', '--no-verify');
    const [verified, status] = await Promise.all([
      cluster.run('verify', '-o', 'json'),
      cluster.run('status', '-o', 'json'),
    ]);
    for (const { stdout, stderr } of [applied, verified, status])
      expect(`${stdout}${stderr}`).toContain('Invalid Installation provided');
    expect([applied.exitCode, verified.exitCode]).not.toContain(0);
    expect(JSON.parse(status.stdout)).toMatchObject({ addons: [{}, { name: 'calico', state: 'unhealthy' }] });
  });

  it('has a new MTU on all nodes when apply ends, and an image that it no longer names is unpinned', async () => {
    await cluster.write(calicoSpec({ mtu: 1300 }));
    await cluster.must('apply', '--yes', '--no-verify');
    const counts = 'jsonpath={.status.updatedNumberScheduled} {.status.numberReady}';
    expect(await kubectl(operator, '-n', 'calico-system', 'get', 'daemonset/calico-node', '-o', counts)).toBe('2 2');
    for (const machine of machines) expect(await read(machine, 'cat /sys/class/net/vxlan.calico/mtu')).toBe('1300\n');
    expect(JSON.parse(await cluster.must('plan', '-o', 'json'))).toMatchObject({ steps: [] });
    expect(await read(machines[1]!, LABELS)).toMatch(/^(?![^]*pinned)[^]*nginx/);
  });

  it('leaves no link, route, rule or file after node remove', async () => {
    await cluster.must('node', 'remove', 'w-1', '--yes', '--allow', 'remove=w-1', '--no-verify');
    expect(await read(machines[1]!, NETWORK)).toBe(bare.get('w-1'));
  });

  it('leaves none after reset', async () => {
    await cluster.must('reset', '--yes', '--allow', `reset=${LAB.name}`);
    expect(await read(machines[0]!, NETWORK)).toBe(bare.get('cp-1'));
  });
});
