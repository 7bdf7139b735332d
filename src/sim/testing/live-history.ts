import { VirtualClock } from '../../engine/virtual-clock.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { applyOn, Killed, loadedOf, never } from '../deployment.ts';
import { SimWorld } from '../sim-world.ts';
import {
  EDGE,
  WORKERS,
  type Harm,
  type History,
  type HistoryEvent,
  type Key,
  type Run,
  type Worker,
} from './any-history.ts';
import { DamagedCluster, type Applied } from './damaged-cluster.ts';
import { FIRST_VALUES, HarmedWorkers, KEYS, SETTINGS, valueOn, withValues } from './harmed-workers.ts';
import { DAEMON, HistoryJudge, type File } from './history-judge.ts';

export interface Lived extends Pick<HistoryJudge, 'faults' | 'situations'> {
  /** Each event, with what its commands have printed. */
  readonly log: readonly string[];
}

/** Gives kubewright a defect. */
export type Mutant = (ill: DamagedCluster) => void;

/** Runs the events of a history on a new cluster, with the whole flow of `apply`. */
export async function liveHistory(history: History, mutant?: Mutant): Promise<Lived> {
  const ill = await newCluster(history.controlPlanes);
  mutant?.(ill);
  const user = new User(history, ill);
  const { faults, situations } = user.judge;
  for (const event of history.events) {
    const earlier = faults.length;
    await user.live(event);
    user.log.push(...faults.slice(earlier).map(({ property, what }) => `  FAULT ${property}: ${what}`));
  }
  return { faults, situations, log: user.log };
}

const deployed = new Map<number, SimWorld>();

async function newCluster(controlPlanes: number): Promise<DamagedCluster> {
  const workers = WORKERS.map(
    (name, index) => ({ name, address: `10.0.0.2${index + 1}`, role: 'worker', labels: {}, taints: [] }) as const,
  );
  const entry = { ...plainEntry, nodes: [...plainEntry.nodes.slice(0, controlPlanes), ...workers] };
  if (!deployed.has(controlPlanes)) {
    const world = new SimWorld(clusterOf(entry), new VirtualClock());
    await applyOn(world, loadedOf(clusterOf(entry)));
    deployed.set(controlPlanes, world);
  }
  return new DamagedCluster(() => entry, deployed.get(controlPlanes));
}

function entryOf(entry: ClusterEntry, { limit, edge }: History, { values, held }: File): ClusterEntry {
  const isIn = (names: readonly string[], name: string): boolean => names.includes(name);
  return {
    ...withValues(entry, values),
    pools: edge && { edge },
    rollout: {
      workers: { maxUnavailable: limit },
      beforeDrain: [{ run: DAEMON.stop, where: 'node' }],
      afterReturn: [{ run: DAEMON.start, where: 'node' }],
    },
    nodes: entry.nodes.map((node) => ({
      ...node,
      ...(node.role === 'worker' && { hold: isIn(held, node.name) }),
      ...(edge !== undefined && isIn(EDGE, node.name) && { pool: 'edge' }),
    })),
  };
}

function versionAfter(now: string, by: 'patch' | 'minor'): string | undefined {
  const newer = SETTINGS.version.values.filter((version) => version > now);
  const ofNextMinor = newer.find((version) => version.split('.')[1] !== now.split('.')[1]);
  return (by === 'minor' ? ofNextMinor : undefined) ?? newer[0];
}

/** Scripts end in this time, and locks expire. */
const BETWEEN_COMMANDS_MS = 900_000;

/** Edits the file, runs commands, and reads what they print. */
class User {
  readonly log: string[] = [];
  readonly judge: HistoryJudge;
  readonly #history: History;
  readonly #ill: DamagedCluster;
  readonly #workers: HarmedWorkers;
  #file: File = { values: FIRST_VALUES, held: [] };
  readonly #olderFiles: File[] = [];
  readonly #edits: { readonly key: Key; readonly from: string }[] = [];
  readonly #used = new Set<string>();
  /** The values of `--allow` that the last command has printed. */
  #advised: readonly string[] = [];

