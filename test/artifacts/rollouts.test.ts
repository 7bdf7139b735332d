// The wait for rollouts against a real API server and controller manager. The test plays the scheduler and the kubelets.
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { ADMIN_CONF, CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import { serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const { root } = local;
const NODES = ['w-1', 'w-2', 'w-3', 'w-4', 'w-5'];
const SPACE = 'kube-system';
const PODS = `/api/v1/namespaces/${SPACE}/pods`;

interface Pod {
  readonly metadata: { name: string; uid: string; deletionTimestamp?: string; labels: { app: string } };
  readonly spec: { nodeName?: string; containers: [{ image: string }]; affinity?: object };
  readonly status: { startTime?: string; conditions?: { type: string; status: string }[] };
}

let agent: Agent;
function api<T>(method: string, path: string, body?: object): Promise<T> {
  const text = body === undefined ? '' : JSON.stringify(body);
  const type = method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json';
  const headers = { 'content-type': type, 'content-length': text.length };
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port: local.ports.api, method, path, agent, headers }, (answer) => {
      let all = '';
      answer.on('data', (part: Buffer) => (all += String(part)));
      // The pod may have gone since the list.
      const isFine = answer.statusCode! < 300 || [404, 409].includes(answer.statusCode!);
      answer.on('end', () => (isFine ? resolve(JSON.parse(all) as T) : reject(new Error(all))));
    })
      .on('error', reject)
      .end(text);
  });
}

const podsOf = async (app: string): Promise<readonly Pod[]> =>
  (await api<{ items: Pod[] }>('GET', `${PODS}?labelSelector=app%3D${app}`)).items;
const isReady = ({ status }: Pod): boolean =>
  status.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') === true;
const imageOf = ({ spec }: Pod): string => spec.containers[0].image;
const readiness = (status: string): object => ({ status: { conditions: [{ type: 'Ready', status }] } });

const down = new Set<string>();
/** Whether a pod that starts gets ready. */
let works: (pod: Pod) => boolean | Promise<boolean> = () => true;
let app = '';
/** The fewest working pods that the kubelets have seen since the change. */
let fewest = Infinity;

async function setNode(node: string, status: 'True' | 'Unknown'): Promise<void> {
  if (status === 'True') down.delete(node);
  else down.add(node);
  await api('PATCH', `/api/v1/nodes/${node}/status`, readiness(status));
  if (status === 'True') return;
  for (const { metadata, spec } of await podsOf(app))
    if (spec.nodeName === node) await api('PATCH', `${PODS}/${metadata.name}/status`, readiness('False'));
}

async function addNode(name: string): Promise<void> {
  await api('POST', '/api/v1/nodes', { metadata: { name } });
  await api('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } });
  await setNode(name, 'True');
}

/** Takes each pod one stage further. */
async function playKubelets(): Promise<void> {
  const pods = await podsOf(app);
  fewest = Math.min(fewest, pods.filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp).length);
  for (const pod of pods) {
    const { metadata, spec, status } = pod;
    const path = `${PODS}/${metadata.name}`;
    if (spec.nodeName === undefined) {
      const name = /w-\d/.exec(JSON.stringify(spec.affinity ?? {}))?.[0] ?? 'w-1';
      await api('POST', `${path}/binding`, { metadata: { name: metadata.name }, target: { name } });
    } else if (down.has(spec.nodeName)) continue;
    else if (metadata.deletionTimestamp !== undefined)
      await api('DELETE', path, { gracePeriodSeconds: 0, preconditions: { uid: metadata.uid } });
    else if (status.startTime === undefined) {
      const now = new Date().toISOString().replace(/\.\d+/, '');
      await api('PATCH', `${path}/status`, { status: { phase: 'Running', startTime: now } });
      const conditions = [{ type: 'Ready', status: (await works(pod)) ? 'True' : 'False', lastTransitionTime: now }];
      await api('PATCH', `${path}/status`, { status: { conditions } });
    }
  }
}

const playUntil = (what: string, isOver: () => boolean | Promise<boolean>): Promise<true> =>
  local.daemons.pollUntil(async () => (await playKubelets(), (await isOver()) || undefined), {
    what,
    deadlineMs: 280_000,
    everyMs: 150,
  });

