import { realpathSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { firewallCommands, type FirewallChange } from '../../../src/actions/kinds/firewall-rules.ts';
import { readClusterFile } from '../../../src/app/files/cluster-file.ts';
import { MACHINE_STATE, parseMachineState } from '../../../src/facts/machine/machine-state.ts';
import { ALL_FEATURES } from '../../../src/model/features.ts';
import { rulesFor } from '../../../src/model/firewall-rules.ts';
import { openingsOf } from '../../../src/parts/lists-of.ts';
import { partsOf } from '../../../src/parts/parts-of.ts';
import { CACHE_ADDRESS, NODE_CACHE } from '../../lab-support/adoption/dns-cache.ts';
import { stepsLeft } from '../../lab-support/adoption/foreign-lab.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { copyTo, testedRelease } from '../../lab-support/kubeadm/install-machine.ts';
import { ENVIRONMENT_FILE, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { cachedKubectl, kubectl, tryKubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { PROBE_RESOURCES } from '../../lab-support/probe-pods.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import {
  VM_SLOWNESS,
  clearLab,
  machinesOf,
  raiseLab,
  writeClusterFile,
  type Machine,
  type TestLab,
} from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwfwipvs', subnet: '10.88.131.0/24', controlPlanes: 1, workers: 0 };
const env = { KUBEWRIGHT_TIMEOUT_FACTOR: String(VM_SLOWNESS) };
const PATIENTLY = { timeout: 600_000, interval: 10_000 };
const APPLY = ['apply', '--yes', '--no-verify', '--source', 'go'];
const SETTINGS = {
  machines: { firewall: 'open', swap: 'disable' },
  network: { policy: 'disabled' },
  addons: {
    metricsServer: { enabled: false },
    manifests: { cache: { path: 'cache.yaml', namespace: 'kube-system' } },
  },
};
const API_SERVICE = '10.96.0.1:443';
const API_NAME = 'kubernetes.default.svc.cluster.local.:443';
const ON_WORKER = { 'kubernetes.io/hostname': 'w-1' };
/** Below the root of the worker. */
const CACHE_FOLDER = 'opt/dns-test';
const NETWORK = 'ip -o address && iptables-save && iptables-legacy-save';

const directory = scratchDirectory();
const file = join(directory, 'cluster.yaml');
let vm: Machine;
let operator: OperatorKubectl;

const run = (...words: readonly string[]): Promise<unknown> => mustKubewright([...words, '-f', file]);

/** A DNS cache with Kubespray's flags, and a pod that uses it. Every node has the image of agnhost, with iptables. */
function cacheObjects(program: string): readonly object[] {
  const image = testedRelease().images.agnhost;
  const [metadata, labels] = [{ name: 'nodelocaldns' }, { app: 'nodelocaldns' }];
  const container = {
    name: 'node-cache',
    image,
    command: [`/${CACHE_FOLDER}/${program}`],
    args: ['-localip', CACHE_ADDRESS, '-conf', '/etc/coredns/Corefile', '-upstreamsvc', 'kube-dns'],
    resources: PROBE_RESOURCES,
    securityContext: { capabilities: { add: ['NET_ADMIN'] } },
    readinessProbe: { tcpSocket: { host: CACHE_ADDRESS, port: 53 }, timeoutSeconds: 10 },
    volumeMounts: [
      { name: 'config', mountPath: '/etc/coredns' },
      { name: 'program', mountPath: `/${CACHE_FOLDER}` },
    ],
  };
  const volumes = [
    { name: 'config', configMap: metadata },
    { name: 'program', hostPath: { path: `/${CACHE_FOLDER}` } },
  ];
  const cache = { hostNetwork: true, dnsPolicy: 'Default', nodeSelector: ON_WORKER, containers: [container], volumes };
  const client = {
    nodeSelector: ON_WORKER,
    dnsPolicy: 'None',
    dnsConfig: { nameservers: [CACHE_ADDRESS] },
    containers: [{ name: 'client', image, args: ['pause'], resources: PROBE_RESOURCES }],
  };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: cache } };
  const data = { Corefile: `.:53 {\n bind ${CACHE_ADDRESS}\n forward . 10.96.0.10\n}\n` };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data },
    { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec: client },
  ];
}

/** `connected`, or the error. So a failure of kubectl does not count as a closed firewall. */
async function connect(target: string): Promise<string> {
  const words = ['exec', 'client', '--', '/agnhost', 'connect', target, '--timeout=20s'];
  const { exitCode, stderr } = await tryKubectl(operator, '-n', 'kube-system', ...words);
  return exitCode === 0 ? 'connected' : stderr;
}

async function untilConnected(target: string): Promise<void> {
  await expect.poll(() => connect(target), PATIENTLY).toBe('connected');
}

async function ownRules(): Promise<readonly string[]> {
  const { stdout, stderr } = await ask(vm, MACHINE_STATE);
  const { firewalld } = parseMachineState(stdout).firewalls;
  if (firewalld === undefined) throw new Error(`firewalld is not active on ${vm.name}\n${stderr}`);
  return firewalld.own;
}

