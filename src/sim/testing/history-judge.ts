import { compareVersions } from '../../model/kubernetes-version.ts';
import type { SimWorld } from '../sim-world.ts';
import { apiServerVersion } from '../versions.ts';
import { EDGE, WORKERS, type History, type Key, type Worker } from './any-history.ts';
import type { Applied } from './damaged-cluster.ts';
import { KEYS, valueOn, type BadValue, type HarmedWorkers, type Values } from './harmed-workers.ts';

export const PROPERTIES = {
  spread: 'a bad change breaks no more workers than the canaries',
  limit: 'no drain exceeds a limit that the file sets',
  revert: 'a broken canary never blocks its revert',
  progress: 'a worker that broke without the change blocks only itself',
  exit: 'exit code 0 means that nothing unlisted waits',
  world: 'the cluster keeps its quorum and its version skew',
} as const;
export type Property = keyof typeof PROPERTIES;

/** The commands of `spec.rollout`. Each runs on the node whose turn it is. */
export const DAEMON = { stop: 'systemctl stop storage', start: 'systemctl start storage' } as const;

export interface File {
  readonly values: Values;
  readonly held: readonly Worker[];
}

/** One `apply`. */
export interface Command {
  readonly file: File;
  readonly until: Worker | undefined;
  readonly allow: readonly string[];
}

/** The rollout of a bad value. An edit of another key does not begin a new one. */
interface Trial {
  readonly bad: BadValue;
  /** The workers that started pods until they got the value. */
  readonly victims: Set<Worker>;
  /** Those whose harm had shown when the current command began. */
  known: readonly Worker[];
}

/**
 * Watches the simulated machines during a history. It knows what the user has typed, and never reads the steps of a
 * plan or kubewright's notes in the cluster.
 */
export class HistoryJudge {
  readonly faults: { readonly property: Property; readonly what: string }[] = [];
  /** The situations in which a property could have failed. */
  readonly situations: string[] = [];
  /** The worker that a bad value has reached last. */
  canary: Worker = 'w-1';
  readonly #history: History;
  readonly #world: SimWorld;
  readonly #workers: HarmedWorkers;
  readonly #trials = new Map<BadValue, Trial>();
  #command: Command | undefined;
  #seen = new Map<Worker, { readonly bad: readonly BadValue[]; readonly works: boolean; readonly isOut: boolean }>();

  constructor(history: History, world: SimWorld, workers: HarmedWorkers) {
    this.#history = history;
    this.#world = world;
    this.#workers = workers;
  }

