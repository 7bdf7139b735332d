import { followAdvice, type Follower } from '../../../test/lab-support/damage/follow-advice.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from '../deployment.ts';
import { settleWorld } from '../sim-controllers.ts';
import { SimWorld } from '../sim-world.ts';
import { DamagedCluster } from './damaged-cluster.ts';
import { DAMAGES } from './damages.ts';
import { FAULTS, type Fault } from './faults.ts';
import { SimulatedFile } from './simulated-file.ts';
import { kubewrightOn } from './simulated-kubewright.ts';

async function deploy(entry: ClusterEntry) {
  const loaded = loadedOf(clusterOf(entry));
  const deployed = new SimWorld(loaded.cluster, new VirtualClock());
  await applyOn(deployed, loaded);
  return { entry, loaded, deployed };
}

/** Each machine adds to the time of a test, and only a pair needs two workers. */
const FOR_ONE = await deploy(plainEntry);
const FOR_TWO = await deploy({
  ...plainEntry,
  nodes: [...plainEntry.nodes, { name: 'w-2', address: '10.0.0.22', role: 'worker', labels: {}, taints: [] }],
});

/** Each fault has a machine of its own. */
const MACHINES = { worker: ['w-1', 'w-2'], 'control-plane': ['cp-2', 'cp-3'], cluster: ['cp-1', 'cp-1'] } as const;

interface Placed extends Fault {
  readonly node: string;
}

function placed(name: string, at: number): Placed {
  const fault = FAULTS[name];
  const node = fault && MACHINES[fault.of][at];
  if (fault === undefined || node === undefined) throw new Error(`there is no fault ${name}, or no machine for it`);
  return { ...fault, node };
}

export interface Met {
  /** Without `kubewright`. */
  readonly commands: readonly string[];
  /** The commands that the faults list as their cures. */
  readonly cures: readonly string[];
  /** Promises that kubewright has broken on the way. */
  readonly problems: readonly string[];
  readonly output: string;
}

/** It does not ask kubewright. */
function leftBroken(world: SimWorld, entry: ClusterEntry, lost: readonly string[]): readonly string[] {
  const { nodes = {}, members = [] } = world.cluster ?? {};
  const listed = [...Object.keys(nodes), ...members.map(({ name }) => name)];
  return [
    ...lost.flatMap((name) => (listed.includes(name) ? `${name} is still in the cluster` : [])),
    ...entry.nodes
      .filter(({ name }) => !lost.includes(name))
      .flatMap(({ name, role }) => [
        ...(name in nodes && world.isReady(name) ? [] : [`${name} is not Ready`]),
        ...(role === 'worker' || world.isServing(world.machine(name)) ? [] : [`${name} does not serve`]),
      ]),
    ...members.flatMap(({ alarms = [] }) => alarms),
  ];
}

/** The commands that may cure these faults together. Any other one costs more than they need. */
function mildest(faults: readonly Placed[], cures: readonly string[], cluster: string): readonly string[] {
  const [isMajority, repair] = [faults.filter(({ of }) => of === 'control-plane').length > 1, 'apply --allow repair='];
  const wasStopped = faults.every(({ inflict }) => inflict === DAMAGES['stopped kubelet']);
  const dead = lostAmong(faults)
    .map((name) => ` --dead ${name}`)
    .join('');
  const isOutage = isMajority || faults.some(({ of, losesData }) => of === 'cluster' && losesData);
  // A renewal restarts every member, which none may while one is corrupt. The corrupt one needs the others to leave.
  const expired = faults.filter(({ of, commands }) => of === 'control-plane' && commands.includes('certs renew'));
  const isCorrupt = faults.some(({ inflict }) => inflict === FAULTS['corrupt member']?.inflict);
  return [
    'apply',
    ...(isCorrupt ? expired.map(({ node }) => `apply --allow rebuild=${node}`) : []),
    ...cures,
    // Control planes that get a quorum only together have one flag.
    ...(isOutage && (wasStopped || cures.some((cure) => cure.startsWith(repair))) ? [`${repair}${cluster}`] : []),
    ...(isMajority && faults.every(({ losesData }) => losesData) ? [`recover${dead} --allow recover=${cluster}`] : []),
  ];
}