/** Creates a workload, and starts its pods. */
async function create(kind: string, name: string, more: { replicas?: number; [field: string]: unknown } = {}) {
  app = name;
  const labels = { app };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'old' }] } };
  const list = `/apis/apps/v1/namespaces/${SPACE}/${kind.toLowerCase()}s`;
  await api('POST', list, { metadata: { name }, spec: { selector: { matchLabels: labels }, template, ...more } });
  const started = async (): Promise<number> => (await podsOf(app)).filter(({ status }) => status.startTime).length;
  await playUntil('the first pods', async () => (await started()) === (more.replicas ?? NODES.length));
  fewest = Infinity;
  const setImage = (image: string): Promise<unknown> =>
    api('PATCH', `${list}/${name}`, { spec: { template: { spec: { containers: [{ name, image }] } } } });
  return { workload: `${SPACE}/${kind}/${name}`, setImage };
}

/** Runs the action while the kubelets work. Each pause of the script counts as `pauseSeconds` on its clock. */
async function run(action: Action, pauseSeconds = 1) {
  const clock = root.at('clock');
  root.standIn('sleep', `/bin/sleep 0.4; echo >> ${clock}`);
  root.standIn(
    'date',
    `[ "$1" = +%s ] || exec /bin/date "$@"; touch ${clock}; echo $(($(wc -l < ${clock}) * ${pauseSeconds}))`,
  );
  let isOver = false;
  const [result] = await Promise.all([
    local.run(action).finally(() => (isOver = true)),
    playUntil('the script', () => isOver),
  ]);
  return result;
}

const nodesWith = async (image: string): Promise<readonly string[]> =>
  (await podsOf(app))
    .flatMap((pod) => (imageOf(pod) === image && !pod.metadata.deletionTimestamp ? (pod.spec.nodeName ?? []) : []))
    .sort();
const rolledOut = (workload: string, more: object = {}): Action => ({
  kind: 'rolled-out',
  workload,
  deadlineSeconds: 100,
  ...more,
});
/** A script with the limit of `rolledOut` gives up after five pauses without progress. */
const IMPATIENT = 20;

beforeAll(async () => {
  await serveAsControlPlane(local);
  const [ca, cert, key] = [root.at(CLUSTER_CA), local.at('own.crt'), local.at('own.key')].map((at) => readFileSync(at));
  agent = new Agent({ ca, cert, key, keepAlive: true });
  local.start('kube-controller-manager', {
    kubeconfig: root.at(ADMIN_CONF),
    'secure-port': 0,
    'leader-elect': 'false',
    controllers: 'daemonset,deployment,replicaset,statefulset',
  });
  for (const name of NODES) await addNode(name);
});

afterEach(async () => {
  works = () => true;
  for (const node of down) await setNode(node, 'True');
});

afterAll(() => {
  agent.destroy();
  return local.remove();
});

it('waits longer than its limit while a DaemonSet moves on, says how far it is, and deletes nothing', async () => {
  const { workload, setImage } = await create('DaemonSet', 'slow');
  const pauses = (): number => root.calls().filter((call) => call.startsWith('sleep')).length;
  // Each pod takes two pauses, so five of them take longer than the limit.
  works = async () => {
    const until = pauses() + 2;
    return local.waitFor('two pauses', () => pauses() >= until);
  };
  await setImage('new');
  const { exitCode, output } = await run(rolledOut(workload), 11);
  expect([exitCode, await nodesWith('new'), pauses() * 11 > 100], output).toEqual([0, NODES, true]);
  expect(output).toMatch(/^kubewright: waiting for kube-system\/DaemonSet\/slow: of 5 pods, [2-4] are new/m);
  expect(root.calls().filter((call) => / delete | get pods/.test(call))).toEqual([]);
});

it('brings a DaemonSet to all other nodes while two are down, one at a time', async () => {
  const { workload, setImage } = await create('DaemonSet', 'past');
  for (const node of ['w-2', 'w-4']) await setNode(node, 'Unknown');
  await setImage('new');
  const { exitCode, output } = await run(rolledOut(workload));
  expect([exitCode, await nodesWith('new'), fewest], output).toEqual([0, ['w-1', 'w-3', 'w-5'], 2]);
  expect((await run(rolledOut(workload), 1000)).exitCode).toBe(0);
});

