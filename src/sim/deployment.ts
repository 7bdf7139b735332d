import { setMaxListeners } from 'node:events';
import { applyCluster, type ApplyOutcome } from '../app/run/apply-cluster.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { Fleet } from '../app/fleet/fleet.ts';
import type { PlannedCluster } from '../app/deploy/plan-context.ts';
import { planClusterCaRotation } from '../operations/keys/run/plan-cluster-ca-rotation.ts';
import { planClusterSaKeyRotation } from '../operations/keys/run/plan-cluster-sa-key-rotation.ts';
import { planCertsRenewal } from '../operations/keys/run/plan-certs-renewal.ts';
import type { Restoring } from '../app/deploy/restoring.ts';
import { planWithArtifacts } from '../app/deploy/plan-cluster.ts';
import { planClusterReset } from '../app/reset/plan-cluster-reset.ts';
import { pollClockOf } from '../app/run/poll-clock.ts';
import { planClusterRecovery } from '../operations/backup/run/plan-cluster-recovery.ts';
import { planEtcdDefragmentation } from '../operations/backup/run/plan-etcd-defragmentation.ts';
import { planEncryptionKeyRotation } from '../operations/keys/run/plan-encryption-key-rotation.ts';
import type { RunnablePlan } from '../app/plans/runnable-plan.ts';
import { anyClusterArtifacts, artifactVersion, type Artifact, type ImageArchiveName } from '../artifacts/artifact.ts';
import { archiveNames, imageNamesIn } from '../artifacts/image-definitions.ts';
import { minorOf } from '../catalogue/catalogue.ts';
import type { Release } from '../catalogue/release.ts';
import type { RunEvent } from '../engine/events.ts';
import { decodeJournal, encodeRecord, isJournalled } from '../engine/journal.ts';
import { digestOfCluster } from '../model/cluster-digest.ts';
import type { Cluster } from '../model/cluster.ts';
import type { SaKeyGoal } from '../operations/keys/plan/plan-sa-key-rotation.ts';
import type { DeployPlan } from '../planners/board/step-types.ts';
import { sha256 } from '../util/sha256.ts';
import { SimOperator } from './sim-operator.ts';
import type { SimWorld } from './sim-world.ts';
import { releaseNamed } from './versions.ts';
import { NO_PACKING } from '../artifacts/packed-artifacts.ts';
import { PREVIEW, TRIAL } from '../app/consents/purpose.ts';
import type { RunWatcher } from '../app/flow/run-and-verify.ts';
import { runOperation } from '../app/flow/run-operation.ts';
import {
  planNodeCordons,
  planNodeReboots,
  type CordonRequest,
  type RebootRequest,
} from '../operations/reboot/run/plan-maintenance.ts';