const lostAmong = (faults: readonly Placed[]): readonly string[] =>
  faults.flatMap(({ isLost, node }) => (isLost ? node : []));

/** Takes a manual step only when the advice asks for it, and never twice. */
function personFor(
  faults: readonly Placed[],
  ill: DamagedCluster,
  file: SimulatedFile,
): NonNullable<Follower['byHand']> {
  const taken = new Set<string>();
  const isLost = (name: string): boolean => lostAmong(faults).includes(name);
  const giveUp = (advice: string): string | true | undefined => {
    const command = /will not come back, run (kubewright [^,.]*)/.exec(advice)?.[1];
    if (command?.match(/(?<=--dead )\S+/g)?.every(isLost)) return `${command} -f ${file.loaded.path}`;
    const dropped = /\bstart (.*) not come back, remove it from the cluster file/.exec(advice)?.[1]?.match(/\w+-\d/g);
    if (!dropped?.every(isLost)) return undefined;
    file.remove(dropped);
    return true;
  };
  const take = (fault: Placed | undefined, advice: string): true | undefined => {
    if (fault === undefined) return undefined;
    fault.byHand?.act(ill.world.machine(fault.node), ill, advice);
    taken.add(`${fault.node} ${advice}`);
    return true;
  };
  return (advice) => {
    const fitting = faults.filter(({ byHand, node }) => byHand?.advice.test(advice) && !taken.has(`${node} ${advice}`));
    const named = fitting.find(({ node }) => advice.includes(node));
    return take(named, advice) ?? giveUp(advice) ?? take(fitting[0], advice) ?? false;
  };
}

/** A cluster that was healthy before these faults, with its file and the command line. */
export function withFaults(...names: readonly string[]) {
  const { entry, loaded, deployed } = names.length === 1 ? FOR_ONE : FOR_TWO;
  const ill = new DamagedCluster(() => entry, deployed);
  const { world } = ill;
  const faults = names.map(placed);
  settleWorld(world);
  const file = new SimulatedFile(entry, loaded);
  const run = kubewrightOn(ill, file);
  for (const { inflict, node } of faults) inflict(world.machine(node), ill);
  return { entry, ill, faults, file, run };
}

/** Inflicts one or two faults on a healthy cluster, and follows kubewright's advice. */
export async function meetFaults(...names: readonly string[]): Promise<Met> {
  const { entry, ill, faults, file, run } = withFaults(...names);
  const { world } = ill;
  const followed = await followAdvice(file.loaded.path, { run, byHand: personFor(faults, ill, file) });
  const { report, isHealthy, lastAdvice, circle, output } = followed;
  const commands = followed.commands.map((command) =>
    command.replace('kubewright ', '').replace(/cp-\d:\S+/, 'SNAPSHOT'),
  );
  const cures = faults.flatMap((each) => each.commands.map((command) => command.replace('NODE', each.node)));
  const isShared = names[0] === names[1] && faults[0]?.ifShared?.test(lastAdvice) === true;
  const isStopped =
    lastAdvice.includes('continue with kubewright restore') &&
    faults.some(({ stopsRestore, node }) => stopsRestore && output.includes(`next: fix the cause on ${node},`));
  const problems = [
    ...(report.ok ? ['verify finds nothing'] : []),
    ...(circle === undefined ? [] : [`twice: ${circle}`]),
    ...(isHealthy ? leftBroken(world, entry, lostAmong(faults)) : []),
    ...(isHealthy || isShared || isStopped ? [] : [`ends at: ${lastAdvice}`]),
    ...commands.flatMap((each) => (mildest(faults, cures, world.name).includes(each) ? [] : `too strong: ${each}`)),
    ...world.violations,
  ];
  return { commands, cures, problems, output };
}
