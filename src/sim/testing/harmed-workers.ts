import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { KUBELET_UNIT } from '../../planners/files/kubelet.ts';
import type { ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { settleWorld } from '../sim-controllers.ts';
import type { SimMachine } from '../sim-machine.ts';
import { EDGE, WORKERS, type Harm, type Key, type Worker } from './any-history.ts';
import type { DamagedCluster } from './damaged-cluster.ts';

interface Setting {
  /** A new cluster has the first one. */
  readonly values: readonly [string, ...string[]];
  readonly on: (machine: SimMachine) => string | undefined;
}

const SYSCTL = 'vm.swappiness';
const ofKubelet = (field: string): Setting['on'] => {
  const pattern = new RegExp(`^${field}: (.*)$`, 'm');
  return (machine) => pattern.exec(machine.text(KUBELET_CONFIG))?.[1];
};

export const SETTINGS: Readonly<Record<Key, Setting>> = {
  'kubelet setting': { values: ['110', '111', '112', '113'], on: ofKubelet('maxPods') },
  'drained setting': {
    values: ['none', 'best-effort', 'restricted', 'single-numa-node'],
    on: ofKubelet('topologyManagerPolicy'),
  },
  sysctl: { values: ['60', '1', '2', '3'], on: ({ facts }) => facts.sysctls[SYSCTL] },
  runtime: {
    values: ['runc', 'other1', 'other2', 'other3'],
    on: (machine) => /other\d/.exec(machine.text(OWN_DROP_IN))?.[0],
  },
  version: {
    values: ['1.36.3', '1.36.8', '1.37.2', '1.37.3'],
    on: ({ versions }) => versions['/usr/local/bin/kubelet'],
  },
};

export const KEYS = Object.keys(SETTINGS) as readonly Key[];
export type Values = Readonly<Record<Key, string>>;
export const FIRST_VALUES = Object.fromEntries(KEYS.map((key) => [key, SETTINGS[key].values[0]])) as Values;

export const valueOn = (machine: SimMachine, key: Key): string => SETTINGS[key].on(machine) ?? FIRST_VALUES[key];

/** These values in a cluster file. It omits those of a new cluster. */
export function withValues(entry: ClusterEntry, values: Values): ClusterEntry {
  const ifSet = <T>(key: Key, make: (value: string) => T): T | undefined =>
    values[key] === FIRST_VALUES[key] ? undefined : make(values[key]);
  return {
    ...entry,
    version: values.version,
    kubelet: { maxPods: ifSet('kubelet setting', Number), topologyManagerPolicy: ifSet('drained setting', String) },
    os: ifSet('sysctl', (value) => ({ sysctls: { [SYSCTL]: Number(value) } })),
    containerd: ifSet('runtime', (name) => ({ defaultRuntime: name, runtimes: { [name]: {} } })),
  };
}

export interface BadValue extends Harm {
  readonly key: Key;
  readonly value: string;
  /** The workers on which `later` has started. */
  readonly struck: Set<Worker>;
}

type Fault = NonNullable<Harm['atOnce']>;

/** Makes workers suffer from the bad values that they have, and recover when these go. */
export class HarmedWorkers {
  readonly bad: BadValue[] = [];
  /** Faults that no value causes. */
  readonly unrelated = new Map<Worker, Fault | 'cordon'>();
  readonly #ill: DamagedCluster;
  readonly #looping = new Set<Worker>();

  constructor(ill: DamagedCluster) {
    this.#ill = ill;
    for (const machine of ill.world.machines.values()) machine.set({ [SYSCTL]: FIRST_VALUES.sysctl });
    ill.world.obstacleToPods = ({ name }) =>
      WORKERS.some((node) => node === name && this.#has(node, 'no pod starts')) ? 'no sandbox' : undefined;
    for (const node of WORKERS) {
      const machine = ill.world.machine(node);
      const start = machine.start.bind(machine);
      machine.start = (unit) => {
        start(unit);
        if (unit === KUBELET_UNIT && this.#has(node, 'crash loop')) this.#crash(node);
      };
    }
  }

  /** The bad values that this worker has, and that harm it now or later. */
  on(node: Worker): readonly BadValue[] {
    const machine = this.#ill.world.machine(node);
    return this.bad.filter(
      ({ key, value, isOfEdge = false }) => valueOn(machine, key) === value && (!isOfEdge || EDGE.includes(node)),
    );
  }

  isDown(node: Worker): boolean {
    return !this.#ill.world.machine(node).hasKubelet;
  }

  startsPods(node: Worker): boolean {
    return !this.isDown(node) && !this.#has(node, 'no pod starts');
  }

  /** Call it after everything that may have changed a machine. */
  settle(): void {
    for (const node of WORKERS) {
      const [machine, present] = [this.#ill.world.machine(node), this.on(node)];
      for (const each of this.bad) if (!present.includes(each)) each.struck.delete(node);
      if (!machine.isUp) continue;
      if (this.#has(node, 'unreachable')) machine.cut();
      else if (this.#has(node, 'crash loop')) this.#crash(node);
      else if (this.#looping.delete(node)) {
        // systemd has never stopped trying.
        this.#ill.faults.delete(node);
        if (!machine.isRunning(KUBELET_UNIT)) machine.start(KUBELET_UNIT);
      }
    }
  }

  passTime(): void {
    for (const node of WORKERS)
      for (const { later, struck } of this.on(node)) if (later !== undefined) struck.add(node);
    this.settle();
  }

  break(node: Worker, how: Fault | 'cordon'): void {
    if (this.unrelated.has(node) || (how === 'cordon' && this.isCordoned(node))) return;
    this.unrelated.set(node, how);
    if (how === 'cordon') this.#cordon(node, true);
    this.settle();
  }

  /** A machine that still has its bad value after the boot fails again. */
  fix(): void {
    for (const [node, how] of this.unrelated) if (how === 'cordon') this.#cordon(node, false);
    this.unrelated.clear();
    const { world } = this.#ill;
    for (const machine of world.machines.values()) {
      if (machine.isUp) continue;
      machine.set({ [SYSCTL]: FIRST_VALUES.sysctl });
      machine.boot();
    }
    this.settle();
    settleWorld(world);
  }

  isCordoned(node: Worker): boolean {
    return this.#ill.world.cluster?.nodes[node]?.isCordoned === true;
  }

  #cordon(node: Worker, isCordoned: boolean): void {
    const { cluster } = this.#ill.world;
    const { isCordoned: _before, ...object } = cluster?.nodes[node] ?? {};
    if ('name' in object) cluster?.put({ ...object, ...(isCordoned && { isCordoned }) });
  }

  #has(node: Worker, fault: Fault): boolean {
    return (
      this.unrelated.get(node) === fault ||
      this.on(node).some(({ atOnce, later, struck }) => atOnce === fault || (later === fault && struck.has(node)))
    );
  }

  #crash(node: Worker): void {
    const machine = this.#ill.world.machine(node);
    this.#looping.add(node);
    this.#ill.fail(node, { of: KUBELET_UNIT, state: 'ending', error: 'panic: runtime error' });
    const { units } = machine.facts;
    const unit = units[KUBELET_UNIT];
    if (unit !== undefined)
      machine.facts = { ...machine.facts, units: { ...units, [KUBELET_UNIT]: { ...unit, active: 'activating' } } };
  }
}
