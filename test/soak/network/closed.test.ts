import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { cachedKubectl, kubectl, kubectlJson, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, askEach, read } from '../../lab-support/on-machine.ts';
import { applyPolicy } from '../../lab-support/pod-reach.ts';
import { PROBE_NAMESPACE, PROBE_PORT, startProbePods } from '../../lab-support/probe-pods.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { secondAddressOf } from '../../lab-support/second-address.ts';
import { clearLab, machinesOf, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwclosed', subnet: '10.88.143.0/24', controlPlanes: 1, workers: 1 };
const SOON = { timeout: 360_000, interval: 1000 };
const IN_NAMESPACE = ['--namespace', PROBE_NAMESPACE];
const HOLDS = '{ iptables -t mangle -S; ip6tables -t mangle -S; } | grep -e "-A FLANNEL-HELD.* -j DROP" || :';

const directory = scratchDirectory();
const clusterFile = join(directory, 'cluster.yaml');
let operator: OperatorKubectl;
let [controlPlane, worker] = [] as unknown as [Machine, Machine];
/** The addresses of the server's pod on each node, IPv4 first. */
let [far, near]: (readonly string[])[] = [[], []];

const run = (...words: readonly string[]) => mustKubewright([...words, '-f', clusterFile]);
const withPort = (address: string): string => `${address.includes(':') ? `[${address}]` : address}:${PROBE_PORT}`;
/** One try, as the first thing that the container does. */
const connect = (target: string, seconds: number): readonly string[] => [
  '/agnhost',
  'connect',
  target,
  `--timeout=${seconds}s`,
];

/** Pods on the other node and on the same one, in both families, a service by its name, and the pod's own node. */
const targets = (): readonly string[] => [...[...far!, ...near!].map(withPort), 'echo:80', `${worker.address}:10250`];
const twenty = (seconds: number) =>
  Array.from({ length: 20 }, (_, index) => connect(targets()[index % targets().length]!, seconds));

const manifests = new Map<string, object>();
async function createPods(names: readonly string[]): Promise<void> {
  const items = names.map((name) => manifests.get(name));
  writeFileSync(join(directory, `${names[0]}.json`), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl(operator, ...IN_NAMESPACE, 'create', '--filename', join(directory, `${names[0]}.json`));
}

let batches = 0;
/** Starts a pod with this label for each command, on the worker. Returns the selector of these pods. */
async function startPods(role: string, commands: readonly (readonly string[])[]): Promise<string> {
  const labels = { role, batch: `b${++batches}` };
  const items = commands.map((command, index) => ({
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: `${role}-${labels.batch}-${index}`, labels } },
    spec: {
      ...{ nodeName: worker.name, restartPolicy: 'Never', terminationGracePeriodSeconds: 0 },
      containers: [{ name: 'client', image: release(defaultVersion).images.agnhost, command }],
    },
  }));
  for (const item of items) manifests.set(item.metadata.name, item);
  await createPods(items.map(({ metadata }) => metadata.name));
  return `--selector=batch=${labels.batch}`;
}

/**
 * Waits for the end of the pods, and returns their phases. With cgroup v1, runc on a busy host sometimes cannot freeze
 * a new container. Its program has not run then, so a new pod takes its place.
 */
async function endsOf(selector: string, tries = 5): Promise<readonly string[]> {
  const get = (path: string) => kubectl(operator, ...IN_NAMESPACE, 'get', 'pods', selector, '-o', `jsonpath=${path}`);
  await expect.poll(() => get('{..status.phase}'), SOON).not.toMatch(/Pending|Running/);
  const reasons = await get('{range .items[*]}{.metadata.name} {..state.terminated.message}{"\\n"}{end}');
  const unstarted = reasons.match(/^\S+(?= .*unable to freeze)/gm);
  if (unstarted === null || tries === 1) return (await get('{..status.phase}')).split(' ');
  await kubectl(operator, ...IN_NAMESPACE, 'delete', 'pods', ...unstarted);
  await createPods(unstarted);
  return endsOf(selector, tries - 1);
}

