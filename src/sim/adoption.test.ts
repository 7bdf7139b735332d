import { describe, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import { planAdoptionFinish, planAdoptionUndo } from '../app/adopt/end-adoption.ts';
import { planClusterAdoption } from '../app/adopt/plan-cluster-adoption.ts';
import type { PlannedAdoption } from '../app/adopt/plan-cluster-adoption.ts';
import { sourceAtHand } from '../app/artifacts/artifact-source.ts';
import { readClusterFile } from '../app/files/cluster-file.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { TRIAL } from '../app/flow/purpose.ts';
import type { SettleContext } from '../app/look/observe-settled.ts';
import type { RunnablePlan } from '../app/plans/runnable-plan.ts';
import type { ReportJson } from '../contract/report.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { AppError } from '../errors/app-error.ts';
import { KUBELET_CONFIG, PKI_DIR, manifestPath } from '../facts/kubernetes-paths.ts';
import { applyOn, carryOut, madeFor, planOn } from './deployment.ts';
import type { Command } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { makeForeign } from './testing/foreign-world.ts';
import type { Layout } from './testing/foreign-world.ts';
import { sweepCommand } from './testing/sweep-command.ts';

vi.setConfig({ testTimeout: 600_000 });

const node = (name: string, last: number): object => ({ name, address: `10.0.0.${last}`, role: name.startsWith('cp-') ? 'control-plane' : 'worker' });
const NODES = [node('cp-1', 11), node('cp-2', 12), node('cp-3', 13), node('w-1', 21)];
const load = (text: string): Promise<LoadedCluster> => readClusterFile('cluster.yaml', undefined, { text });
const fileOf = (spec: object): Promise<LoadedCluster> =>
  load(stringify({ apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'demo' }, spec: { kubernetes: { version: '1.36.3' }, nodes: NODES, ...spec } }));

const draft = await fileOf({});
const deployed = new SimWorld(draft.cluster, new VirtualClock());
await applyOn(deployed, draft);

function foreign(layout: Layout): SimWorld {
  const world = copyWorld(deployed, draft.cluster);
  makeForeign(world, draft.cluster, layout);
  return world;
}

const { release, artifacts } = madeFor('1.36.3');
const contextOf = ({ fleet }: SimOperator): SettleContext => ({ fleet, signal: new AbortController().signal, onProgress: () => undefined, purpose: TRIAL });
const planAdopt = (loaded: LoadedCluster, context: SettleContext): Promise<PlannedAdoption> =>
  planClusterAdoption(loaded, { ...context, artifacts: sourceAtHand(release, artifacts) });
const commandOf =
  (command: string, plan: (loaded: LoadedCluster, context: SettleContext) => Promise<RunnablePlan>): Command =>
  (world, loaded, hooks) =>
    carryOut(world, (operator) => world.clock.drive(plan(loaded, contextOf(operator))), hooks, { command });
const [adoptOn, undoOn, finishOn] = [commandOf('adopt', planAdopt), commandOf('adopt --undo', planAdoptionUndo), commandOf('adopt --finish', planAdoptionFinish)];
const preview = (world: SimWorld, loaded = draft): Promise<PlannedAdoption> => world.clock.drive(planAdopt(loaded, contextOf(new SimOperator(world))));

