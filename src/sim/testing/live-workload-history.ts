import { parseConsent } from '../../app/consents/consent-words.ts';
import type { Purpose } from '../../app/consents/consents.ts';
import type { Restoring } from '../../app/deploy/restoring.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { AppError } from '../../errors/app-error.ts';
import { backupOf } from '../../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../../operations/backup/testing/simulated-commands.ts';
import { rotateCaUntil, rotateOn, rotateSaKeyUntil } from '../../operations/keys/testing/simulated-commands.ts';
import { rebootsOn } from '../../operations/reboot/testing/simulated-commands.ts';
import { asLines } from '../../util/progress.ts';
import { applyOn, carryOut, madeFor, never, type Attempt, type Command } from '../deployment.ts';
import { copyWorld } from '../grow-world.ts';
import { planWithArtifacts } from '../plan-with-artifacts.ts';
import { settleWorld } from '../sim-controllers.ts';
import { SimWorld } from '../sim-world.ts';
import type { Edit, Operation, WorkloadEvent, WorkloadHistory } from './any-workload-history.ts';
import { happen, installFirstApps, isHappening } from './happenings.ts';
import {
  edited,
  FIRST_FILE,
  INTERMEDIATES,
  isEdit,
  MACHINES,
  workerAt,
  type LoadFile,
  type WorkloadFile,
} from './workload-files.ts';
import { WorkloadJudge } from './workload-judge.ts';

type End = 'done' | 'refused' | 'failed' | 'killed';

export interface LivedWorkloads extends Pick<WorkloadJudge, 'faults'> {
  /** How each operation has ended, as `upgrade: refused`. */
  readonly ends: readonly `${string}: ${End}`[];
  /** Each event, with what its commands have printed. */
  readonly log: readonly string[];
}

/** Gives kubewright a defect. */
export interface WorkloadMutant {
  /** It behaves as if it had these values of `--allow`. */
  readonly allows?: readonly string[];
  /** It does this at each moment of a script. */
  readonly meddles?: (world: SimWorld) => void;
}

type LiveWorkloads = (history: WorkloadHistory, mutant?: WorkloadMutant) => Promise<LivedWorkloads>;

/** Returns a function that runs the events of a history on a new cluster with pods. */
export function workloadLives(load: LoadFile): LiveWorkloads {
  const deployed = new Map<number, Promise<SimWorld>>();
  return async (history, mutant = {}) => {
    const { cluster } = await load({ ...FIRST_FILE, workers: MACHINES }, history);
    const deploy = async (controlPlanes: number): Promise<SimWorld> => {
      const world = new SimWorld(cluster, new VirtualClock());
      await applyOn(world, await load(FIRST_FILE, { controlPlanes: controlPlanes === 1 ? 1 : 3 }));
      installFirstApps(world);
      return world;
    };
    const world = copyWorld(await deployed.getOrInsertComputed(history.controlPlanes, deploy), cluster);
    const user = new User(world, (file) => load(file, history), mutant);
    const { faults } = user.judge;
    for (const event of history.events) {
      const earlier = faults.length;
      await user.live(event);
      user.log.push(...faults.slice(earlier).map(({ property, what }) => `  FAULT ${property}: ${what}`));
    }
    return { faults, ends: user.ends, log: user.log };
  };
}

/** Scripts end in this time, locks expire, and the pods of a dead node are deleted. */
const BETWEEN_EVENTS_MS = 900_000;

const applying =
  (purpose: Purpose, until?: string, dead: readonly string[] = []): Command =>
  (world, loaded, hooks) => {
    const request = { purpose, until, dead, signal: never(), onProgress: asLines((line) => world.said.push(line)) };
    return carryOut(
      world,
      ({ fleet }) => world.clock.drive(planWithArtifacts(loaded, madeFor, { ...request, fleet })),
      hooks,
    );
  };

