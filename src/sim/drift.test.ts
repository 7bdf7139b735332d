import { once } from 'node:events';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { compareWithFile } from '../app/deploy/compare-with-file.ts';
import { verifyCluster } from '../app/inspect/verify.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { attemptAnnotation } from '../facts/attempts.ts';
import { KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import { printFileHealth } from '../facts/testing/damage-answers.ts';
import { encoded } from '../facts/testing/recorded-answers.ts';
import type { Host } from '../hosts/host.ts';
import { foreign } from '../model/foreign.ts';
import { ADMISSION_CONFIG, AUDIT_POLICY, CONFIG_DIR } from '../shell/remote-paths.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { sha256 } from '../util/sha256.ts';
import { applyOn, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { driftOn } from './testing/drift-on.ts';
import { makeOlder } from './testing/older-world.ts';
import { fileWith, holding, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const NODES = [controlPlane(1), workerLine(1, 'labels: { disk: ssd }'), workerLine(2)];
const APPLIED = [
  'os: { sysctls: { vm.swappiness: 10 } }',
  'registries: { r.io: { credentials: { username: ops, password: { fromEnv: PASSWORD } } } }',
];
const fileOf = (more = '', version?: string) => fileWith([...APPLIED, more].join('\n'), NODES, version, false);
const plain = fileOf();
const deployed = new SimWorld(plain.cluster, new VirtualClock());
beforeAll(async () => {
  for (const machine of deployed.machines.values()) machine.set({ 'vm.swappiness': '60' });
  vi.stubEnv('PASSWORD', 'hunter2');
  await applyOn(deployed, plain);
  // No test has the secret from here on.
  vi.unstubAllEnvs();
});

const NOTHING = { edits: [], pending: [], unseen: [] };
const copy = (): SimWorld => copyWorld(deployed, plain.cluster);

function editFile(world: SimWorld, node: string, path: string, edit: (text: string) => string): void {
  const machine = world.machine(node);
  const file = machine.file(path);
  machine.write(path, edit(machine.text(path)), file.type === 'file' ? file : {});
}

function editEntry({ cluster }: SimWorld, map: string, key: string, edit: (text: string) => string): void {
  const name = `kube-system/${map}`;
  const entries = { ...cluster!.configMaps[name], [key]: foreign(edit(cluster!.configMaps[name]![key]!)) };
  cluster!.configMaps = { ...cluster!.configMaps, [name]: entries };
}

function editNode({ cluster }: SimWorld, name: string, change: object): void {
  cluster!.nodes = { ...cluster!.nodes, [name]: { ...cluster!.nodes[name]!, ...change } };
}

const editKubelet = (world: SimWorld): void => editFile(world, 'w-1', KUBELET_CONFIG, (text) => `${text}maxPods: 20\n`);
const editFlag = (world: SimWorld): void =>
  editFile(world, 'cp-1', manifestPath('kube-apiserver'), (text) =>
    text.replace('--profiling=false', '--profiling=true'),
  );
const PROXY = `${CONFIG_DIR}/api-proxy.cfg`;
const BINDING = 'rolebinding/metrics-server-auth-reader';

function editBinding({ cluster }: SimWorld): void {
  const binding = cluster!.objects[BINDING] as { readonly subjects: readonly object[] };
  const subjects = [...binding.subjects, { kind: 'User', name: 'eve' }];
  cluster!.objects = { ...cluster!.objects, [BINDING]: { ...binding, subjects } };
}

async function verify(world: SimWorld, loaded = plain) {
  const { findings } = await verifyCluster({
    cluster: loaded.cluster,
    fleet: new SimOperator(world).fleet,
    signal: never(),
    withPods: false,
    compare: (request) => compareWithFile(loaded, request),
  });
  const own = findings.filter(({ code }) => ['drift', 'change-pending', 'node-settings'].includes(code));
  return own.map(({ severity, code, node = '' }) => `${severity} ${code} ${node}`.trim());
}

describe('a manual change', () => {
  it.each<[string, (world: SimWorld) => void, string | undefined]>([
    [`${KUBELET_CONFIG} differs in maxPods`, editKubelet, 'w-1'],
    ['kube-apiserver.yaml differs in --profiling', editFlag, 'cp-1'],
    [BINDING, editBinding, undefined],
    [`${PROXY} differs`, (world) => editFile(world, 'w-2', PROXY, (text) => `${text}# mine\n`), 'w-2'],
    [`${PROXY} is missing`, (world) => world.machine('w-2').remove(PROXY), 'w-2'],
    [
      `${ADMISSION_CONFIG} differs`,
      (world) => editFile(world, 'cp-1', ADMISSION_CONFIG, (text) => text.replaceAll('baseline', 'privileged')),
      'cp-1',
    ],
    [`${AUDIT_POLICY} is missing`, (world) => world.machine('cp-1').remove(AUDIT_POLICY), 'cp-1'],
    [
      `${AUDIT_POLICY} has another mode or owner`,
      (world) => world.machine('cp-1').write(AUDIT_POLICY, world.machine('cp-1').text(AUDIT_POLICY), { mode: '666' }),
      'cp-1',
    ],
    ['its label disk was removed', (world) => editNode(world, 'w-1', { labels: {} }), 'w-1'],
    [
      'kubelet-config differs in maxPods',
      (world) => editEntry(world, 'kubelet-config', 'kubelet', (text) => `${text}maxPods: 20\n`),
      undefined,
    ],
    [
      'kube-proxy differs in oomScoreAdj',
      (world) => editEntry(world, 'kube-proxy', 'config.conf', (text) => `${text}oomScoreAdj: 5\n`),
      undefined,
    ],
    [
      'kubeadm-config differs in apiServer',
      (world) =>
        editEntry(world, 'kubeadm-config', 'ClusterConfiguration', (text) => text.replace('audit-log-maxage', 'v')),
      undefined,
    ],
  ])('is found, and is no pending change: %s', async (line, edit, node) => {
    const world = copy();
    edit(world);
    expect(await driftOn(world, plain)).toEqual({
      ...NOTHING,
      edits: [{ node, line: expect.stringContaining(line) as string }],
    });
  });

  it.each([
    [
      'other settings',
      () => fileOf('kubelet: { config: { podPidsLimit: 99 } }\ncontrolPlane: { apiServer: { extraArgs: { v: "3" } } }'),
    ],
    ['a later version', () => fileOf('', '1.36.8')],
  ])('fails verify also while the file has %s', async (_, file) => {
    const world = copy();
    for (const edit of [editKubelet, editFlag, editBinding]) edit(world);
    expect(await verify(world, file())).toEqual([
      'notice change-pending',
      'error drift',
      'error drift cp-1',
      'error drift w-1',
    ]);
  });

  it('of a kernel setting is an error, and a new value in the file is none', async () => {
    const world = copy();
    world.machine('w-1').set({ 'vm.swappiness': '1' });
    expect(await verify(world)).toEqual(['error node-settings w-1']);
    const changed = fileWith('os: { sysctls: { vm.swappiness: 20 } }', NODES);
    expect((await verify(copy(), changed)).filter((line) => line.startsWith('error'))).toEqual([]);
  });

  it('is only a warning while a rollout has not ended', async () => {
    const world = copy();
    editKubelet(world);
    editNode(world, 'w-2', { annotations: { [attemptAnnotation('kubelet')]: 'begun to=1f0c93ab from=' } });
    expect(await verify(world)).toEqual(['warning drift w-1']);
  });

  it('of a node on hold does not count', async () => {
    const world = copy();
    editKubelet(world);
    expect((await driftOn(world, holding(plain, 'w-1'))).edits).toEqual([]);
  });
});

describe('a worker that a run has left out', () => {
  const SECOND = [...NODES, controlPlane(2), controlPlane(3)];

  it.each([
    [KUBELET_CONFIG, () => fileWith('kubelet: { config: { podPidsLimit: 99 } }', NODES), editKubelet],
    [PROXY, () => fileWith('', SECOND), (world: SimWorld) => editFile(world, 'w-1', PROXY, (text) => `${text}#\n`)],
  ])('has a pending change of %s, and another worker an edit', async (path, changed, edit) => {
    const file = changed();
    const world = new SimWorld(file.cluster, new VirtualClock());
    await applyOn(world, fileWith('', NODES));
    world.machine('w-2').cut();
    settleWorld(world);
    await applyOn(world, path === PROXY ? file : holding(file, 'w-2'));
    powerUp(world);
    const { edits, pending } = await driftOn(world, file);
    expect(edits).toEqual([]);
    expect(pending).toContainEqual({ what: path, nodes: ['w-2'] });
    edit(world);
    // The records of the services then have the edited files too.
    world.machine('w-1').cut();
    powerUp(world);
    expect((await driftOn(world, file)).edits).toMatchObject([{ node: 'w-1', line: expect.stringContaining(path) }]);
  });
});

describe('no alarm', () => {
  it('for a healthy cluster, without its secrets', async () => expect(await driftOn(copy(), plain)).toEqual(NOTHING));

  it('for the audit policy that an earlier version has written, which is pending', async () => {
    const world = copy();
    const machine = world.machine('cp-1');
    machine.write(AUDIT_POLICY, 'earlier');
    const lines = machine.ledger.lines.map((line) =>
      line.path === AUDIT_POLICY ? { ...line, sha256: sha256('earlier') } : line,
    );
    machine.ledger = { ...machine.ledger, lines };
    expect(await driftOn(world, plain)).toEqual({ ...NOTHING, pending: [{ what: AUDIT_POLICY, nodes: ['cp-1'] }] });
  });

  it('for a cluster of the first release, before and after its first apply', async () => {
    const file = fileWith('', NODES);
    const world = new SimWorld(file.cluster, new VirtualClock());
    await applyOn(world, file);
    makeOlder(world, file.cluster);
    expect((await driftOn(world, file)).edits).toEqual([]);
    await applyOn(world, file);
    expect((await planOn(world, file)).plan.steps).toEqual([]);
    expect(await driftOn(world, file)).toEqual(NOTHING);
  });

  it.each([
    ['spec.kubelet.config.maxPods', 'kubelet: { config: { maxPods: 20 } }'],
    ['spec.controlPlane.apiServer.extraArgs', 'controlPlane: { apiServer: { extraArgs: { profiling: "true" } } }'],
    ['spec.kubeProxy.config.iptables', 'kubeProxy: { config: { iptables: { localhostNodePorts: false } } }'],
    ['spec.dns.replicas', 'dns: { replicas: 3 }'],
    ['spec.network.podCIDR', 'network: { podCIDR: 10.200.0.0/16 }'],
  ])('for a change of %s in the file, which is pending', async (what, line) => {
    const { edits, pending } = await driftOn(copy(), fileOf(line));
    expect(edits).toEqual([]);
    expect(pending.map((each) => each.what)).toContain(what);
  });
});

it('compares with the file during the diagnosis, and drops that for a damage', { timeout: 20_000 }, async () => {
  const world = copy();
  const filehealth = printFileHealth({ flaws: { [KUBELET_CONFIG]: 'empty' }, marks: ['installed'] });
  const damaged = (host: Host): Host => ({
    ...host,
    read: async (script, options) => {
      const answer = await host.read(script, options);
      if (options.topic?.id !== 'host') return answer;
      return JSON.stringify({ ...JSON.parse(answer), ...JSON.parse(encoded({ filehealth })) });
    },
  });
  const hosts = [...new SimOperator(world).fleet];
  const seen: string[] = [];
  const { findings } = await verifyCluster({
    cluster: plain.cluster,
    fleet: new Map(hosts.map(([hostId, host]) => [hostId, hostId === 'w-1' ? damaged(host) : host])),
    signal: never(),
    withPods: false,
    compare: async ({ signal }) => {
      seen.push('begun');
      await once(signal, 'abort');
      seen.push('ended');
      throw new Error('interrupted');
    },
  });
  expect(seen).toEqual(['begun', 'ended']);
  expect(findings).toContainEqual(expect.objectContaining({ node: 'w-1', severity: 'error' }));
});
