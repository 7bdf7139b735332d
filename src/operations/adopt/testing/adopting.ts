import { parseDocument, stringify, type Document } from 'yaml';
import { checkAdoption, type AdoptionCheck } from '../../../adoptable/run/check-adoption.ts';
import { SILENT } from '../../../app/consents/consents.ts';
import { readClusterFile, type LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import type { RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { sourceAtHand } from '../../../app/releases/artifact-source.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { applyOn, carryOut, madeFor, planOn, type Command } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { verifyWorld } from '../../../sim/judge-world.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { planAdoptionFinish, planAdoptionUndo } from '../run/end-adoption.ts';
import { planClusterAdoption, type PlannedAdoption } from '../run/plan-cluster-adoption.ts';
import { makeForeign, type Layout } from './foreign-world.ts';
import { beyondProtections } from './first-apply.ts';

export const nodeEntry = (name: string, last: number): object => ({
  name,
  address: `10.0.0.${last}`,
  role: name.startsWith('cp-') ? 'control-plane' : 'worker',
});
export const NODES = [nodeEntry('cp-1', 11), nodeEntry('cp-2', 12), nodeEntry('cp-3', 13), nodeEntry('w-1', 21)];
export const load = (text: string): Promise<LoadedCluster> => readClusterFile('cluster.yaml', undefined, { text });
export const fileOf = (spec: object): Promise<LoadedCluster> =>
  load(
    stringify({
      apiVersion: 'kubewright.dev/v1alpha1',
      kind: 'Cluster',
      metadata: { name: 'demo' },
      spec: { kubernetes: { version: '1.36.3' }, nodes: NODES, ...spec },
    }),
  );

export const draft = await fileOf({});
export const deployed = new SimWorld(draft.cluster, new VirtualClock());
await applyOn(deployed, draft);

export function foreign(layout: Layout): SimWorld {
  const world = copyWorld(deployed, draft.cluster);
  makeForeign(world, draft.cluster, layout);
  return world;
}

const { release, artifacts } = madeFor('1.36.3');
export const publishedSource = sourceAtHand({ ...release, imageSet: 'published' }, artifacts);
export const contextOf = ({ fleet }: SimOperator): SettleContext => ({
  fleet,
  signal: new AbortController().signal,
  onProgress: () => undefined,
  purpose: SILENT,
});
const planAdopt = (loaded: LoadedCluster, context: SettleContext): Promise<PlannedAdoption> =>
  planClusterAdoption(loaded, { ...context, artifacts: publishedSource });
const commandOf =
  (command: string, plan: (loaded: LoadedCluster, context: SettleContext) => Promise<RunnablePlan>): Command =>
  (world, loaded, hooks) =>
    carryOut(world, (operator) => world.clock.drive(plan(loaded, contextOf(operator))), hooks, {
      command,
      runsDuringAdoption: true,
    });
export const [adoptOn, undoOn, finishOn] = [
  commandOf('adopt', planAdopt),
  commandOf('adopt --undo', planAdoptionUndo),
  commandOf('adopt --finish', planAdoptionFinish),
];
export const preview = (world: SimWorld, loaded = draft): Promise<PlannedAdoption> =>
  world.clock.drive(planAdopt(loaded, contextOf(new SimOperator(world))));

/** Runs a command, and returns everything that went wrong. */
export async function run(command: Command, world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const { outcome } = await command(world, loaded);
  return [
    ...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`),
    ...world.violations,
  ];
}

/** Adopts the cluster, and returns everything that went wrong, that `verify` finds, or that `plan` still has. */
export async function adopted(world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const problems = await run(adoptOn, world, loaded);
  if (problems.length > 0) return problems;
  return [
    ...(await verifyWorld(world, loaded.cluster)),
    ...beyondProtections((await planOn(world, loaded)).json).map((step) => `still to do: ${step}`),
  ];
}

/** What `--undo` must restore. */
export function layoutOf(world: SimWorld): object {
  const machines = [...world.machines.values()].map((machine) => ({
    files: Object.fromEntries(
      machine
        .paths('/')
        .filter(
          (path) =>
            new RegExp(
              '^/(etc/(systemd|hosts|kubewright|kubernetes/manifests)|' +
                'usr/local|var/lib/(kubelet/[ck]|kubewright/adoption))',
            ).test(path) && !path.endsWith('haproxy.service'),
        )
        .map((path) => [path, machine.text(path).replace(/--advertise-address=[\d.]+/, '')]),
    ),
    servers: Object.entries(machine.facts.kubeconfigs).map(([path, { server }]) => `${path} ${server}`),
    units: Object.keys(machine.facts.units).filter((unit) => machine.isRunning(unit)),
  }));
  return { machines, members: world.cluster?.members, configMaps: world.cluster?.configMaps };
}

export const checkOn = (world: SimWorld, loaded = draft): Promise<AdoptionCheck> =>
  world.clock.drive(checkAdoption(loaded, contextOf(new SimOperator(world)), []));

/** The errors of the check, one a line. */
export async function reasonsAgainst(world: SimWorld, loaded = draft): Promise<string> {
  const { findings } = (await checkOn(world, loaded)).report;
  return findings
    .flatMap(({ severity, code, node: name = '', evidence }) =>
      severity === 'error' ? [`${code} ${name}: ${evidence.join('; ')}`] : [],
    )
    .join('\n');
}

/** The cluster file as the check completes it. Throws if the check rejects the cluster. */
export async function completedFile(world: SimWorld, given = draft): Promise<LoadedCluster> {
  const { loaded, report } = await checkOn(world, given);
  if (loaded === undefined || report.findings.some(({ severity }) => severity === 'error'))
    throw new Error(await reasonsAgainst(world, given));
  return load(loaded.text);
}

export function edited({ text }: LoadedCluster, edit: (document: Document) => unknown): Promise<LoadedCluster> {
  const document = parseDocument(text);
  edit(document);
  return load(document.toString());
}

/** Removes ipvs, the DNS cache and their interfaces. */
export function withIptables(world: SimWorld): SimWorld {
  changeShared(world, 'mode: ipvs', 'mode: iptables');
  const { 'kube-system/DaemonSet/nodelocaldns': _cache, ...others } = world.cluster?.workloads ?? {};
  if (world.cluster !== undefined) world.cluster.workloads = others;
  for (const machine of world.machines.values())
    machine.facts = {
      ...machine.facts,
      addresses: machine.facts.addresses.filter(({ address }) => address === machine.address),
    };
  return world;
}

/** Replaces a text in all ConfigMaps. */
export function changeShared({ cluster }: SimWorld, from: string, to: string): void {
  if (cluster !== undefined)
    cluster.configMaps = JSON.parse(
      JSON.stringify(cluster.configMaps).replaceAll(from, to),
    ) as typeof cluster.configMaps;
}
