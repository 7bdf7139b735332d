import { AppError } from '../../errors/app-error.ts';
import { FIRST_BOOT, parseFirstBoot, type BootWork } from '../../facts/preflight/first-boot.ts';
import type { Question } from '../../facts/question.ts';
import { hostOf, type Snapshot } from '../../facts/snapshot.ts';
import { standingOf } from '../../facts/standing.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { Role } from '../../model/cluster.ts';
import { lacksPrivateNetwork } from '../../model/public-address.ts';
import { toHostId } from '../../plan/plan.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { pause, type PollClock } from '../../util/poll.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { SettleContext } from './observe-settled.ts';
import { heldNodes } from '../../facts/decisions/held-nodes.ts';

/** A wrong address looks like a machine that boots, so silence gets less time than work that a machine reports. */
const [SILENT_MS, WORKING_MS] = [180_000, 900_000];
/** ufw's `limit` blocks six connections within 30 s. */
const EVERY_MS = 7000;
const REPEAT_LINE_MS = 30_000;
const ADDRESS = 'a private address';

const BOOT_STATE: Question<{ readonly awaits: BootWork | undefined; readonly present: readonly string[] }> = {
  id: 'first-boot',
  script: `${FIRST_BOOT}\nip -4 -o address show || true`,
  parse: (answer) => ({ awaits: parseFirstBoot(answer).bootWork, present: answer.match(/(?<= inet )[\d.]+/g) ?? [] }),
  timeoutMs: 30_000,
};

export interface BootContext extends SettleContext {
  /** How long a run waits for new machines, in seconds. 0: not at all. */
  readonly bootTimeout?: number | undefined;
  readonly clock?: PollClock;
}

type Nodes = readonly {
  readonly name: string;
  readonly address: string;
  readonly role: Role;
  readonly isHeld?: true;
}[];

interface Booting {
  readonly name: string;
  readonly address: string;
  readonly awaits: BootWork | 'SSH' | typeof ADDRESS;
  /** When it last reported work, from the start of the wait. */
  readonly heardMs: number;
}

const isWorking = ({ awaits }: Booting): boolean => awaits !== 'SSH' && awaits !== ADDRESS;

/**
 * Looks. If new machines are still booting, waits for them and looks again. A plan that is only shown does not wait.
 * Preflight reports machines that stay silent or get no address. Throws `host-unreachable` for those that stay busy.
 */
export async function observeBooted(
  nodes: Nodes,
  look: () => Promise<Snapshot>,
  context: BootContext,
): Promise<Snapshot> {
  const snapshot = await look();
  if (context.purpose.kind !== 'run' || context.bootTimeout === 0) return snapshot;
  const held = heldNodes(nodes, snapshot);
  const booting = bootingMachines(
    nodes.filter(({ name }) => context.fleet.has(toHostId(name)) && !held.has(name)),
    snapshot,
  );
  if (booting.length === 0) return snapshot;
  await awaitBoot(booting, context);
  return look();
}

/** None if the run would fail anyway: a login is rejected, or the cluster exists and is down. */
function bootingMachines(nodes: Nodes, snapshot: Snapshot): readonly Booting[] {
  const { cluster } = snapshot;
  if (cluster.state !== 'known' && nodes.some((node) => standingOf(node, snapshot) === 'ours')) return [];
  const booting: Booting[] = [];
  for (const { name, address } of nodes) {
    const host = hostOf(snapshot, toHostId(name));
    const isNew = cluster.state !== 'known' || !Object.hasOwn(cluster.value.nodes, name);
    if (host.state === 'known') {
      const present = host.value.addresses.map((each) => each.address);
      const isUnattached = isNew && lacksPrivateNetwork(address, present);
      const awaits = host.value.preflight?.bootWork ?? (isUnattached ? ADDRESS : undefined);
      if (awaits !== undefined) booting.push({ name, address, awaits, heardMs: 0 });
    } else if (isNew) {
      if (host.mayPass !== true) return [];
      booting.push({ name, address, awaits: 'SSH', heardMs: 0 });
    }
  }
  return booting;
}

async function awaitBoot(first: readonly Booting[], context: BootContext): Promise<void> {
  const { bootTimeout, onProgress } = context;
  const now = (): number => (context.clock ?? performance).now();
  const limitOf = (defaultMs: number): number => (bootTimeout === undefined ? scaled(defaultMs) : bootTimeout * 1000);
  const endOf = (machine: Booting): number =>
    Math.min(limitOf(WORKING_MS), isWorking(machine) ? Infinity : machine.heardMs + limitOf(SILENT_MS));
  const startMs = now();
  let booting = first;
  let said = { words: '', atMs: 0 };
  while (booting.length > 0) {
    const atMs = now() - startMs;
    const late = booting.filter((machine) => atMs >= endOf(machine));
    if (late.some(isWorking)) throw stillBooting(late, atMs);
    if (late.length > 0) return onProgress(`gave up on ${wordsOf(late)}. To wait longer, pass --boot-timeout`);
    const words = wordsOf(booting);
    if (words !== said.words || atMs - said.atMs >= REPEAT_LINE_MS) {
      const leftMs = Math.min(...booting.map(endOf)) - atMs;
      onProgress(`waiting up to ${Math.ceil(leftMs / 1000)} s for ${words}`);
      said = { words, atMs };
    }
    await pause(EVERY_MS, { ...context, what: words });
    const answers = await Promise.all(booting.map((machine) => askAgain(machine, now() - startMs, context)));
    if (answers.includes('failed')) return;
    booting = answers.filter((answer) => typeof answer !== 'string');
  }
}

async function askAgain(
  machine: Booting,
  heardMs: number,
  { fleet, signal }: BootContext,
): Promise<Booting | 'booted' | 'failed'> {
  try {
    const host = fleet.get(toHostId(machine.name));
    const { awaits, present } = host ? await askNode(host, BOOT_STATE, signal) : BOOT_STATE.parse('');
    if (awaits !== undefined) return { ...machine, awaits, heardMs };
    return lacksPrivateNetwork(machine.address, present) ? { ...machine, awaits: ADDRESS } : 'booted';
  } catch (error) {
    if (signal.aborted || !(error instanceof AppError)) throw error;
    // A reboot may also kill the script.
    return error.retry === 'safe' || error.code === 'remote-failed' ? { ...machine, awaits: 'SSH' } : 'failed';
  }
}

function wordsOf(booting: readonly Booting[]): string {
  const kinds = [...new Set(booting.map(({ awaits }) => awaits))];
  const namesOf = (kind: string): readonly string[] =>
    booting.filter(({ awaits }) => awaits === kind).map(({ name }) => name);
  return kinds.map((kind) => `${kind} on ${nameRanges(namesOf(kind))}`).join(' and ');
}

function stillBooting(late: readonly Booting[], waitedMs: number): AppError {
  const message = `timed out after ${Math.round(waitedMs / 1000)} s waiting for ${wordsOf(late)}`;
  return new AppError('host-unreachable', message, {
    changed: 'nothing',
    retry: 'safe',
    hint: 'read /var/log/cloud-init-output.log there. To wait longer, pass --boot-timeout. With 0, kubewright does not wait',
  });
}
