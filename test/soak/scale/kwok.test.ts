// The code that reads, judges, drains, searches and waits, against a real control plane with 500 Nodes and 30,000
// pods. Lists travel over the real ssh. No lab is needed.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readCluster } from '../../../src/app/look/observe-fleet.ts';
import { readLists } from '../../../src/app/look/read-lists.ts';
import { searchAddresses } from '../../../src/app/look/search-addresses.ts';
import { API_CLIENT_LISTS, apiClientsOf } from '../../../src/facts/api-clients.ts';
import { ADMIN_CONF } from '../../../src/facts/kubernetes-paths.ts';
import type { Host } from '../../../src/hosts/host.ts';
import { DEFAULT_DRAIN } from '../../../src/model/rollout.ts';
import { toHostId } from '../../../src/plan/plan.ts';
import { restartOfWorkload } from '../../../src/planners/settings/restart-workload.ts';
import { movedHost } from '../../artifacts/moved-script.ts';
import type { DrainQuestion, JudgedDrain } from '../../lab-support/scale/judge-drain.ts';
import { LargeCluster, namespaceOf, REPLICAS } from '../../lab-support/scale/large-cluster.ts';
import { nodeName, podTemplate, times } from '../../lab-support/scale/large-objects.ts';
import { startHostBench, type HostBench } from '../../protocol/host-bench.ts';

const MIB = 1024 ** 2;
/** A multiple of 100. */
const PODS = Number(process.env['KUBEWRIGHT_TEST_PODS'] ?? 30_000);
/** Always more than a look reads in one request. */
const NODES = Math.min(500, Math.max(120, PODS / 50));
/** Fewer pods get more, so that the packed list is always above 32 MiB. */
const NOISE_BYTES = Math.max(2048, Math.ceil((44 * MIB) / PODS));
const BATCH = times(5, nodeName);
/** The best one counts, because other work on the host only ever adds time. */
const ROUNDS = 3;

const cluster = new LargeCluster();
const { local } = cluster;
const { signal } = new AbortController();
let bench: HostBench;
let opened: ReturnType<HostBench['open']>;
let host: Host;
let secondsOfTenth: number;

async function judgeDrain(): Promise<JudgedDrain> {
  const question: DrainQuestion = { target: bench.target, layout: bench.layout, root: local.root.path, nodes: BATCH };
  const program = join(import.meta.dirname, '../../lab-support/scale/judge-drain.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [program, JSON.stringify(question)]);
  return JSON.parse(stdout) as JudgedDrain;
}

/** kubectl prints only when it has the whole text, so its peak of memory is then behind it. */
async function getPods(): Promise<Pick<JudgedDrain, 'seconds' | 'peakBytes'>> {
  const start = performance.now();
  const words = ['--kubeconfig', local.root.at(ADMIN_CONF), 'get', 'pods', '-A', '-o', 'json'];
  const child = spawn(local.root.at('bin/kubectl'), words, { stdio: ['ignore', 'pipe', 'inherit'] });
  let status = '';
  child.stdout.on('data', () => (status ||= readFileSync(`/proc/${child.pid}/status`, 'utf8')));
  expect(await once(child, 'close')).toEqual([0, null]);
  return { seconds: (performance.now() - start) / 1000, peakBytes: Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) * 1024 };
}

const least = <Key extends string>(runs: readonly Record<Key, number>[], key: Key): number =>
  Math.min(...runs.map((run) => run[key]));

const podsOn = (node: string): readonly string[] =>
  local.kubectl('get', 'pods', '-A', `--field-selector=spec.nodeName=${node}`, '-o', 'name').match(/^pod\/app-.*/gm) ??
  [];

beforeAll(async () => {
  bench = await startHostBench();
  opened = bench.open();
  host = movedHost(local.root.path, opened.host);
  await cluster.start(NODES, signal);
  await cluster.growTo(PODS / 10, NOISE_BYTES);
  const runs: JudgedDrain[] = [];
  while (runs.length < ROUNDS) runs.push(await judgeDrain());
  secondsOfTenth = least(runs, 'seconds');
  await cluster.growTo(PODS, NOISE_BYTES);
});

afterAll(async () => {
  await opened[Symbol.asyncDispose]();
  await bench.close();
  await cluster.remove();
});