  begin(command: Command): void {
    const { file, allow } = command;
    this.#command = command;
    this.#remember();
    const isRollback = this.#controlPlanes().some(
      (name) => compareVersions(apiServerVersion(this.#world.machine(name)), `v${file.values.version}`) > 0,
    );
    for (const trial of this.#trials.values()) {
      const { bad, victims } = trial;
      // No canary stops a rollback, even if the earlier version has failed too.
      if (isRollback && bad.key === 'version') victims.clear();
      const hasRecovered = (node: Worker): boolean =>
        file.values[bad.key] !== bad.value && this.#workers.startsPods(node) && !this.#workers.on(node).includes(bad);
      for (const node of victims)
        if (allow.includes(`failed-change=${node}`) || hasRecovered(node)) victims.delete(node);
      trial.known = [...victims].filter((node) => bad.atOnce !== undefined || bad.struck.has(node));
    }
    for (const bad of this.#workers.bad.filter(({ key, value }) => file.values[key] === value))
      for (const node of this.#trialOf(bad).known) this.#noteRetry(bad, node, file);
    if (allow.some((word) => word.startsWith('failed-change='))) this.situations.push('--allow failed-change');
    if (WORKERS.some((node) => this.#owesDrain(node, file) && this.#outWith(node).length >= this.#limitOf(node)))
      this.situations.push('a drain is due at the limit');
  }

  /** Call it at each moment of a command, before the workers suffer from what they have got. */
  watch(): void {
    const command = this.#command;
    if (command === undefined) return;
    for (const [node, before] of this.#seen) {
      const news = this.#workers.on(node).filter((bad) => !before.bad.includes(bad));
      if (before.works) for (const bad of news) this.#judgeSpread(node, this.#trialOf(bad), command);
      if (!before.isOut && this.#workers.isCordoned(node)) this.#judgeLimit(node, command);
    }
    this.#workers.settle();
    this.#remember();
  }

  /** `applied`: undefined after a kill. */
  end(applied: Applied | undefined): void {
    this.watch();
    const command = this.#command;
    if (command === undefined) return;
    this.#command = undefined;
    const { file, until } = command;
    if (applied?.exitCode === 0) this.#judgeSuccess(file, applied);
    for (const what of this.#world.violations.splice(0)) this.faults.push({ property: 'world', what });
    // A node that fails after the end of a rollout stops nothing.
    for (const bad of this.#workers.bad) {
      const { victims, known } = this.#trialOf(bad);
      const hasEnded = this.#free(file).every((node) => !this.#lacks(node, bad.key, file));
      if (until === undefined && hasEnded && bad.atOnce === undefined && known.length === 0) victims.clear();
    }
  }

  /** Every node that kubewright may change must have the file's value, and work. */
  expectArrival(property: 'revert' | 'progress', key: Key, file: File): void {
    const reachable = WORKERS.filter((node) => this.isWithinReach(node, file));
    const lacking = [...this.#controlPlanes(), ...reachable].filter((node) => this.#lacks(node, key, file));
    const broken = reachable.filter((node) => this.#workers.on(node).length === 0 && !this.#workers.startsPods(node));
    if (lacking.length > 0) this.faults.push({ property, what: `${lacking.join(', ')} did not get the ${key}` });
    else if (broken.length > 0) this.faults.push({ property, what: `${broken.join(', ')} stayed broken` });
  }

  /** Whether nothing but a value of the file can be wrong with this worker. */
  isWithinReach(node: Worker, { held }: File): boolean {
    const fault = this.#workers.unrelated.get(node);
    return this.#world.machine(node).isUp && !held.includes(node) && (fault === undefined || fault === 'cordon');
  }

  #free(file: File): readonly Worker[] {
    return WORKERS.filter((node) => !file.held.includes(node) && !this.#workers.isDown(node));
  }

  #controlPlanes(): readonly string[] {
    return [...this.#world.machines.keys()].filter((name) => name.startsWith('cp-'));
  }

  #lacks(node: string, key: Key, { values }: File): boolean {
    return valueOn(this.#world.machine(node), key) !== values[key];
  }

  #isOut(node: Worker): boolean {
    return this.#workers.isDown(node) || this.#workers.isCordoned(node);
  }

  #remember(): void {
    const workers = this.#workers;
    this.#seen = new Map(
      WORKERS.map((node) => [
        node,
        { bad: workers.on(node), works: workers.startsPods(node), isOut: this.#isOut(node) },
      ]),
    );
  }

  #trialOf(bad: BadValue): Trial {
    const trial = this.#trials.get(bad) ?? { bad, victims: new Set(), known: [] };
    this.#trials.set(bad, trial);
    return trial;
  }

  #noteRetry(bad: BadValue, node: Worker, file: File): void {
    if (!this.#free(file).some((other) => other !== node && this.#lacks(other, bad.key, file))) return;
    const states = {
      'is on hold': file.held.includes(node),
      'is unreachable': !this.#world.machine(node).isUp,
      'crash-loops': this.#world.machine(node).isUp && this.#workers.isDown(node),
      'has undone the change': !this.#workers.on(node).includes(bad),
      'had passed its checks': bad.atOnce === undefined,
    };
    for (const [state, holds] of Object.entries(states))
      if (holds) this.situations.push(`a retry while the canary ${state}`);
    this.situations.push(`a retry of a bad ${bad.key}`);
  }

  #judgeSpread(node: Worker, { bad, victims, known }: Trial, { allow }: Command): void {
    this.canary = node;
    if (victims.has(node) || allow.includes(`failed-change=${node}`)) return;
    victims.add(node);
    const isUpgrade = bad.key === 'version';
    const batch = isUpgrade && Number.isFinite(this.#limitOf(node)) ? this.#limitOf(node) : 1;
    const hasPool = this.#history.edge !== undefined;
    const ofPool = [...victims].filter((other) => !hasPool || EDGE.includes(other) === EDGE.includes(node));
    // Before a harm has shown, each pool may have its canary. Afterwards, only the first batch may be completed.
    const counted = known.length > 0 ? [...victims] : bad.atOnce === undefined ? [] : ofPool;
    if (counted.length > batch)
      this.faults.push({ property: 'spread', what: `the ${bad.key} ${bad.value} reached ${counted.join(', ')}` });
  }

  #hasOwnLimit(node: Worker): boolean {
    return EDGE.includes(node) && this.#history.edge?.maxUnavailable !== undefined;
  }

  #limitOf(node: Worker): number {
    return (this.#hasOwnLimit(node) ? this.#history.edge?.maxUnavailable : this.#history.limit) ?? Infinity;
  }

  /** The workers that count against the limit of this one. */
  #outWith(node: Worker): readonly Worker[] {
    return WORKERS.filter((other) => this.#hasOwnLimit(other) === this.#hasOwnLimit(node) && this.#isOut(other));
  }

  #owesDrain(node: Worker, file: File): boolean {
    const [now, wanted] = [valueOn(this.#world.machine(node), 'version'), file.values.version];
    const isDue = this.#lacks(node, 'drained setting', file) || now.split('.')[1] !== wanted.split('.')[1];
    return isDue && !this.#isOut(node) && !file.held.includes(node);
  }

  #judgeLimit(node: Worker, { allow }: Command): void {
    const out = this.#outWith(node).filter((other) => !allow.includes(`unavailable=${other}`));
    if (Number.isFinite(this.#limitOf(node))) this.situations.push('a drain under a limit');
    if (out.length > this.#limitOf(node))
      this.faults.push({ property: 'limit', what: `after the drain of ${node}, ${out.join(', ')} were out` });
  }

  #judgeSuccess(file: File, { plans }: Applied): void {
    const { held = [], waiting = [] } = plans.at(-1) ?? {};
    const listed = new Set([
      ...held.filter((each) => each.waiting.length > 0 || each.unknown !== undefined).map(({ node }) => node),
      ...waiting.filter((each) => each.waiting.length > 0).map(({ node }) => node),
    ]);
    for (const node of [...this.#controlPlanes(), ...WORKERS]) {
      const owed = this.#owedTo(node, file);
      if (owed.length === 0) continue;
      this.situations.push(
        `exit code 0 while a node ${file.held.some((each) => each === node) ? 'on' : 'without'} hold waits`,
      );
      if (!listed.has(node)) this.faults.push({ property: 'exit', what: `${node} waits for: ${owed.join(', ')}` });
    }
  }

  /** A worker that was down before a change gets it without a test pod. Only `verify` would find that none starts. */
  #isKnownBroken(node: Worker): boolean {
    const isVictim = this.#workers.on(node).some((bad) => this.#trialOf(bad).victims.has(node));
    return this.#workers.isDown(node) || (isVictim && !this.#workers.startsPods(node));
  }

  #owedTo(node: string, file: File): readonly string[] {
    const { commands, cluster } = this.#world;
    const worker = WORKERS.find((each) => each === node);
    const isOurCordon =
      cluster?.nodes[node]?.isCordoned === true && (worker && this.#workers.unrelated.get(worker)) !== 'cordon';
    const isBroken = worker !== undefined && !file.held.includes(worker) && this.#isKnownBroken(worker);
    return [
      ...KEYS.filter((key) => this.#lacks(node, key, file)),
      ...(isOurCordon ? ['its uncordon'] : []),
      ...(commands.findLast(({ on }) => on === node)?.run === DAEMON.stop ? ['afterReturn'] : []),
      ...(isBroken ? ['a repair'] : []),
    ];
  }
}
