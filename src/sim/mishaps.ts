import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { RunEvent } from '../engine/events.ts';
import { applyOn, type Attempt, type AttemptEnd, type Command } from './deployment.ts';
import { settleWorld } from './sim-controllers.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/**
 * A failure during a command, right after a record of its journal.
 * People repair its consequences before the next command.
 */
export interface Mishap {
  readonly name: string;
  readonly befall: (attempt: Attempt, machine: SimMachine) => void;
}

export const mishaps = {
  killed: { name: 'the operator is killed', befall: ({ operator }) => operator.kill() },
  killedAndCut: {
    name: 'the operator is killed, and the machine at work loses its power',
    befall: ({ operator }, machine) => {
      operator.kill();
      machine.cut();
    },
  },
  cut: { name: 'the machine at work loses its power', befall: (_attempt, machine) => machine.cut() },
  lost: {
    name: 'the connection to the machine at work is lost, its script goes on',
    befall: ({ operator }, machine) => operator.lose(machine),
  },
} as const satisfies Readonly<Record<string, Mishap>>;

interface When {
  readonly mishap: Mishap;
  readonly at: number;
  /** Default: `apply`. */
  readonly command?: Command;
}

/** Runs a command with a failure right after its record `at`. Afterwards, machines without power are started again. */
export async function withMishap(
  world: SimWorld,
  loaded: LoadedCluster,
  { mishap, at, command = applyOn }: When,
): Promise<AttemptEnd> {
  const onRecord = (attempt: Attempt): void => {
    const record = attempt.records[at - 1];
    if (attempt.records.length === at && record !== undefined) mishap.befall(attempt, machineOf(world, record));
  };
  const end = await command(world, loaded, { onRecord });
  powerUp(world);
  return end;
}

/**
 * Runs a command, kills its operator, and cuts the power of its machine at the moment `at` within the scripts.
 * The half-done work of kubeadm and other programs stays.
 */
export async function cutWithin(
  world: SimWorld,
  loaded: LoadedCluster,
  at: number,
  command = applyOn,
): Promise<AttemptEnd> {
  let kill: () => void = () => undefined;
  world.onMoment = (machine, moments) => {
    if (moments !== at) return;
    kill();
    machine.cut();
  };
  const end = await command(world, loaded, {
    onRecord: ({ operator }) => {
      kill = () => operator.kill();
    },
  });
  world.onMoment = () => undefined;
  powerUp(world);
  return end;
}

function machineOf(world: SimWorld, record: RunEvent): SimMachine {
  const [first] = world.machines.keys();
  return world.machine(('node' in record ? record.node : first) ?? '');
}

/** Starts all machines that are off, except those of dead nodes. */
export function powerUp(world: SimWorld): void {
  for (const machine of world.machines.values()) {
    if (machine.isUp || world.dead.includes(machine.name)) continue;
    // A script that the power cut has ended would report the end of its restart only when the clock moves on.
    world.endRestart(machine);
    machine.boot();
  }
  settleWorld(world);
}