it("judges a drain in kubectl's time for the pods, with half of its memory, and in linear time", async () => {
  const ours: JudgedDrain[] = [];
  const kubectl: Awaited<ReturnType<typeof getPods>>[] = [];
  while (ours.length < ROUNDS) {
    ours.push(await judgeDrain());
    kubectl.push(await getPods());
  }
  const [seconds, peakBytes] = [least(ours, 'seconds'), Math.max(...ours.map((run) => run.peakBytes))];
  const packedBytes = least(ours, 'receivedBytes');
  const words = (time: number, bytes: number): string => `${time.toFixed(1)} s and ${Math.round(bytes / MIB)} MiB`;
  console.log(
    `${NODES} Nodes, ${PODS} pods, ${Math.round(packedBytes / MIB)} MiB packed: ${words(seconds, peakBytes)}; ` +
      `kubectl: ${words(least(kubectl, 'seconds'), least(kubectl, 'peakBytes'))}; ` +
      `a tenth of the pods: ${secondsOfTenth.toFixed(1)} s`,
  );
  expect(ours[0]).toMatchObject({ nodes: NODES, pods: PODS, moves: BATCH.flatMap(podsOn).length, concerns: [] });
  expect(packedBytes).toBeGreaterThan(32 * MIB);
  expect.soft(seconds).toBeLessThanOrEqual(least(kubectl, 'seconds'));
  expect.soft(peakBytes).toBeLessThanOrEqual(least(kubectl, 'peakBytes') / 2);
  expect.soft(seconds).toBeLessThanOrEqual(12 * secondsOfTenth);
});

it('a look has every Node', async () => {
  const seen = await readCluster(toHostId('cp-1'), host, signal);
  if (seen.state !== 'known') throw new Error(seen.why);
  const nodes = Object.values(seen.value.nodes);
  expect(nodes.flatMap(({ name, isReady }) => (isReady ? [name] : [])).sort()).toEqual(times(NODES, nodeName).sort());
});

it('a rotation finds the workloads that may use the API', async () => {
  local.kubectl(
    '-n',
    namespaceOf(7),
    'create',
    'rolebinding',
    'v',
    '--clusterrole=view',
    `--serviceaccount=${namespaceOf(7)}:default`,
  );
  const apps = times(PODS / REPLICAS, (app) => app).filter((app) => namespaceOf(app) === namespaceOf(7));
  expect(apiClientsOf(await readLists(host, API_CLIENT_LISTS, signal))).toEqual({
    workloads: apps.map((app) => `${namespaceOf(app)}/Deployment/app-${app}`).sort(),
    others: [],
    members: [],
  });
});

it('finds an address in the last Deployment of the list', async () => {
  const labels = { app: 'last' };
  const template = podTemplate(labels, { hostAliases: [{ ip: '198.18.0.1', hostnames: ['nfs'] }] });
  await cluster.create('/api/v1/namespaces', { metadata: { name: 'z' } });
  await cluster.create('/apis/apps/v1/namespaces/z/deployments', {
    metadata: { name: 'last' },
    spec: { replicas: 0, selector: { matchLabels: labels }, template },
  });
  expect(await searchAddresses(host, ['198.18.0.1'], { signal })).toMatchObject({
    value: { mentions: [{ kind: 'Deployment', namespace: 'z', name: 'last' }], unread: [] },
  });
});

it('drains a batch within the budgets, and its pods start elsewhere', async () => {
  expect(Math.min(...BATCH.map((node) => podsOn(node).length))).toBeGreaterThan(0);
  const { exitCode, output } = await local.root.runBeside(
    BATCH.map((node) => ({ role: 'means', action: { kind: 'node-drained', node, policy: DEFAULT_DRAIN } })),
  );
  expect(exitCode, output.join('\n')).toBe(0);
  expect(BATCH.flatMap(podsOn)).toEqual([]);
  await cluster.settled();
});

it('waits until all Nodes are Ready', async () => {
  const action = { kind: 'nodes-ready', nodes: times(NODES, nodeName), deadlineSeconds: 30 } as const;
  expect(await local.root.runBeside([{ role: 'goal', action }])).toMatchObject({ exitCode: 0 });
});

it('waits until a DaemonSet has rolled over all nodes but two that are down', async () => {
  for (const name of ['down-1', 'down-2']) await cluster.addDownNode(name);
  const labels = { app: 'agent' };
  await cluster.create('/apis/apps/v1/namespaces/kube-system/daemonsets', {
    metadata: { name: 'agent' },
    spec: {
      selector: { matchLabels: labels },
      template: podTemplate(labels, { tolerations: [{ operator: 'Exists' }] }),
      updateStrategy: { rollingUpdate: { maxUnavailable: '10%' } },
    },
  });
  const get = (...words: readonly string[]): string => local.kubectl('-n', 'kube-system', 'get', ...words);
  await local.waitFor(
    'the agents',
    () => get('daemonset/agent', '-o', 'jsonpath={.status.numberReady}') === `${NODES}`,
  );
  const agents = (): string[] =>
    get('pods', '-l', 'app=agent', '--no-headers').match(/^\S+(?= +2\/2 +Running)/gm) ?? [];
  const old = agents();
  const { exitCode, output } = await local.root.runBeside(restartOfWorkload('kube-system/DaemonSet/agent', 'new'));
  expect(exitCode, output.join('\n')).toBe(0);
  expect([old.length, agents().filter((pod) => !old.includes(pod)).length]).toEqual([NODES, NODES]);
});
