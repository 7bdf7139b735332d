import { AppError } from '../../errors/app-error.ts';
import { quote } from '../../shell/quote.ts';
import type { Action } from '../../actions/action.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { OnProgress } from '../../util/progress.ts';
import { systemWords } from '../../util/system-words.ts';
import type { writeLock } from '../artifacts/artifact-lock.ts';
import { artifactNarrator } from '../artifacts/artifact-narrator.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import type { saveEditedFile } from '../files/save-edited-file.ts';
import type { Operation, Verify } from '../flow/operation.ts';
import { concernedFleet } from '../look/concerned-fleet.ts';
import { partListsOf } from '../look/part-lists-of.ts';
import { refuseUnreviewed } from '../refusals/refuse-unreviewed.ts';
import { HostKeyPins } from './host-key-pins.ts';
import { knownDown } from './known-down.ts';
import type { PlanContext, PlannedCluster, PlanRequest } from './plan-context.ts';
import { firstMode, type Changed } from './plan-mode.ts';
import type { verifyApplied } from './verify-applied.ts';
import type { RunResult } from '../../engine/run-result.ts';
import type { Attempt } from '../../rules/damage/choose-remedy.ts';
import { COSTLY_REPAIR } from '../../rules/damage/costs.ts';
import type { Purpose } from '../consents/consents.ts';

export type PlanWith = (loaded: LoadedCluster, context: PlanContext) => Promise<PlannedCluster>;

/** Loads the code of each part of a deployment when it is first needed. Tests pass fakes. */
export interface DeployVerbs {
  readonly plan: () => Promise<{ readonly planCluster: PlanWith }>;
  readonly editedFile: () => Promise<{ readonly saveEditedFile: typeof saveEditedFile }>;
  readonly lock: () => Promise<{ readonly writeLock: typeof writeLock }>;
  readonly verifyApplied: () => Promise<{ readonly verifyApplied: typeof verifyApplied }>;
}

export interface DeployRequest extends Omit<PlanRequest, 'onArtifact'> {
  readonly changed?: Changed;
  /** Default: true. Whether the checks of `verify` follow a run that changed something. */
  readonly verify?: boolean | undefined;
  /** Only steps of this plan may run. */
  readonly reviewed?: PlanJson | undefined;
  /** Default: `planCluster`. */
  readonly planWith?: PlanWith | undefined;
}

/**
 * Makes the cluster match its file. The edits of the file and a new `cluster.lock` are written only if the plan runs.
 */
export function deployOperation(
  loaded: LoadedCluster,
  { verify = true, reviewed, planWith, changed, ...request }: DeployRequest,
  verbs: DeployVerbs,
): Operation<PlannedCluster> {
  const { fleet, signal, onProgress, until } = request;
  const [purpose, mode] = [purposeFor(reviewed, request.purpose), firstMode(loaded, changed)];
  const context: PlanContext = { ...request, purpose, mode, onArtifact: artifactNarrator(onProgress) };
  const planner = async (): Promise<PlanWith> => planWith ?? (await verbs.plan()).planCluster;
  // By then, the file has its edits, and the nodes have joined or left.
  const { edited, unlisted: _removed, ...saved } = loaded;
  const planAgain = async (reached: string | undefined, repaired: readonly Attempt[] = []): Promise<PlannedCluster> => {
    const plan = await planner();
    const next =
      reached === undefined
        ? plan(saved, { ...context, mode: { kind: 'apply', changed, repaired } })
        : plan(saved, { ...context, mode: { kind: 'next-version', repaired }, dead: undefined });
    return edited === undefined ? next : next.catch(leftToApply(loaded.path));
  };
  const planRest = async (repair: PlannedCluster, result: RunResult, reached?: string): Promise<PlannedCluster> => {
    const rest = await planAgain(reached, attemptsAfter(repair, result));
    // It needs all kinds of actions, which the start of a command must not load.
    if (reviewed !== undefined)
      (await import('../refusals/refuse-unreviewed-rest.ts')).refuseUnreviewedRest(rest.plan, rest.json, reviewed);
    return rest;
  };
  const pins = HostKeyPins.of(loaded, {
    fleet,
    onProgress,
    writeLock: async (path, lock) => (await verbs.lock()).writeLock(path, lock),
  });
  return {
    command: 'apply',
    plan: async () => {
      // The logins run while the planners load and find their probes.
      await Promise.all(
        [...concernedFleet(loaded.cluster, fleet, changed).values()].flatMap(
          (host) => host.connectAhead?.(signal) ?? [],
        ),
      );
      const planned = await (await planner())(loaded, context);
      pins?.review(planned.snapshot);
      if (reviewed !== undefined) refuseUnreviewed(planned.json, reviewed);
      return planned;
    },
    beforeRun: async (planned) => {
      if (planned.newLock !== undefined) await keepNewLock(planned.newLock, verbs, onProgress);
      await pins?.beforeRun();
      if (planned.loaded.edited !== undefined) await (await verbs.editedFile()).saveEditedFile(planned.loaded);
    },
    afterRun: async ({ refused, json, onlyFounds, afterRun }) => {
      const isLast = json.stages === undefined && !json.isRepair && !onlyFounds && until === undefined;
      if (refused.length === 0 && isLast) await pins?.afterRun();
      await afterRun?.();
    },
    verify: (planned) => {
      if (!isWorthVerifying(planned)) return undefined;
      return verify ? checksAfter(planned, context, verbs) : 'off';
    },
    // With `until` or a reviewed plan, the user has allowed only one plan.
    planNext: until === undefined && reviewed === undefined ? planAgain : undefined,
    planRest,
  };
}