/** Takes a backup now, and returns the command that restores it. */
function restoring(world: SimWorld, loaded: LoadedCluster): Command {
  world.backup = world.cluster?.copy();
  const hasWebhook = world.backup?.pods?.apps.some(({ webhook }) => webhook !== undefined) === true;
  const gate = hasWebhook && { webhooks: { entries: [{ key: '/registry/gate', base64: '' }], allowed: [] } };
  const restoringOf = backupOf(world, loaded);
  return restoreOn((): Restoring => {
    const plain = restoringOf();
    const judge: Restoring['judge'] = async (before) => {
      const { snapshot, restoration } = await plain.judge(before);
      return { snapshot, restoration: restoration && { ...restoration, ...gate } };
    };
    return { ...plain, judge };
  });
}

interface How {
  readonly killedAt?: number | undefined;
  readonly isRestore?: boolean;
  /** The worker that dies when its join starts. */
  readonly dies?: string | undefined;
}

/** Edits the file, and runs commands. The only `--allow` is `remove`, for a worker that the owner has taken out. */
class User {
  readonly log: string[] = [];
  readonly ends: LivedWorkloads['ends'][number][] = [];
  readonly judge: WorkloadJudge;
  readonly #world: SimWorld;
  readonly #load: (file: WorkloadFile) => Promise<LoadedCluster>;
  readonly #mutant: WorkloadMutant;
  #file = FIRST_FILE;
  readonly #olderFiles: WorkloadFile[] = [];
  /** What the last command has printed about its end. */
  #printed: readonly string[] = [];

  constructor(world: SimWorld, load: (file: WorkloadFile) => Promise<LoadedCluster>, mutant: WorkloadMutant) {
    this.#world = world;
    this.#load = load;
    this.#mutant = mutant;
    this.judge = new WorkloadJudge(world);
    world.onMoment = () => {
      mutant.meddles?.(world);
      this.judge.watch();
    };
  }

  async live(event: WorkloadEvent): Promise<void> {
    this.log.push(JSON.stringify(event));
    if (isHappening(event)) {
      const edit = happen(event, this.#world, this.#file);
      if (edit !== undefined) this.judge.edits = [...this.judge.edits, edit];
      await this.#passTime();
    } else this.ends.push(`${event.is}: ${await this.#operate(event, { killedAt: event.killedAt })}`);
  }

  async #operate(event: Operation, how: How): Promise<End> {
    if (isEdit(event)) return this.#edit(event, how);
    const file = this.#file;
    switch (event.is) {
      case 'retry':
        return this.#apply(file, how);
      case 'older file':
        return this.#applyOlder(this.#olderFiles.at(-event.age) ?? this.#olderFiles[0] ?? file, how);
      case 'reboot': {
        const choice = { names: [workerAt(file, event.worker)], pools: [], isAll: false };
        return this.#run(rebootsOn({ choice, reboots: 'always', updates: false, purpose: this.#purpose() }), file, how);
      }
      case 'rotate':
        return this.#rotate(event.what, how);
      case 'restore':
        return this.#restore(event.dies);
    }
  }