it('does not pass a node that is down, if every node must run the pod', async () => {
  const { workload, setImage } = await create('DaemonSet', 'cleanup');
  await setNode('w-2', 'Unknown');
  await setImage('new');
  const action = rolledOut(workload, { needsEveryNode: true });
  expect((await run(action, 10)).exitCode).toBe(1);
  // The kubelet returns, and replaces its pod.
  await setNode('w-2', 'True');
  expect([(await run(action)).exitCode, await nodesWith('new')]).toEqual([0, NODES]);
});

it('passes a node that is down, if the DaemonSet does not tolerate its taint', async () => {
  const { workload, setImage } = await create('DaemonSet', 'tainted');
  const taint = (taints: object | null) => api('PATCH', '/api/v1/nodes/w-2', { spec: { taints } });
  await setNode('w-2', 'Unknown');
  await taint([{ key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' }]);
  await setImage('new');
  const { exitCode, output } = await run(rolledOut(workload), 5);
  const renewed = await nodesWith('new');
  await taint(null);
  expect([exitCode, renewed, fewest], output).toEqual([0, ['w-1', 'w-3', 'w-4', 'w-5'], 3]);
});

it('does not wait for a node that leaves the cluster after it has got its new pod', async () => {
  const { workload, setImage } = await create('DaemonSet', 'shrinks');
  await setNode('w-2', 'Unknown');
  const renewed: Pod[] = [];
  works = async (pod) => {
    if (renewed.push(pod) !== 3) return true;
    await api('DELETE', `/api/v1/nodes/${renewed[0]!.spec.nodeName}`);
    await api('DELETE', `${PODS}/${renewed[0]!.metadata.name}`, { gracePeriodSeconds: 0 });
    return true;
  };
  await setImage('new');
  const { exitCode, output } = await run(rolledOut(workload), 5);
  await addNode(renewed[0]!.spec.nodeName!);
  expect([exitCode, await nodesWith('old')], output).toEqual([0, []]);
});

it('keeps a limit in percent, and the time for which a pod must be ready', async () => {
  const updateStrategy = { rollingUpdate: { maxUnavailable: '30%' } };
  const { workload, setImage } = await create('DaemonSet', 'percent', { updateStrategy, minReadySeconds: 2 });
  const path = `/apis/apps/v1/namespaces/${SPACE}/daemonsets/${app}`;
  await playUntil('all pods', async () => JSON.stringify(await api('GET', path)).includes('"numberAvailable":5'));
  for (const node of ['w-2', 'w-4']) await setNode(node, 'Unknown');
  await setImage('new');
  const { exitCode, output } = await run(rolledOut(workload));
  expect([exitCode, await nodesWith('new'), fewest], output).toEqual([0, ['w-1', 'w-3', 'w-5'], 1]);
});

it('takes a pod that fails to no second node, also in a retry', async () => {
  const { workload, setImage } = await create('DaemonSet', 'bad');
  await setNode('w-2', 'Unknown');
  works = () => false;
  await setImage('new');
  for (const _ of ['first', 'retry']) {
    const { exitCode, output } = await run(rolledOut(workload), IMPATIENT);
    expect([exitCode, (await nodesWith('new')).length], output).toEqual([1, 1]);
    expect(output).toMatch(/timed out .* of 4 pods, 1 are new and 0 of these ready. bad-\w+ on w-\d is not ready/);
  }
});

it('stops at a node that goes down with the new pod, until that node is excused', async () => {
  const { workload, setImage } = await create('DaemonSet', 'fatal');
  await setNode('w-2', 'Unknown');
  works = async ({ spec }) => (await setNode(spec.nodeName!, 'Unknown'), false);
  await setImage('new');
  for (const _ of ['first', 'retry']) {
    const { exitCode, output } = await run(rolledOut(workload), IMPATIENT);
    expect([exitCode, down.size], output).toEqual([1, 2]);
    expect(output).toContain('is down, maybe because of the change');
  }
  works = () => true;
  expect((await run(rolledOut(workload, { excused: [...down] }))).exitCode).toBe(0);
  expect(await nodesWith('old')).toEqual([]);
});

it('fails if the last node goes down with the new pod', async () => {
  const { workload, setImage } = await create('DaemonSet', 'last');
  let started = 0;
  works = async ({ spec }) => ++started < NODES.length || (await setNode(spec.nodeName!, 'Unknown'), false);
  await setImage('new');
  const { exitCode, output } = await run(rolledOut(workload), 10);
  expect([exitCode, down.size], output).toEqual([1, 1]);
  expect(output).toContain(`${[...down].join()} is down, maybe because of the change`);
  expect((await run(rolledOut(workload, { excused: [...down] }))).exitCode).toBe(0);
});

it('does not wait for a DaemonSet that runs only on an excused node', async () => {
  await api('PATCH', '/api/v1/nodes/w-2', { metadata: { labels: { gpu: 'yes' } } });
  const { workload } = await create('DaemonSet', 'gpu');
  const spec = { template: { spec: { nodeSelector: { gpu: 'yes' } } } };
  await setNode('w-2', 'Unknown');
  await api('PATCH', `/apis/apps/v1/namespaces/${SPACE}/daemonsets/gpu`, { spec });
  await playUntil('one pod', async () => (await podsOf(app)).length === 1);
  const { exitCode, output } = await run(rolledOut(workload, { excused: ['w-2'] }), IMPATIENT);
  expect(exitCode, output).toBe(0);
});

it('leaves the pods of a DaemonSet with OnDelete to its user', async () => {
  const { workload, setImage } = await create('DaemonSet', 'manual', { updateStrategy: { type: 'OnDelete' } });
  await setNode('w-2', 'Unknown');
  await setImage('new');
  expect([(await run(rolledOut(workload))).exitCode, await nodesWith('new')]).toEqual([0, []]);
});

it('waits for nodes, and describes one that does not get Ready', async () => {
  const wait = (deadlineSeconds: number) => local.run({ kind: 'nodes-ready', nodes: NODES, deadlineSeconds });
  for (const node of ['w-2', 'w-4']) await setNode(node, 'Unknown');
  const { exitCode, output } = await wait(1);
  expect([exitCode, output]).toEqual([1, expect.stringMatching(/w-2 and 1 more are not[^]*Ready +Unknown/)]);
  const later = wait(30);
  for (const node of ['w-2', 'w-4']) await setNode(node, 'True');
  expect(await later).toMatchObject({ exitCode: 0 });
});

it('waits for a Deployment, and fails for one that does not exist', async () => {
  const { workload, setImage } = await create('Deployment', 'web', { replicas: 2 });
  await setImage('new');
  expect([(await run(rolledOut(workload))).exitCode, await nodesWith('old')]).toEqual([0, []]);
  expect(await run(rolledOut(`${workload}-2`))).toMatchObject({ exitCode: 1, output: 'it does not exist' });
});

it.each<[string, (workload: string) => Action]>([
  ['plugin', (workload) => ({ kind: 'plugin-ready', agents: [workload, `${workload}-gone`], deadlineSeconds: 100 })],
  [
    'cache',
    () => ({
      ...{ kind: 'addon-ready', addon: 'cache', namespace: SPACE, deadlineSeconds: 100, nodesDown: 2 },
      workloads: [{ apiVersion: 'apps/v1', kind: 'DaemonSet', namespace: SPACE, name: 'cache' }],
    }),
  ],
])('the wait for a %s passes nodes that are down', async (name, actionFor) => {
  const { workload, setImage } = await create('DaemonSet', name);
  for (const node of ['w-2', 'w-4']) await setNode(node, 'Unknown');
  await setImage('new');
  const { exitCode, output } = await run(actionFor(workload));
  expect([exitCode, await nodesWith('new')], output).toEqual([0, ['w-1', 'w-3', 'w-5']]);
});

it('rolls kube-proxy back past a node that is down, and past one on which it has never worked', async () => {
  works = ({ spec }) => spec.nodeName !== 'w-3';
  const { workload } = await create('DaemonSet', 'kube-proxy');
  await setNode('w-2', 'Unknown');
  const rest = { config: [], dnsConfig: [], isRollback: true } as const;
  const { exitCode, output } = await run({ kind: 'addons-upgraded', images: { [workload]: 'earlier' }, ...rest });
  expect([exitCode, await nodesWith('earlier'), fewest], output).toEqual([0, ['w-1', 'w-3', 'w-4', 'w-5'], 2]);
});

/** Runs the restart of a rotation. `left`: the nodes with a pod from before, except a Deployment's that ends. */
async function restart(workload: string, more: object = {}, pauseSeconds = 1) {
  const before = (await podsOf(app)).map(({ metadata }) => metadata.uid);
  const action = { kind: 'api-clients-restarted', workloads: [workload], digest: 'CA after x', ...more } as const;
  const result = await run(action, pauseSeconds);
  const left = (await podsOf(app)).flatMap(({ metadata, spec }) =>
    before.includes(metadata.uid) && !(metadata.deletionTimestamp && workload.includes('/Deployment/'))
      ? spec.nodeName
      : [],
  );
  return { ...result, left };
}

it('a rotation restarts all pods of a DaemonSet, although one is never ready and one node is excused', async () => {
  works = ({ spec }) => spec.nodeName !== 'w-3';
  const { workload } = await create('DaemonSet', 'agent');
  await setNode('w-2', 'Unknown');
  expect(await restart(workload, { excused: ['w-2'] })).toMatchObject({ exitCode: 0, left: ['w-2'] });
  expect(fewest).toBe(2);
  expect((await restart(workload, { excused: ['w-2'] })).left).toHaveLength(NODES.length);
});

it('a rotation names a node that is down and not excused', async () => {
  const { workload } = await create('DaemonSet', 'third');
  await setNode('w-4', 'Unknown');
  const { exitCode, output } = await restart(workload, {}, 200);
  expect([exitCode, output]).toEqual([1, expect.stringContaining('--allow unreachable=w-4 leaves it out')]);
});

it.each([
  ['Deployment', true, 2],
  ['StatefulSet', true, 2],
  ['Deployment', false, 1],
  ['StatefulSet', false, 1],
])('a rotation leaves no old pod of a %s (ready before: %s)', async (kind, isWell, replicas) => {
  works = () => isWell;
  const { workload } = await create(kind, `${kind.toLowerCase()}-${isWell}`, { replicas });
  expect(await restart(workload)).toMatchObject({ exitCode: 0, left: [] });
  expect((await podsOf(app)).filter(isReady)).toHaveLength(isWell ? replicas : 0);
});

it('a rotation stops at old pods that stay, also in a retry, until the user names their workload', async () => {
  const { workload } = await create('Deployment', 'stuck', { replicas: 1 });
  works = () => false;
  for (const _ of ['first', 'retry']) {
    const { exitCode, output } = await restart(workload, {}, 200);
    expect([exitCode, output]).toEqual([1, expect.stringContaining('add --allow old-pods=kube-system.stuck')]);
  }
  expect(await restart(workload, { unawaited: [workload] })).toMatchObject({
    exitCode: 0,
    output: expect.stringContaining('may still have old pods') as unknown,
  });
});

it('a rotation deletes one unready pod of a StatefulSet at a time', async () => {
  works = ({ metadata }) => metadata.name === 'standbys-0';
  const { workload } = await create('StatefulSet', 'standbys', { replicas: 4, podManagementPolicy: 'Parallel' });
  // The controller replaces the last pod, whose successor does not get ready either.
  const { exitCode, left, output } = await restart(workload, {}, 200);
  expect([exitCode, left.length], output).toEqual([1, 3]);
});

it('a rotation does not wait for an old pod of a Deployment that terminates slowly', async () => {
  const { workload } = await create('Deployment', 'lingers', { replicas: 1 });
  const { name } = (await podsOf(app))[0]!.metadata;
  await api('PATCH', `${PODS}/${name}`, { metadata: { finalizers: ['example.com/slow'] } });
  expect(await restart(workload, {}, 60)).toMatchObject({ exitCode: 0, left: [] });
  expect((await podsOf(app)).map(({ metadata }) => metadata.name)).toContain(name);
});

it.each([0, 5])('a rotation keeps the pods below the partition of a StatefulSet that starts at %i', async (start) => {
  const name = `canary${start}`;
  works = ({ metadata }) => metadata.name !== `${name}-${start}`;
  const { workload } = await create('StatefulSet', name, {
    replicas: 3,
    podManagementPolicy: 'Parallel',
    ordinals: { start },
    updateStrategy: { rollingUpdate: { partition: 2 } },
  });
  const { exitCode, left, output } = await restart(workload, {}, 60);
  expect([exitCode, left.length], output).toEqual([0, 2]);
});
