import { setMaxListeners } from 'node:events';
import { PREVIEW, SILENT } from '../app/consents/consents.ts';
import { asLines, type OnProgress } from '../util/progress.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import type { PlannedCluster } from '../app/deploy/plan-context.ts';
import { firstMode } from '../app/deploy/plan-mode.ts';
import type { Restoring } from '../app/deploy/restoring.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { Fleet } from '../app/fleet/fleet.ts';
import type { RunWatcher } from '../app/flow/run-and-verify.ts';
import { runOperation } from '../app/flow/run-operation.ts';
import type { RunnablePlan } from '../app/plans/runnable-plan.ts';
import { planClusterReset } from '../app/reset/plan-cluster-reset.ts';
import { applyCluster, type ApplyOutcome } from '../app/run/apply-cluster.ts';
import {
  anyClusterArtifacts,
  artifactVersion,
  moreCniArtifacts,
  type Artifact,
  type ImageArchiveName,
} from '../artifacts/artifact.ts';
import { archiveNames, imageNamesIn } from '../artifacts/image-definitions.ts';
import { NO_PACKING } from '../artifacts/packed-artifacts.ts';
import { minorOf } from '../catalogue/catalogue.ts';
import type { Release } from '../catalogue/release.ts';
import type { RunEvent } from '../engine/events.ts';
import { decodeJournal, encodeRecord, isJournalled } from '../engine/journal.ts';
import { digestOfCluster } from '../model/cluster-digest.ts';
import type { Cluster } from '../model/cluster.ts';
import type { DeployPlan } from '../planners/board/step-types.ts';
import { sha256 } from '../util/sha256.ts';
import { SimOperator } from './sim-operator.ts';
import type { SimWorld } from './sim-world.ts';
import { releaseNamed } from './versions.ts';
import { runningEtcd } from '../catalogue/etcd-patches.ts';

/** Invented artifacts of a release. Only their names are sent. */
export function artifactsOf(release: Release): ReadonlyMap<Artifact['name'], Artifact> {
  return new Map(
    [...anyClusterArtifacts, ...moreCniArtifacts].map((name) => {
      const version = artifactVersion(release, name);
      const images = isArchive(name)
        ? { images: imageNamesIn(name, release).map((image) => ({ name: image, digest: `sha256:${sha256(image)}` })) }
        : {};
      return [
        name,
        {
          name,
          version,
          path: `/artifacts/${name.replace(/^cni-/, '')}`,
          sha256: sha256(`${name} ${version.split('+')[0]}`),
          sizeBytes: name.length,
          ...images,
        },
      ];
    }),
  );
}

const isArchive = (name: Artifact['name']): name is ImageArchiveName =>
  archiveNames.some((archive) => archive === name);

interface MadeRelease {
  readonly release: Release;
  readonly artifacts: ReadonlyMap<Artifact['name'], Artifact>;
}

/** Made once for each release, because a sweep makes thousands of plans. */
const madeReleases = new Map<string, MadeRelease>();

export function madeFor(version: string, etcd = ''): MadeRelease {
  const known = madeReleases.get(`${version} ${etcd}`);
  if (known !== undefined) return known;
  const release = runningEtcd(releaseNamed(`v${version}`), etcd);
  const made = { release, artifacts: artifactsOf(release) };
  madeReleases.set(`${version} ${etcd}`, made);
  return made;
}

/** Thrown if the operator is killed. Nothing is recorded after that. */
export class Killed extends Error {}

/** One process of kubewright that works on a simulated world. */
export interface Attempt {
  readonly operator: SimOperator;
  /** Journal records so far. */
  readonly records: readonly RunEvent[];
}

export interface AttemptEnd {
  readonly planned: RunnablePlan;
  readonly records: readonly RunEvent[];
  /** Undefined if the operator was killed. */
  readonly outcome: ApplyOutcome | undefined;
}

export function loadedOf(cluster: Cluster): LoadedCluster {
  const minor = minorOf(cluster.wide.kubernetesVersion);
  if (minor === undefined) throw new Error(`no release ${cluster.wide.kubernetesVersion}`);
  return { path: 'cluster.yaml', text: '', cluster, minor, desired: digestOfCluster(cluster), warnings: [] };
}

/** A signal that never aborts. It allows one listener per machine. */
export function never(): AbortSignal {
  const { signal } = new AbortController();
  setMaxListeners(0, signal);
  return signal;
}

/** `kubewright plan`. */
export function planOn(
  world: SimWorld,
  loaded: LoadedCluster,
  { operator = new SimOperator(world), collect = false } = {},
): Promise<PlannedCluster> {
  return world.clock.drive(
    planFor(loaded, operator.fleet, {
      collect,
      dead: world.dead,
      until: world.until,
      onProgress: asLines((line) => world.said.push(line)),
    }),
  );
}

/** Like `planOn`, for machines that do not need the world's clock. */
export function planFor(
  loaded: LoadedCluster,
  fleet: Fleet,
  {
    collect = false,
    dead = [],
    changed,
    until,
    restoring,
    onProgress = () => undefined,
  }: {
    readonly collect?: boolean;
    readonly dead?: readonly string[];
    readonly changed?: ReadonlySet<string>;
    readonly until?: string | undefined;
    readonly restoring?: Restoring;
    readonly onProgress?: OnProgress;
  } = {},
): Promise<PlannedCluster> {
  return planWithArtifacts(loaded, madeFor, {
    fleet,
    signal: never(),
    onProgress,
    purpose: collect ? SILENT : PREVIEW,
    dead,
    until,
    mode: restoring === undefined ? firstMode(loaded, changed) : { kind: 'restore', restoring },
  });
}