/** Counts the pods that have connected. */
async function connected(selector: string): Promise<number> {
  const ended = await endsOf(selector);
  const logs = await kubectl(operator, ...IN_NAMESPACE, 'logs', selector);
  const failed = ended.filter((phase) => phase === 'Failed').length;
  // A pod that could not start proves nothing.
  expect(logs.match(/^(TIMEOUT|REFUSED|DNS|OTHER)/gm) ?? [], logs).toHaveLength(failed);
  console.log(`${selector}: ${ended.length - failed} of ${ended.length} connected. ${logs}`);
  return ended.length - failed;
}

async function withStoppedController<T>(work: () => Promise<T>): Promise<T> {
  const pid = (await read(worker, 'pgrep -xo kube-router')).trim();
  await read(worker, `kill -STOP ${pid}`);
  try {
    return await work();
  } finally {
    await read(worker, `kill -CONT ${pid}`);
  }
}

beforeAll(async () => {
  await clearLab(LAB);
  const counts = ['--control-planes', '1', '--workers', '1'];
  await mustKubewright(['lab', 'up', '--name', LAB.name, '--subnet', LAB.subnet, '--ipv6', ...counts]);
  [controlPlane, worker] = (await machinesOf(LAB.name)) as [Machine, Machine];
  await writeClusterFile(LAB.name, clusterFile);
  await run('apply', '--yes', '--source', 'go');
  operator = { program: await cachedKubectl(), kubeconfig: join(directory, 'kubeconfig') };
  await run('kubeconfig', '--out', operator.kubeconfig);
  await startProbePods(operator);
  const { items } = await kubectlJson<{ items: { status: { podIPs: { ip: string }[] } }[] }>(
    operator,
    ...[...IN_NAMESPACE, 'get', 'pods', '--sort-by=.spec.nodeName'],
  );
  [far, near] = items.map(({ status }) => status.podIPs.map(({ ip }) => ip));
  if (targets().length !== 6) throw new Error(`the probe pods have too few addresses: ${targets().join(' ')}`);
  const forRole = (role: string) => ({ podSelector: { matchLabels: { role } }, policyTypes: ['Egress'] });
  await applyPolicy(operator, 'denied', forRole('denied'));
  await applyPolicy(operator, 'allowed', { ...forRole('allowed'), egress: [{ ports: [{ port: PROBE_PORT }] }] });
});
afterAll(() => clearLab(LAB));

it('none of 20 new pods under a policy that denies all egress connects', async () =>
  expect(await connected(await startPods('denied', twenty(5)))).toBe(0));

it('all of 20 new pods without a policy connect at their first try', async () =>
  expect(await connected(await startPods('free', twenty(5)))).toBe(20));

it('a new pod reaches what its policy allows at its first try', async () => {
  const commands = [...far!, ...near!].map((address) => connect(withPort(address), 40));
  expect(await connected(await startPods('allowed', commands))).toBe(4);
});

it('while the controller hangs, only pods under a policy wait', async () => {
  const commands = targets().map((target) => connect(target, 5));
  const counts = await withStoppedController(async () =>
    Promise.all([await startPods('denied', commands), await startPods('free', commands)].map(connected)),
  );
  expect(counts).toEqual([0, 6]);
  await expect.poll(() => read(worker, HOLDS), SOON).toBe('');
});

it('without the CNI plugin that holds it, such a pod would connect', async () => {
  const plugin = '/opt/cni/bin/kubewright-hold';
  await read(worker, `sed -i.kept 's|! -e /run/flannel/api-access|-e /|' ${plugin}`);
  const count = await withStoppedController(async () => connected(await startPods('denied', twenty(5).slice(0, 2))));
  await read(worker, `mv ${plugin}.kept ${plugin}`);
  expect(count).toBe(2);
});