/** Invented artifacts of a release. Only their names are sent. */
export function artifactsOf(release: Release): ReadonlyMap<Artifact['name'], Artifact> {
  return new Map(
    anyClusterArtifacts.map((name) => {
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

export function madeFor(version: string): MadeRelease {
  const known = madeReleases.get(version);
  if (known !== undefined) return known;
  const release = releaseNamed(`v${version}`);
  const made = { release, artifacts: artifactsOf(release) };
  madeReleases.set(version, made);
  return made;
}

/** Thrown if the operator is killed. Nothing is recorded after that. */
class Killed extends Error {}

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
function never(): AbortSignal {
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
      onProgress: (line) => world.said.push(line),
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
    readonly onProgress?: (line: string) => void;
  } = {},
): Promise<PlannedCluster> {
  return planWithArtifacts(loaded, madeFor, {
    fleet,
    signal: never(),
    onProgress,
    purpose: collect ? TRIAL : PREVIEW,
    dead,
    changed,
    until,
    restoring,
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

/** `kubewright restore --yes` with this backup. */
export const restoreOn =
  (restoringOf: () => Restoring): Command =>
  (world, loaded, hooks) =>
    carryOut(
      world,
      async ({ fleet }) => {
        const restoring = restoringOf();
        const planned = await world.clock.drive(
          planFor(loaded, fleet, { collect: true, restoring, onProgress: (line) => world.said.push(line) }),
        );
        return { ...planned, ownFiles: new Map([[restoring.restoration?.blob.artifact ?? '', '/backup']]) };
      },
      hooks,
    );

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
        planClusterReset(loaded, { fleet, signal: never(), onProgress, purpose: TRIAL, allowed: [], only }),
      ),
    hooks,
  );
};

/** `kubewright rotate encryption-key --yes`. */
export const rotateOn: Command = (world, loaded, hooks) =>
  carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planEncryptionKeyRotation(loaded, {
          fleet,
          signal: never(),
          onProgress: (line) => world.said.push(line),
          purpose: TRIAL,
        }),
      ),
    hooks,
  );

/** `kubewright certs rotate-ca --yes`. */
export const rotateCaOn: Command = (world, loaded, hooks) => rotateCaUntil(false)(world, loaded, hooks);

/** With `--prepare` if `onlyPrepares`. */
export const rotateCaUntil =
  (onlyPrepares: boolean): Command =>
  (world, loaded, hooks) =>
    carryOut(
      world,
      ({ fleet }) =>
        world.clock.drive(
          planClusterCaRotation(loaded, {
            fleet,
            signal: never(),
            onProgress: (line) => world.said.push(line),
            purpose: TRIAL,
            onlyPrepares,
          }),
        ),
      hooks,
    );

/** `kubewright certs rotate-sa-key --yes`. */
export const rotateSaKeyOn: Command = (world, loaded, hooks) => rotateSaKeyUntil('new')(world, loaded, hooks);

/** With `--prepare` until `both`, and with `--keep-old` until `signing`. */
export const rotateSaKeyUntil =
  (until: SaKeyGoal): Command =>
  (world, loaded, hooks) =>
    carryOut(
      world,
      ({ fleet }) =>
        world.clock.drive(
          planClusterSaKeyRotation(loaded, {
            fleet,
            signal: never(),
            onProgress: (line) => world.said.push(line),
            purpose: TRIAL,
            until,
          }),
        ),
      hooks,
    );

/** `kubewright certs renew --yes`. */
export const renewOn: Command = (world, loaded, hooks) =>
  carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planCertsRenewal(loaded, {
          fleet,
          signal: never(),
          onProgress: (line) => world.said.push(line),
          purpose: TRIAL,
        }),
      ),
    hooks,
  );

/** `kubewright recover --yes`, with `--dead` for the world's dead nodes. */
export const recoverOn: Command = (world, loaded, hooks) => {
  const context = {
    signal: never(),
    onProgress: (line: string) => world.said.push(line),
    purpose: TRIAL,
    dead: world.dead,
    clock: pollClockOf(world.clock),
  };
  return carryOut(world, ({ fleet }) => world.clock.drive(planClusterRecovery(loaded, { ...context, fleet })), hooks);
};

/** `kubewright etcd defrag --yes`. */
export const defragOn: Command = (world, loaded, hooks) =>
  carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planEtcdDefragmentation(loaded, {
          fleet,
          signal: never(),
          onProgress: (line) => world.said.push(line),
          purpose: TRIAL,
        }),
      ),
    hooks,
  );

/** `kubewright node reboot --yes` or `kubewright os update --yes`. */
export const rebootsOn =
  (request: Pick<RebootRequest, 'choice' | 'reboots' | 'updates'>): Command =>
  (world, loaded, hooks) => {
    const context = {
      signal: never(),
      onProgress: (line: string) => world.said.push(line),
      purpose: TRIAL,
      deadlineMs: 300_000,
      clock: pollClockOf(world.clock),
    };
    return carryOut(
      world,
      ({ fleet }) => world.clock.drive(planNodeReboots(loaded, { ...request, ...context, fleet })),
      hooks,
    );
  };

/** `kubewright node drain --yes` or `kubewright node uncordon --yes`. */
export const cordonsOn =
  (request: Pick<CordonRequest, 'choice' | 'want'>): Command =>
  (world, loaded, hooks) => {
    const context = { signal: never(), onProgress: (line: string) => world.said.push(line), purpose: TRIAL };
    return carryOut(
      world,
      ({ fleet }) => world.clock.drive(planNodeCordons(loaded, { ...request, ...context, fleet })),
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
    { command, runsDuringAdoption, plan: planNow, planNext: plansAgain ? planNow : undefined },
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
const UNWATCHED: RunWatcher = { onEvent: () => undefined, onLine: () => undefined, [Symbol.dispose]: () => undefined };

/** Runs one plan in the world's time, with a journal in memory. Throws `Killed`. */
async function runOn(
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