/** Runs kubewright's commands without a plan. They change only the running firewall. */
const changeRules = (change: Omit<FirewallChange, 'firewall'>): Promise<string> =>
  read(vm, ['set -e', ...firewallCommands({ firewall: 'firewalld', ...change })].join('\n'));

/** The control plane is a container without IPVS. So the cluster keeps iptables, and only the worker changes. */
async function startOwnProxy(): Promise<void> {
  const patch = { spec: { template: { spec: { nodeSelector: { 'kubernetes.io/hostname': 'cp-1' } } } } };
  await kubectl(operator, '-n', 'kube-system', 'patch', 'daemonset/kube-proxy', '-p', JSON.stringify(patch));
  await expect.poll(() => read(vm, 'ss -Hltn sport = :10256'), PATIENTLY).toBe('');
  const { stdout } = await mustKubewright(['artifacts', 'ensure', '--source', 'go', '-o', 'json', 'kube-proxy']);
  const [{ path }] = (JSON.parse(stdout) as { artifacts: [{ path: string }] }).artifacts;
  await copyTo(vm, 'root', [path, operator.kubeconfig]);
  const program = `/root/${basename(path)}`;
  const flags = '--proxy-mode=ipvs --kubeconfig=/root/kubeconfig --cluster-cidr=10.244.0.0/16 --hostname-override=w-1';
  await read(vm, `${program} --cleanup; systemd-run -u own-proxy ${program} ${flags}`);
  // firewalld does not filter the connections that the node itself opens.
  const served = `ipvsadm -Ln -t ${API_SERVICE} > /dev/null && curl -sk --max-time 60 https://${API_SERVICE}/livez`;
  await expect.poll(() => read(vm, served), PATIENTLY).toBe('ok');
}

if (NODE_CACHE === '')
  console.warn('the test of firewalld with IPVS needs the binary node-cache in KUBEWRIGHT_TEST_NODE_CACHE');

describe.skipIf(NODE_CACHE === '')('firewalld on a worker', () => {
  beforeAll(async () => {
    const program = realpathSync(NODE_CACHE);
    const documents = cacheObjects(basename(program)).map((object) => JSON.stringify(object));
    writeFileSync(join(directory, 'cache.yaml'), documents.join('\n---\n'));
    writeFileSync(join(directory, ENVIRONMENT_FILE), JSON.stringify(env));
    await clearLab(LAB);
    await raiseLab(LAB);
    await mustKubewright(['lab', 'up', '--name', LAB.name, '--control-planes', '1', '--workers', '1', '--vm'], { env });
    vm = { ...(await machinesOf(LAB.name))[1]!, isVirtual: true };
    await installPackage(vm, ['ipset', 'ipvsadm', 'firewalld'], directory, { deadlineMs: 4 * 60_000 });
    await read(vm, 'systemctl enable --now firewalld');
    await copyTo(vm, CACHE_FOLDER, [program]);
    await writeClusterFile(LAB.name, file, {}, SETTINGS);
  });
  afterAll(() => clearLab(LAB));

  it('joins, and gets rules', async () => {
    await run(...APPLY);
    const kubeconfig = join(directory, 'kubeconfig');
    await run('kubeconfig', '--out', kubeconfig);
    operator = { program: await cachedKubectl(), kubeconfig };
    expect(await ownRules()).not.toEqual([]);
  });

  it('admits queries to the DNS cache from the first run on, and only with its rules', async () => {
    await untilConnected(API_SERVICE);
    await untilConnected(API_NAME);
    const remove = (await ownRules()).filter((rule) => rule.startsWith('53/'));
    expect(remove).toEqual(['53/tcp from 10.244.0.0/16', '53/udp from 10.244.0.0/16']);
    await changeRules({ add: [], remove });
    expect(await connect(API_NAME)).toMatch(/^DNS: /m);
    await run(...APPLY);
    await untilConnected(API_NAME);
    expect(await stepsLeft({ file })).toEqual([]);
  });

  it('admits services through IPVS only with the rules of that mode', async () => {
    await startOwnProxy();
    expect(await connect(API_SERVICE)).toMatch(/^(OTHER|REFUSED|TIMEOUT)\b/m);
    const { wide } = (await readClusterFile(file)).cluster;
    const openings = openingsOf(partsOf({ wide: { ...wide, kubeProxyMode: 'ipvs' }, defaults: ALL_FEATURES }));
    const wanted = rulesFor('worker', { ...wide, ports: [], openings }, wide.machines!.firewall!, []);
    const present = await ownRules();
    await changeRules({ add: wanted.filter((rule) => !present.includes(rule)), remove: [] });
    expect(await ownRules()).toEqual(expect.arrayContaining([...wanted]));
    await untilConnected(API_NAME);
  });

  it('keeps nothing of both after reset', async () => {
    await read(vm, 'systemctl stop own-proxy');
    const before = await read(vm, NETWORK);
    const traces = ['nodelocaldns', 'kube-ipvs0', CACHE_ADDRESS];
    for (const trace of traces) expect(before).toContain(trace);
    await run('reset', '--yes', '--allow', `reset=${LAB.name}`);
    expect(await ownRules()).toEqual([]);
    const after = await read(vm, NETWORK);
    for (const trace of traces) expect(after).not.toContain(trace);
  });
});