/** A command that has saved its edit cannot run again with more flags. */
function leftToApply(path: string): (cause: unknown) => never {
  return (cause) => {
    if (!(cause instanceof AppError) || cause.allow === undefined) throw cause;
    const { code, what, details, answer } = cause;
    const hint = `the file has the edit, so run kubewright apply -f ${quote(path)}: ${cause.hint}`;
    throw new AppError(code, what, { changed: 'nothing', hint, details, cause, ...(answer && { answer }) });
  };
}

/** `plan` shows a costly repair only after all other changes. Until then, its `--allow` must not put it first. */
function purposeFor(reviewed: PlanJson | undefined, purpose: Purpose): Purpose {
  if (reviewed === undefined || purpose.kind !== 'run') return purpose;
  if (reviewed.allow?.some((word) => word.startsWith(`${COSTLY_REPAIR}=`)) === true) return purpose;
  const allowed = purpose.consents.allowed.filter(({ code }) => code !== COSTLY_REPAIR);
  return { ...purpose, consents: { ...purpose.consents, allowed } };
}

/** A repair has been tried only if its script has run to its end, or has failed on the node. */
function attemptsAfter(
  { repaired = [], attempts = [] }: PlannedCluster,
  { failed, skipped }: RunResult,
): typeof attempts {
  const blocked = [...skipped, ...failed.filter(({ error }) => error.code !== 'step-failed')].map(({ step }) => step);
  return [
    ...repaired,
    ...attempts.map((each) => (blocked.includes(each.step) ? { ...each, wasBlocked: true as const } : each)),
  ];
}

function checksAfter(planned: PlannedCluster, { fleet, signal }: PlanContext, verbs: DeployVerbs): Verify {
  const looked = new Map([...fleet].filter(([hostId]) => planned.fleet?.has(hostId) !== false));
  const request = { cluster: planned.loaded.cluster, fleet: looked, planned, signal };
  return async (onProgress) => (await verbs.verifyApplied()).verifyApplied({ ...request, onProgress });
}

function isWorthVerifying(planned: PlannedCluster): boolean {
  const { json, repaired = [], refused } = planned;
  const changes = json.steps.length > 0 || repaired.length > 0;
  // The faults of a plan with skipped steps are known, and the checks would wait for those that they cannot leave out.
  const staysBroken = refused.length > 0 && hasFaultsBeyondDown(planned);
  return changes && !json.isRepair && !planned.onlyFounds && !staysBroken && !awaitsNetworkPlugin(planned);
}

function hasFaultsBeyondDown(planned: PlannedCluster): boolean {
  const { faults } = planned.json;
  if (faults === undefined) return false;
  const down = knownDown(planned.loaded.cluster, planned);
  return faults.some(({ node = '' }) => !down.has(node));
}

const JOINING: readonly string[] = ['kubeadm-init', 'kubeadm-join'] satisfies readonly Action['kind'][];

/**
 * Nodes that join a cluster without kubewright's network plugin become Ready only after the user has installed one.
 * In an adopted cluster, the plan waits for them.
 */
function awaitsNetworkPlugin({ loaded, json }: PlannedCluster): boolean {
  const isJoining = json.steps.some(({ actions }) => actions.some(({ kind }) => JOINING.includes(kind)));
  return (
    partListsOf(loaded.cluster).network.owner === 'user' &&
    isJoining &&
    !json.steps.some(({ id }) => id === 'cluster/joined-ready')
  );
}

/** If the lock cannot be written, the deployment continues. */
async function keepNewLock(
  { path, lock }: NonNullable<PlannedCluster['newLock']>,
  verbs: DeployVerbs,
  onProgress: OnProgress,
): Promise<void> {
  try {
    await (await verbs.lock()).writeLock(path, lock);
    onProgress(
      `wrote ${path}, which pins the digests of all binaries and images for later runs. Keep it next to the cluster file`,
    );
  } catch (cause) {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
    onProgress(
      `${path} could not be written (${systemWords(cause)}). Later runs may use other binaries and images`,
      'warning',
    );
  }
}
