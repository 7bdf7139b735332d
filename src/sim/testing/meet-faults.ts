import { followAdvice } from '../../../test/lab-support/damage/follow-advice.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from '../deployment.ts';
import { settleWorld } from '../sim-controllers.ts';
import { SimWorld } from '../sim-world.ts';
import { DamagedCluster } from './damaged-cluster.ts';
import { DAMAGES } from './damages.ts';
import { FAULTS, type Fault } from './faults.ts';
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
function leftBroken(world: SimWorld, entry: ClusterEntry): readonly string[] {
  const { nodes = {}, members = [] } = world.cluster ?? {};
  return [
    ...entry.nodes.flatMap(({ name, role }) => [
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
  return [
    'apply',
    ...cures,
    // Control planes that get a quorum only together have one flag.
    ...(isMajority && (wasStopped || cures.some((cure) => cure.startsWith(repair))) ? [`${repair}${cluster}`] : []),
    ...(isMajority && faults.every(({ losesData }) => losesData) ? [`recover --allow recover=${cluster}`] : []),
  ];
}

/** Inflicts one or two faults on a healthy cluster, and follows kubewright's advice. */
export async function meetFaults(...names: readonly string[]): Promise<Met> {
  const { entry, loaded, deployed } = names.length === 1 ? FOR_ONE : FOR_TWO;
  const ill = new DamagedCluster(() => entry, deployed);
  const { world } = ill;
  const faults = names.map(placed);
  settleWorld(world);
  for (const { inflict, node } of faults) inflict(world.machine(node), ill);
  const manual = new Set(faults);
  const byHand = (advice: string): boolean => {
    const fitting = [...manual].filter((each) => each.byHand?.advice.test(advice));
    const fault = fitting.find(({ node }) => advice.includes(node)) ?? fitting[0];
    fault?.byHand?.act(world.machine(fault.node), ill);
    return fault !== undefined && manual.delete(fault);
  };
  const followed = await followAdvice(loaded.path, { run: kubewrightOn(ill, loaded), byHand });
  const { report, isHealthy, lastAdvice, circle, output } = followed;
  const commands = followed.commands.map((command) => command.replace('kubewright ', ''));
  const cures = faults.flatMap((each) => each.commands.map((command) => command.replace('NODE', each.node)));
  const isShared = names[0] === names[1] && faults[0]?.ifShared?.test(lastAdvice) === true;
  const problems = [
    ...(report.ok ? ['verify finds nothing'] : []),
    ...(circle === undefined ? [] : [`twice: ${circle}`]),
    ...(isHealthy ? leftBroken(world, entry) : []),
    ...(isHealthy || isShared ? [] : [`ends at: ${lastAdvice}`]),
    ...commands.flatMap((each) => (mildest(faults, cures, world.name).includes(each) ? [] : `too strong: ${each}`)),
    ...world.violations,
  ];
  return { commands, cures, problems, output };
}