/** Runs a command, and returns everything that went wrong. */
async function run(command: Command, world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const { outcome } = await command(world, loaded);
  return [...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`), ...world.violations];
}

async function adopted(world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const problems = await run(adoptOn, world, loaded);
  return [...problems, ...(await planOn(world, loaded)).plan.steps.map(({ id, why }) => `still to do: ${id}: ${why}`)];
}

/** What `--undo` must restore. */
function layoutOf(world: SimWorld): object {
  const machines = [...world.machines.values()].map((machine) => ({
    files: Object.fromEntries(
      machine
        .paths('/')
        .filter(
          (path) =>
            /^\/(etc\/(systemd|hosts|kubewright|kubernetes\/manifests)|usr\/local|var\/lib\/(kubelet\/[ck]|kubewright\/adoption))/.test(path) && !path.endsWith('haproxy.service'),
        )
        .map((path) => [path, machine.text(path).replace(/--advertise-address=[\d.]+/, '')]),
    ),
    servers: Object.entries(machine.facts.kubeconfigs).map(([path, { server }]) => `${path} ${server}`),
    units: Object.keys(machine.facts.units).filter((unit) => machine.isRunning(unit)),
  }));
  return { machines, members: world.cluster?.members, configMaps: world.cluster?.configMaps };
}

describe.each(['kubespray', 'kubeadm'] as const)('a cluster in the layout of %s', async (layout) => {
  const before = foreign(layout);
  const planned = await preview(before).catch(async (cause: unknown) => {
    throw new Error(`${layout}: ${await reasonsAgainst(before)}`, { cause });
  });
  const loaded = await load(planned.loaded.text);
  const after = copyWorld(before, loaded.cluster);
  const problems = await adopted(after, loaded);

  it('has an empty plan after its adoption, and no node was drained', async () => {
    expect(problems).toEqual([]);
    expect((await preview(before)).plan.steps.flatMap(({ actions }) => actions.filter(({ action }) => action.kind === 'node-drained'))).toEqual([]);
    expect(after.cluster?.members.map(({ id, name }) => `${id} ${name}`)).toEqual(deployed.cluster?.members.map(({ id, name }) => `${id} ${name}`));
    expect((await preview(after, loaded)).plan.steps).toEqual([]);
  });

  it('gets its old layout back, and is foreign again', async () => {
    const world = copyWorld(after, loaded.cluster);
    expect(await run(undoOn, world, loaded)).toEqual([]);
    expect(layoutOf(world)).toEqual(layoutOf(before));
    await expect(planOn(world, loaded)).rejects.toThrow('kubewright did not create');
  });

  it('changes only after --finish: it gains a worker and is upgraded', async () => {
    const grown = await load(loaded.text.replace('  nodes:\n', '  nodes:\n    - { name: w-2, address: 10.0.0.22, role: worker }\n'));
    const world = copyWorld(after, grown.cluster);
    await expect(applyOn(world, grown)).rejects.toThrow('the adoption of this cluster is not finished');
    expect(await run(finishOn, world, loaded)).toEqual([]);
    await expect(undoOn(world, loaded)).rejects.toThrow('has ended the way back');
    expect(await run(applyOn, world, grown)).toEqual([]);
    // The images of the simulation have no ipset, which the mode ipvs needs.
    const switched = await load(grown.text.replace('mode: ipvs', 'mode: nftables'));
    expect(await run(applyOn, world, switched)).toEqual([]);
    const upgraded = await load(switched.text.replace('1.36.3', '1.37.2'));
    expect(await run(applyOn, world, upgraded)).toEqual([]);
    expect(world.machine('w-1').file('/usr/local/bin/containerd').type).toBe('link');
    expect((await planOn(world, upgraded)).plan.steps).toEqual([]);
  });

  if (layout === 'kubeadm') return;

  it("has Kubespray's settings in its file", () => {
    const { wide } = loaded.cluster;
    expect(wide).toMatchObject({
      kubeProxyMode: 'ipvs',
      endpoint: { workerPort: 6443 },
      dns: { provider: 'none', clusterDNS: ['169.254.25.10'] },
      network: { plugin: 'none', dnsAddress: '10.96.0.3' },
    });
    expect(after.machine('cp-2').command('etcd')).toContain('--election-timeout=5000');
    expect(after.machine('cp-2').command('kube-apiserver')).toEqual(expect.arrayContaining(['--advertise-address=10.0.0.12', '--event-ttl=1h0m0s', '--bind-address=::']));
    expect(after.machine('w-1').text(KUBELET_CONFIG)).toContain('address: 10.0.0.21');
  });

  const undone = async (world: SimWorld): Promise<readonly string[]> => {
    const found = await run(undoOn, world, loaded);
    expect(layoutOf(world)).toEqual(layoutOf(before));
    return found;
  };
  it.each([
    ['an adoption, and then continued', { command: adoptOn, from: before, goOn: (world: SimWorld) => adopted(world, loaded) }],
    ['an adoption, and then undone', { command: adoptOn, from: before, goOn: undone }],
    ['an undo, and then continued', { command: undoOn, from: after, goOn: undone }],
  ])('survives kills and power cuts during %s', async (_name, { command, from, goOn }) => {
    const swept = await sweepCommand({ loaded, command, copyOf: () => copyWorld(from, loaded.cluster), goOn });
    for (const mishap of process.env['KUBEWRIGHT_SWEEP'] === 'all' ? swept.turns : swept.turns.slice(0, 1)) expect(await swept.afterMishaps(mishap)).toEqual([]);
    expect(await swept.afterCuts()).toEqual([]);
  });
});

async function reasonsAgainst(world: SimWorld, loaded = draft): Promise<string> {
  const error: unknown = await preview(world, loaded).catch((thrown: unknown) => thrown);
  if (!(error instanceof AppError) || error.code !== 'refused') throw new Error('the adoption was not rejected', { cause: error });
  const { findings } = error.answer as ReportJson;
  return findings.flatMap(({ severity, code, node: name = '', evidence }) => (severity === 'error' ? [`${code} ${name}: ${evidence.join('; ')}`] : [])).join('\n');
}

it('lists every reason against an adoption at once, and prints no secret', async () => {
  const world = foreign('kubespray');
  const [server, worker] = [world.machine('cp-2'), world.machine('w-1')];
  const flags = ['anonymous-auth=false', 'cloud-provider=external', 'token-auth-file=/etc/tokens.csv', 'encryption-provider-config=/etc/kms.yaml'].map((flag) => `"--${flag}"`);
  server.write(manifestPath('kube-apiserver'), server.text(manifestPath('kube-apiserver')).replace('"--anonymous-auth=True"', flags.join(',')));
  server.remove(`${PKI_DIR}/ca.key`);
  worker.write(KUBELET_CONFIG, worker.text(KUBELET_CONFIG).replace('cgroupDriver: systemd', 'cgroupDriver: cgroupfs'));
  worker.write('/etc/containerd/certs.d/docker.io/hosts.toml', '[host."https://mirror.example".header]\nAuthorization = "Basic c2VjcmV0"\n');
  world.cluster!.members = [...world.cluster!.members, { id: 'ff', name: 'etcd4', peerURL: 'https://10.0.0.99:2380', clientURL: 'https://10.0.0.99:2379', isLearner: true }];
  const reasons = await reasonsAgainst(world, await fileOf({ podSecurity: 'baseline' }));
  const expected = [
    '--anonymous-auth=false',
    '--cloud-provider',
    '--token-auth-file',
    'adopt-encryption cp-2',
    'ca.key is missing',
    'cgroupfs',
    'hosts.toml has header',
    'etcd4',
    'spec.podSecurity',
  ];
  expect(expected.filter((words) => !reasons.includes(words))).toEqual([]);
  expect(reasons).not.toContain('c2VjcmV0');
});

it('rejects a file that lacks a node, and a cluster that kubewright made', async () => {
  const smaller = await fileOf({ nodes: NODES.slice(0, 3) });
  expect(await reasonsAgainst(foreign('kubeadm'), smaller)).toContain('adopt-nodes : the cluster has w-1 at 10.0.0.21, and the file does not');
  await expect(preview(deployed)).rejects.toThrow('kubewright keeps this cluster already');
});