  async #edit(edit: Edit, how: How): Promise<End> {
    const used = new Set([...this.#olderFiles, this.#file].flatMap(({ workers }) => workers));
    const file = edited(this.#file, edit, this.#olderFiles.length, used);
    const isTried = edit.is === 'kubelet setting' && edit.isTried === true;
    if (isTried) this.judge.trial = String(file.maxPods);
    return this.#save(file, await this.#apply(file, how, isTried ? workerAt(file, 0) : undefined));
  }

  async #rotate(what: 'ca' | 'sa-key' | 'encryption-key', how: How): Promise<End> {
    if (what !== 'ca')
      return this.#run(what === 'sa-key' ? rotateSaKeyUntil('new', this.#purpose()) : rotateOn, this.#file, how);
    const file = { ...this.#file, ca: Math.min(this.#file.ca + 1, INTERMEDIATES - 1) };
    return this.#save(file, await this.#run(rotateCaUntil(false, this.#purpose()), file, how));
  }

  /** No pod can start again if the last worker dies. */
  async #restore(place: number | undefined): Promise<End> {
    const [world, file] = [this.#world, this.#file];
    const isSpare = file.workers.filter((number) => world.machine(`w-${number}`).isUp).length > 1;
    const dies = place === undefined || !isSpare ? undefined : workerAt(file, place);
    return this.#run(restoring(world, await this.#load(file)), file, { isRestore: true, dies });
  }

  #save(file: WorkloadFile, end: End): End {
    if (end === 'refused') return end;
    this.#olderFiles.push(this.#file);
    this.#file = file;
    return end;
  }

  #purpose(...allow: readonly string[]): Purpose {
    return { kind: 'run', consents: { allowed: [...allow, ...(this.#mutant.allows ?? [])].map(parseConsent) } };
  }

  #apply(file: WorkloadFile, how: How, until?: string): Promise<End> {
    const world = this.#world;
    const command: Command = (...given) => {
      const leaving = MACHINES.filter((number) => !file.workers.includes(number))
        .map((number) => `w-${number}`)
        .filter((name) => world.cluster?.nodes[name] !== undefined);
      const dead = leaving.filter((name) => !world.machine(name).isUp);
      return applying(this.#purpose(...leaving.map((name) => `remove=${name}`)), until, dead)(...given);
    };
    return this.#run(command, file, how);
  }

  async #applyOlder(file: WorkloadFile, how: How): Promise<End> {
    const end = await this.#run(applying(this.#purpose()), file, how);
    const isAdvised = end === 'refused' && this.#printed.some((line) => line.includes('rotate ca'));
    return isAdvised ? this.#run(rotateCaUntil(false, this.#purpose()), file, how) : end;
  }

  async #passTime(): Promise<void> {
    const world = this.#world;
    settleWorld(world);
    await world.clock.drive(world.clock.sleep(BETWEEN_EVENTS_MS, never()));
    settleWorld(world);
  }

  /** A command that was killed runs again, and the judge takes both as one. */
  async #run(command: Command, file: WorkloadFile, how: How): Promise<End> {
    const [loaded, shown] = [await this.#load(file), [] as string[]];
    this.judge.begin(how.isRestore === true);
    const first = await this.#attempt(command, loaded, how, shown);
    const end = first === 'killed' ? await this.#attempt(command, loaded, {}, shown) : first;
    this.judge.end(shown);
    if (first === 'killed') this.ends.push('a first attempt: killed');
    // The first attempt has changed something.
    return first === 'killed' && end === 'refused' ? 'failed' : end;
  }

  async #attempt(command: Command, loaded: LoadedCluster, { killedAt, dies }: How, shown: string[]): Promise<End> {
    const world = this.#world;
    let steps = 0;
    const onRecord = ({ operator, records }: Attempt): void => {
      const record = records.at(-1);
      if (record?.type !== 'step.started' && record?.type !== 'step.finished') return;
      if (record.step === `${dies}/join` && dies !== undefined) world.machine(dies).cut();
      steps += 1;
      if (steps === killedAt) operator.kill();
    };
    const result = await command(world, loaded, { onRecord }).catch((error: unknown) => {
      if (error instanceof AppError && error.code !== 'internal') return error;
      throw error;
    });
    await this.#passTime();
    const [end, lines] = result instanceof AppError ? (['refused', linesOf(result)] as const) : endOf(result);
    for (const { id, actions } of result instanceof AppError ? [] : result.planned.json.steps)
      shown.push(...actions.flatMap(({ file }) => (file?.before === undefined ? [] : `${id} ${file.before}`)));
    this.#printed = lines;
    this.log.push(`  ${end}`, ...lines.map((line) => `    ${line}`));
    return end;
  }
}

const linesOf = ({ message, details, hint }: AppError): readonly string[] => [message, ...details, hint];

function endOf({ outcome, records, planned }: Awaited<ReturnType<Command>>): readonly [End, readonly string[]] {
  const done = records.flatMap((record) => (record.type === 'step.finished' ? record.step : []));
  const lines = [
    ...(planned.json.settings ?? []).map(({ key, from, to }) => `${key}: ${JSON.stringify([from, to])}`),
    done.join(' '),
    ...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${linesOf(error).join(' ')}`),
    ...planned.refused.slice(0, 1).map(({ id, why }) => `${id} is skipped: ${why}`),
  ];
  return [outcome === undefined ? 'killed' : outcome.exitCode === 0 ? 'done' : 'failed', lines];
}