  constructor(history: History, ill: DamagedCluster) {
    this.#history = history;
    this.#ill = ill;
    this.#workers = new HarmedWorkers(ill);
    this.judge = new HistoryJudge(history, ill.world, this.#workers);
    ill.world.onMoment = () => this.judge.watch();
  }

  async live(event: HistoryEvent): Promise<void> {
    this.log.push(JSON.stringify(event));
    const target = 'node' in event && event.node !== 'canary' ? event.node : this.judge.canary;
    switch (event.is) {
      case 'change': {
        const fresh = SETTINGS[event.key].values.slice(1).find((value) => !this.#used.has(`${event.key} ${value}`));
        return this.#change(event.key, fresh, event);
      }
      case 'upgrade':
        return this.#change('version', versionAfter(this.#file.values.version, event.by), event);
      case 'revert':
        return this.#revert(event);
      case 'retry':
        return this.#apply(event);
      case 'allow':
        return this.#apply({}, this.#advisedOf('failed-change', 'unavailable'));
      case 'older file':
        return this.#applyOlder(event.age);
      case 'hold':
        return this.#toggleHold(target);
      case 'break':
        return this.#workers.break(target, event.how);
      case 'fix':
        return this.#workers.fix();
      case 'time passes':
        return this.#workers.passTime();
    }
  }

  #save(file: File): void {
    this.#olderFiles.push(this.#file);
    this.#file = file;
  }

  #toggleHold(node: Worker): void {
    const { values, held } = this.#file;
    this.#save({ values, held: held.includes(node) ? held.filter((other) => other !== node) : [...held, node] });
  }

