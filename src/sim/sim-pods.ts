import type { NodeFact } from '../facts/cluster-facts.ts';
import { manifestPath, STATIC_PODS } from '../facts/kubernetes-paths.ts';
import { toHostId } from '../plan/plan.ts';
import { parseYamlOnce } from './kubeadm-documents.ts';
import { accepts, tokenFrom, type TokenFlags } from './pods/api-server.ts';
import { NO_PODS, type PodNode, type PodState } from './pods/pod-state.ts';
import { settlePods } from './pods/settle-pods.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

const MIB = 1024 ** 2;
const UNITS: Readonly<Record<string, number>> = { '': 1, Ki: 1024, Mi: MIB, Gi: 1024 * MIB, k: 1e3, M: 1e6, G: 1e9 };

type Amounts = Readonly<Record<string, string | number | undefined>>;

interface KubeletConfig {
  readonly kubeReserved?: Amounts;
  readonly systemReserved?: Amounts;
  readonly evictionHard?: Amounts;
  readonly allowedUnsafeSysctls?: readonly string[];
}

interface Manifest {
  readonly spec: { readonly containers: readonly { readonly resources?: Readonly<Record<string, Amounts>> }[] };
}

function mebibytes(amount: string | number = 0, wholeMiB = 0): number {
  const [, number, unit = ''] = /^([\d.]+)(.*)$/.exec(String(amount)) ?? [];
  const factor = unit === '%' ? (wholeMiB * MIB) / 100 : UNITS[unit];
  if (factor === undefined || number === undefined) throw new Error(`the simulation cannot read the amount ${amount}`);
  return (Number(number) * factor) / MIB;
}

/** The memory that each static pod requests, by its program. A limit without a request is also the request. */
export function staticPodsOn(machine: SimMachine | undefined): readonly (readonly [string, number])[] {
  return STATIC_PODS.flatMap((program) => {
    const text = machine?.text(manifestPath(program)) ?? '';
    if (text === '') return [];
    const { requests, limits } = parseYamlOnce<Manifest>(text).spec.containers[0]?.resources ?? {};
    return [[program, mebibytes(requests?.['memory'] ?? limits?.['memory'])] as const];
  });
}

export const capacityMiB = (machine: SimMachine | undefined): number =>
  (machine?.facts.platform.memoryBytes ?? 0) / MIB;

export function podNodeOf(world: SimWorld, { name, isCordoned, taints }: NodeFact): PodNode {
  const machine = world.machines.get(toHostId(name));
  const config = parseYamlOnce<KubeletConfig | null>(machine?.loadedKubeletConfig ?? '') ?? {};
  const { kubeReserved = {}, systemReserved = {}, evictionHard = { 'memory.available': '100Mi' } } = config;
  const reserved = [kubeReserved['memory'], systemReserved['memory'], evictionHard['memory.available']];
  const capacity = capacityMiB(machine);
  return {
    name,
    isReady: world.isReady(name),
    isCordoned: isCordoned === true,
    taints: taints.flatMap(({ key, effect }) => (effect === 'PreferNoSchedule' ? [] : key)),
    allocatableMiB: reserved.reduce<number>((left, each) => Math.max(0, left - mebibytes(each, capacity)), capacity),
    staticMiB: staticPodsOn(machine).reduce((sum, [, memoryMiB]) => sum + memoryMiB, 0),
    unsafeSysctls: config.allowedUnsafeSysctls ?? [],
  };
}

function tokenFlagsOf(server: SimMachine): TokenFlags {
  const valuesOf = (flag: string): readonly string[] =>
    server.command('kube-apiserver').flatMap((word) => (word.startsWith(flag) ? word.slice(flag.length) : []));
  return {
    issuers: valuesOf('--service-account-issuer='),
    audiences: valuesOf('--api-audiences=').flatMap((list) => list.split(',')),
  };
}

/** Lets the pods follow the machines, if the cluster has any. A token that an API server rejects is a violation. */
export function runPods(world: SimWorld, servers: readonly SimMachine[]): void {
  const { cluster, violations } = world;
  if (cluster?.pods === undefined || servers.length === 0) return;
  const flags = servers.map((server) => [server.name, tokenFlagsOf(server)] as const);
  cluster.pods = settlePods(cluster.pods, {
    nodes: Object.values(cluster.nodes).map((node) => podNodeOf(world, node)),
    nowMs: world.clock.now(),
    tokens: flags.map(([, each]) => tokenFrom(each)),
    isHeld: cluster.hasRestoreGate,
  });
  const used = cluster.pods.pods.flatMap(({ isReady, tokens }) => (isReady ? tokens : []));
  for (const [server, own] of flags) {
    const rejected = used.find((token) => !accepts(own, token));
    const line = rejected && `the API server of ${server} rejects the tokens that pods have from ${rejected.issuer}`;
    if (line !== undefined && !violations.includes(line)) violations.push(line);
  }
}

/** Does what a user does with kubectl. A cluster has no pods before the first call. */
export function changePods(world: SimWorld, change: (state: PodState) => PodState): void {
  const { cluster } = world;
  if (cluster === undefined) throw new Error('there is no cluster');
  cluster.pods = change(cluster.pods ?? NO_PODS);
  runPods(world, world.servers());
}