export interface Hooks {
  /** Called for every record that has reached the journal. */
  readonly onRecord?: (attempt: Attempt) => void;
  /** Replaces the plan, to simulate a planner with a defect. */
  readonly change?: (plan: DeployPlan) => DeployPlan;
}

/** A command that makes a plan and runs it, in a process of its own. */
export type Command = (world: SimWorld, loaded: LoadedCluster, hooks?: Hooks) => Promise<AttemptEnd>;

/** One plan of `kubewright apply --yes`. */
export const applyOnceOn: Command = (world, loaded, hooks) =>
  carryOut(world, (operator) => planOn(world, loaded, { operator, collect: true }), hooks);

/** `kubewright apply --yes`. An upgrade over several minor versions has one plan for each. */
export const applyOn: Command = (world, loaded, hooks) =>
  carryOut(world, (operator) => planOn(world, loaded, { operator, collect: true }), hooks, {
    plansAgain: world.until === undefined,
  });

/** `kubewright reset --yes` for the whole cluster. */
export const resetOn: Command = (world, loaded, hooks) => resetMachinesOn(world, loaded, undefined, hooks);

/** `kubewright reset --yes --node NAME` for each of these nodes, or for the whole cluster. */
export const resetMachinesOn = (
  world: SimWorld,
  loaded: LoadedCluster,
  only: readonly string[] | undefined,
  hooks?: Hooks,
): Promise<AttemptEnd> => {
  const onProgress = (line: string): void => {
    world.said.push(line);
    if (line.includes('the file is believed')) world.violations.push(line);
  };
  return carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planClusterReset(loaded, { fleet, signal: never(), onProgress, purpose: SILENT, allowed: [], only }),
      ),
    hooks,
  );
};

/** Runs the product's flow in one process, for a user who agrees to every plan. */
export async function carryOut(
  world: SimWorld,
  plan: (operator: SimOperator) => Promise<RunnablePlan>,
  { onRecord = () => undefined, change = (made) => made }: Hooks = {},
  { plansAgain = false, command = 'apply', runsDuringAdoption = false } = {},
): Promise<AttemptEnd> {
  const operator = new SimOperator(world);
  const records: RunEvent[] = [];
  const plans: RunnablePlan[] = [];
  const planNow = async (): Promise<RunnablePlan> => {
    const made = await plan(operator);
    return { ...made, plan: change(made.plan) };
  };
  const onEvent = (event: RunEvent): void => {
    if (!operator.isAlive) throw new Killed();
    if (!isJournalled(event)) return;
    records.push(event);
    onRecord({ operator, records });
    if (!operator.isAlive) throw new Killed();
  };
  const end = await runOperation(
    {
      command,
      runsDuringAdoption,
      plan: planNow,
      planNext: plansAgain ? planNow : undefined,
      // Tests of repairs run one plan at a time.
      get planRest() {
        return plans.at(-1)?.onlyFounds ? planNow : undefined;
      },
    },
    {
      show: (planned) => plans.push(planned),
      agrees: async () => true,
      watch: () => UNWATCHED,
      onProgress: () => undefined,
    },
    {
      fleet: operator.fleet,
      signal: never(),
      applyCluster: (planned) => runOn(world, planned, { operator, records }, onEvent),
    },
  ).catch(unlessKilled);
  operator.kill();
  const planned = plans.at(-1);
  if (planned === undefined) throw new Error('nothing was planned');
  return { planned, records, outcome: end?.kind === 'ran' ? end.outcome : undefined };
}

/** The simulation takes the engine's own events. */
export const UNWATCHED: RunWatcher = {
  onEvent: () => undefined,
  onLine: () => undefined,
  [Symbol.dispose]: () => undefined,
};

/** Runs one plan in the world's time, with a journal in memory. Throws `Killed`. */
export async function runOn(
  world: SimWorld,
  planned: RunnablePlan,
  { operator, records }: Attempt,
  emit: (event: RunEvent) => void,
): Promise<ApplyOutcome> {
  world.steps = new Map(planned.plan.steps.map((step) => [step.id, step]));
  const earlier = records.length;
  let journal = '';
  const openJournal = (): { path: string; append: (event: RunEvent) => void; close: () => void } => ({
    path: 'memory',
    append: (event) => {
      if (operator.isAlive && isJournalled(event)) journal += encodeRecord(event);
    },
    close: () => undefined,
  });
  const work = applyCluster(planned, {
    fleet: operator.fleet,
    signal: never(),
    emit,
    // After a power cut, nodes may have no copies left for others. Every file still arrives.
    onWarning: (line) => (line.endsWith('so your workstation sends them') ? world.said : world.violations).push(line),
    clock: world.clock,
    openJournal,
    packing: NO_PACKING,
  });
  const outcome = await world.clock.drive(work.catch(unlessKilled));
  if (planned.plan.steps.length > 0 && decodeJournal(journal).events.length !== records.length - earlier)
    world.violations.push('the journal does not hold what happened');
  if (outcome === undefined) throw new Killed();
  return outcome;
}

function unlessKilled(error: unknown): undefined {
  if (!(error instanceof Killed)) throw error;
  return undefined;
}