it('a connection lasts while the controller and flannel restart', async () => {
  const waiting = 'touch+/tmp/asked%3Buntil+test+-e+/tmp/go%3Bdo+sleep+1%3Bdone';
  const selector = await startPods('allowed', [
    ['sh', '-c', `wget -qO- 'http://${withPort(far![0]!)}/shell?cmd=${waiting}'`],
  ]);
  const onServer = (command: string) =>
    read(controlPlane, `curl -sS --noproxy '*' 'http://${withPort(far![0]!)}/shell?cmd=${command}'`);
  await expect.poll(() => onServer('ls+/tmp'), SOON).toContain('asked');
  for (const namespace of ['kube-system', 'kube-flannel']) {
    const name = `daemonset/${namespace === 'kube-system' ? 'kube-router-netpol' : 'kube-flannel-ds'}`;
    await kubectl(operator, '--namespace', namespace, 'rollout', 'restart', name);
    await kubectl(operator, '--namespace', namespace, 'rollout', 'status', name, '--timeout=300s');
  }
  await onServer('touch+/tmp/go');
  expect(await connected(selector)).toBe(1);
});

it.each([
  ['IPv4', 0, 'flannel.1', 'iptables'],
  ['IPv6', 1, 'flannel-v6.1', 'ip6tables'],
] as const)('the %s overlay is closed at a second address', async (_family, index, link, tool) => {
  const mac = (await read(worker, `cat /sys/class/net/${link}/address`)).trim();
  const own = /dst (\S+)/.exec(await read(controlPlane, `bridge fdb show dev ${link} | grep ${mac}`))![1]!;
  const second = index === 0 ? secondAddressOf(worker) : own.replace(/[^:]+$/, 'beef');
  const onWorker = `${second} dev $(ip -o address show to ${own} | awk '{ print $2 }')`;
  const reachesPodAt = async (address: string): Promise<boolean> => {
    await read(controlPlane, `bridge fdb replace ${mac} dev ${link} dst ${address}`);
    const question = `curl -sg --noproxy '*' --max-time 5 http://${withPort(near![index]!)}/hostname`;
    return (await ask(controlPlane, question)).exitCode === 0;
  };
  await read(worker, `ip address add ${onWorker} ${index === 0 ? '' : 'nodad preferred_lft 0'}`);
  const whenClosed = await reachesPodAt(second);
  await read(worker, `${tool} -t mangle -I FLANNEL-OVERLAY -j RETURN`);
  const whenOpened = await reachesPodAt(second);
  await read(worker, `${tool} -t mangle -D FLANNEL-OVERLAY -j RETURN; ip address delete ${onWorker}`);
  expect([whenClosed, whenOpened, await reachesPodAt(own)]).toEqual([false, true, true]);
});

it('the rules return after a firewall has deleted them', async () => {
  const rules = () => read(worker, 'iptables -t mangle -S | grep FLANNEL | sort');
  const before = await rules();
  await read(worker, 'iptables -t mangle -F');
  await expect.poll(rules, SOON).toBe(before);
});

it('policy: disabled holds no pod', async () => {
  const { spec } = parse(readFileSync(clusterFile, 'utf8')) as { spec: { network: object } };
  await writeClusterFile(LAB.name, clusterFile, {}, { network: { ...spec.network, policy: 'disabled' } });
  await run('apply', '--yes', '--no-verify');
  expect(await connected(await startPods('denied', twenty(5).slice(0, 6)))).toBe(6);
  const left = 'iptables-save | grep -E "FLANNEL-HELD|KUBE-ROUTER"; ls /run/flannel';
  expect([...(await askEach([controlPlane, worker], (machine) => read(machine, left))).values()]).toEqual([
    'subnet.env\n',
    'subnet.env\n',
  ]);
  expect(JSON.parse((await run('plan', '-o', 'json')).stdout)).toMatchObject({ steps: [] });
});

it('reset leaves no rule of flannel', async () => {
  await run('reset', '--yes', '--allow', `reset=${LAB.name}`);
  expect(await read(worker, '{ iptables-save; ip6tables-save; } | grep FLANNEL || :')).toBe('');
});
