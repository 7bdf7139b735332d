import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { violatesPodSecurity } from '../pods/api-server.ts';
import { NO_PODS, podsOf, readyOf, type App, type PodState } from '../pods/pod-state.ts';
import type { SimMachine } from '../sim-machine.ts';
import type { SimWorld } from '../sim-world.ts';
import { podVersion } from '../versions.ts';
import { valueOn } from './harmed-workers.ts';

export const WORKLOAD_PROPERTIES = {
  budget: 'no budget is broken',
  pods: 'no workload lacks its pods when the run ends',
  credentials: 'no running pod loses its credentials',
  edits: 'no hand edit is lost in silence',
  versions: 'no version is lowered',
  trust: 'no retired CA is trusted again',
  spread: 'no node gets a setting whose only canary is down',
  world: 'the cluster keeps its quorum and its version skew',
} as const;
export type WorkloadProperty = keyof typeof WORKLOAD_PROPERTIES;

/** A value that a person has written into a file on a node. */
export interface HandEdit {
  readonly node: string;
  readonly path: string;
  /** The file has this word only with the value. */
  readonly word: string;
}

/** The cluster when a command began. */
interface Before {
  readonly ready: ReadonlyMap<App, number>;
  readonly versions: ReadonlyMap<string, string>;
  readonly readyNodes: readonly string[];
  /** The nodes that had the tried setting. */
  readonly tried: readonly SimMachine[];
  /** A restore ends all pods, and resets all machines. */
  readonly isRestore: boolean;
}

const isLower = (now: string, before: string): boolean => now.localeCompare(before, 'en', { numeric: true }) < 0;

/** Watches the pods and machines of the simulation. Of a plan, it reads only the diffs of files. */
export class WorkloadJudge {
  readonly faults: { readonly property: WorkloadProperty; readonly what: string }[] = [];
  edits: readonly HandEdit[] = [];
  /** The value of `maxPods` that the user has tried with `--until`. */
  trial: string | undefined;
  readonly #world: SimWorld;
  readonly #retired = new Set<string>();
  #trusted: readonly string[] = [];
  #before: Before | undefined;
  #ready: Before['ready'] = new Map();

  constructor(world: SimWorld) {
    this.#world = world;
    this.#judgeTrust();
  }

  begin(isRestore: boolean): void {
    this.#ready = this.#countReady();
    const [versions, readyNodes, tried] = [this.#versions(), this.#readyNodes(), this.#withTrial()];
    this.#before = { ready: this.#ready, versions, readyNodes, tried, isRestore };
  }

  /** Call it at each moment of a command. */
  watch(): void {
    if (this.#before === undefined || this.#before.isRestore) return;
    const now = this.#countReady();
    for (const [app, ready] of now) {
      const { name, minAvailable = 0 } = app;
      if (ready < Math.min(minAvailable, this.#ready.get(app) ?? 0))
        this.#fault('budget', `${name} had ${ready} ready pods, and needs ${minAvailable}`);
    }
    this.#ready = now;
  }

  /** `shown`: for each diff in the command's plans, the ID of its step and the old text. */
  end(shown: readonly string[]): void {
    this.watch();
    const before = this.#before;
    if (before === undefined) return;
    this.#before = undefined;
    for (const what of this.#world.violations.splice(0))
      this.#fault(/rejects|does not trust/.test(what) ? 'credentials' : 'world', what);
    this.#judgePods(before);
    this.#judgeEdits(before, shown);
    this.#judgeTrust();
    this.#judgeSpread(before);
    for (const [program, now] of this.#versions()) {
      const was = before.versions.get(program) ?? '';
      if (now !== '' && isLower(now, was)) this.#fault('versions', `${program} went from ${was} to ${now}`);
    }
  }

  #fault(property: WorkloadProperty, what: string): void {
    this.faults.push({ property, what });
  }

  get #state(): PodState {
    return this.#world.cluster?.pods ?? NO_PODS;
  }

  #members(): readonly SimMachine[] {
    return Object.keys(this.#world.cluster?.nodes ?? {}).map((name) => this.#world.machine(name));
  }

  #readyNodes(): readonly string[] {
    return this.#members().flatMap(({ name, isUp }) => (isUp ? name : []));
  }

  #countReady(): Before['ready'] {
    return new Map(this.#state.apps.map((app) => [app, readyOf(this.#state, app)]));
  }

  #versions(): Before['versions'] {
    return new Map(
      this.#members().flatMap((machine) => [
        [`the kubelet of ${machine.name}`, machine.kubeletVersion],
        [`the API server of ${machine.name}`, podVersion(machine, 'kube-apiserver')],
        [`the etcd of ${machine.name}`, podVersion(machine, 'etcd')],
      ]),
    );
  }

  #withTrial(): readonly SimMachine[] {
    return this.#members().filter(
      (machine) => machine.name.startsWith('w-') && valueOn(machine, 'kubelet setting') === this.trial,
    );
  }

  /** Pods may lack room after a worker has died, or after the user has allowed its removal. */
  #judgePods({ ready, readyNodes, isRestore }: Before): void {
    const state = this.#state;
    const hasLostRoom = readyNodes.some((name) => !this.#readyNodes().includes(name));
    for (const [app, before] of ready) {
      const now = readyOf(state, app);
      const waitsForRoom = hasLostRoom && podsOf(state, app).length === app.replicas;
      // No backup has the files of a node, and a restore cannot admit what the cluster rejects.
      const cannotReturn = isRestore && (app.sysctl !== undefined || violatesPodSecurity(state, app));
      if (now < before && !waitsForRoom && !cannotReturn)
        this.#fault('pods', `${app.name} has ${now} ready pods, and had ${before}`);
    }
  }

  #judgeEdits({ isRestore }: Before, shown: readonly string[]): void {
    const lost = this.edits.filter(({ node, path, word }) => !this.#world.machine(node).text(path).includes(word));
    this.edits = this.edits.filter((edit) => !lost.includes(edit));
    for (const { node, word } of isRestore ? [] : lost) {
      const isShown = shown.some((diff) => diff.startsWith(`${node}/`) && diff.includes(word));
      if (!isShown && this.#world.cluster?.nodes[node] !== undefined) this.#fault('edits', `${node} has lost ${word}`);
    }
  }

  #judgeTrust(): void {
    const text = this.#world.machine('cp-1').text(CLUSTER_CA);
    const now: readonly string[] = text.match(/-BEGIN CERTIFICATE-+[^-]+/g) ?? [];
    if (now.some((ca) => this.#retired.delete(ca))) this.#fault('trust', 'cp-1 trusts a CA that it had retired');
    const gone = this.#trusted.filter((ca) => now.length > 0 && !now.includes(ca));
    for (const ca of gone) this.#retired.add(ca);
    this.#trusted = now;
  }

  /** A trial is over when a second worker has the value, or when none has it. */
  #judgeSpread({ tried, isRestore }: Before): void {
    const now = this.#withTrial();
    const news = now.filter((machine) => !tried.includes(machine)).map(({ name }) => name);
    if (!isRestore && tried.length > 0 && tried.every(({ isUp }) => !isUp) && news.length > 0)
      if (tried.every((machine) => now.includes(machine)))
        this.#fault('spread', `${news.join(', ')} got maxPods ${this.trial}`);
    const workers = this.#members().filter(({ name }) => name.startsWith('w-'));
    if (now.length !== 1 || workers.length === 1) this.trial = undefined;
  }
}