  async #applyOlder(age: number): Promise<void> {
    const file = this.#olderFiles.at(-age) ?? this.#olderFiles[0];
    if (file === undefined) return;
    this.judge.situations.push('an older file');
    await this.#run(file, {}, []);
  }

  #set(key: Key, value: string): void {
    this.#save({ ...this.#file, values: { ...this.#file.values, [key]: value } });
  }

  async #change(key: Key, value: string | undefined, run: Run & { readonly harm?: Harm | undefined }): Promise<void> {
    if (value === undefined) return this.#apply(run);
    const isFresh = !this.#used.has(`${key} ${value}`);
    this.#used.add(`${key} ${value}`);
    const isOfEdge = this.#history.edge !== undefined && run.harm?.isOfEdge === true;
    if (isFresh && run.harm !== undefined)
      this.#workers.bad.push({ ...run.harm, isOfEdge, key, value, struck: new Set() });
    const wasCalm = KEYS.every((each) => this.#isSettled(each));
    this.#edits.push({ key, from: this.#file.values[key] });
    this.#set(key, value);
    if (!wasCalm || !this.#mustArrive(run)) return this.#apply(run);
    if (WORKERS.some((node) => this.#workers.isDown(node))) this.judge.situations.push('a change past a dead worker');
    await this.#insist();
    this.judge.expectArrival('progress', key, this.#file);
  }

  async #revert(run: Run): Promise<void> {
    const edit = this.#edits.pop();
    if (edit === undefined) return this.#apply(run);
    const { key, from } = edit;
    const wasCalm = KEYS.every((each) => each === key || this.#isSettled(each));
    this.#set(key, from);
    const owed = WORKERS.filter((node) => valueOn(this.#ill.world.machine(node), key) !== from);
    // The API servers cannot go below a kubelet, so kubewright rejects such a rollback.
    const hasSkew = key === 'version' && owed.some((node) => !this.judge.isWithinReach(node, this.#file));
    if (!wasCalm || hasSkew || !this.#mustArrive(run)) return this.#apply(run);
    if (owed.some((node) => !this.#workers.startsPods(node)))
      this.judge.situations.push(`a ${key === 'version' ? 'rollback' : 'revert'} with a broken canary`);
    await this.#insist();
    this.judge.expectArrival('revert', key, this.#file);
  }

  /** Whether no rollout of this key is under way. */
  #isSettled(key: Key): boolean {
    const { machines } = this.#ill.world;
    const isExempt = (name: string): boolean =>
      WORKERS.some((node) => node === name && !this.judge.isWithinReach(node, this.#file));
    return [...machines.values()].every((each) => isExempt(each.name) || valueOn(each, key) === this.#file.values[key]);
  }

  #mustArrive({ until, killedAt }: Run): boolean {
    const isHarmless = !this.#workers.bad.some(({ key, value }) => this.#file.values[key] === value);
    return isHarmless && until === undefined && killedAt === undefined;
  }

  /** Applies the file. A limit may then ignore the workers that only a person can bring back, but no other. */
  async #insist(): Promise<void> {
    await this.#apply({});
    const isLost = (node: Worker): boolean =>
      this.#workers.unrelated.has(node) || !this.judge.isWithinReach(node, this.#file);
    const allow = WORKERS.filter(isLost).map((node) => `unavailable=${node}`);
    if (allow.some((word) => this.#advised.includes(word))) await this.#apply({}, allow);
  }

  #advisedOf(...codes: readonly string[]): readonly string[] {
    return this.#advised.filter((word) => codes.some((code) => word.split('=')[0] === code));
  }

  /** The owner of the file means its version, and passes the flags for that. */
  async #apply(run: Run, allow: readonly string[] = []): Promise<void> {
    const { version } = this.#file.values;
    const isRollback = this.#olderFiles.some(({ values }) => values.version > version);
    const given = [...allow, ...(isRollback ? ['downgrade'] : [])];
    await this.#run(this.#file, run, given);
    const again = this.#advisedOf('upgrade-again');
    if (again.length > 0) await this.#run(this.#file, run, [...given, ...again]);
  }

  async #run(file: File, { until, killedAt }: Run, allow: readonly string[]): Promise<void> {
    const [ill, { judge }] = [this.#ill, this];
    const { world } = ill;
    ill.edit((entry) => entryOf(entry, this.#history, file));
    world.until = until;
    world.said.length = 0;
    const failures: string[] = [];
    let ofWorkers = 0;
    ill.onRecord = (record, operator) => {
      judge.watch();
      if (record.type === 'step.failed') failures.push(`${record.step} failed: ${record.message}`);
      if (record.type !== 'step.started' && record.type !== 'step.finished') return;
      if (!/^w-\d\/(?!images)/.test(record.step)) return;
      ofWorkers += 1;
      if (ofWorkers === killedAt) operator.kill();
    };
    judge.begin({ file, until, allow });
    const applied = await ill.apply(allow).catch((error: unknown): undefined => {
      if (!(error instanceof Killed)) throw error;
      judge.situations.push('a kill');
    });
    await world.clock.drive(world.clock.sleep(BETWEEN_COMMANDS_MS, never()));
    judge.end(applied);
    const printed = [...failures, ...(applied === undefined ? [] : linesOf(applied))];
    const advice = [...printed, ...world.said].join('\n').matchAll(/--allow ([a-z-]+(?:=[-a-z\d.]*[a-z\d])?)/g);
    this.#advised = [...new Set([...advice].flatMap(([, word]) => word ?? []))];
    const result = applied === undefined ? 'killed' : `exit code ${applied.exitCode} after ${applied.done.join(' ')}`;
    this.log.push(`  apply${allow.map((word) => ` --allow ${word}`).join('')}: ${result}`);
    this.log.push(...printed.map((line) => `    ${line}`));
  }
}

function linesOf({ error, skipped, next }: Applied): readonly string[] {
  return [...(error === undefined ? [] : [error.message, ...error.details]), ...skipped, ...(next ? [next] : [])];
}
