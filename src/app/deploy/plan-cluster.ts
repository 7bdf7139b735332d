import { isDeepStrictEqual } from 'node:util';
import { knownVersions } from '../../catalogue/catalogue.ts';
import type { Release } from '../../catalogue/release.ts';
import type { ArtifactLockJson } from '../../contract/artifact-lock.ts';
import type { ArtifactName } from '../../artifacts/artifact.ts';
import { optionalArtifacts } from '../../artifacts/artifact.ts';
import { cacheRoot } from '../../artifacts/cache.ts';
import { bytesToSend } from '../../artifacts/packed-artifacts.ts';
import type { ArtifactEvent } from '../../artifacts/artifact-event.ts';
import { compareAuthorities, controlPlaneLanes } from '../../facts/decisions/control-plane-authorities.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import { deployProbes, planDeploy, plansEtcdBridge, plannedParts } from '../../planners/plan-deploy.ts';
import type { DeployAnswer, DeployInput } from '../../planners/plan-deploy.ts';
import { expectedOf } from '../../rules/verify/expected-cluster.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { artifactRefsOf, filesOf, foretoldArtifactRefs } from '../artifacts/planned-artifact-refs.ts';
import type { ArtifactSource, ObtainedArtifacts, SourceWish } from '../artifacts/artifact-source.ts';
import { publishedFor, sourceAtHand } from '../artifacts/artifact-source.ts';
import { lockOf, readLock, refuseDifferences, underLock } from '../artifacts/artifact-lock.ts';
import { extendedLock } from '../artifacts/lock-differences.ts';
import { gettingWords, neededArtifacts } from '../artifacts/needed-artifacts.ts';
import { wantedBy } from '../artifacts/wanted-artifacts.ts';
import { releaseBetween } from '../releases/release-between.ts';
import { sourceForVersion } from '../releases/source-for-version.ts';
import { changesJson } from '../plans/changes-json.ts';
import { checkConsents, checkDead, checkUntil, consentsForNext } from '../consents/check-consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { preflightProbes } from '../../rules/preflight/preflight-rules.ts';
import { checkMemberConsents, memberFlags } from '../consents/member-consents.ts';
import { judgeOf, operatorSecrets } from '../run/operator-secrets.ts';
import { concernedFleet } from '../look/concerned-fleet.ts';
import { isEnough, notLookedAt } from '../look/concerned-machines.ts';
import { withLeavingMachines } from '../look/look-at-leaving.ts';
import type { Reach } from '../look/look-at-leaving.ts';
import { observeSettled } from '../look/observe-settled.ts';
import { checkWellFormed, toJson } from '../plans/plan-json.ts';
import type { Consents } from './preflight.ts';
import { preflight } from './preflight.ts';
import { planStage } from './plan-stage.ts';
import type { Between } from './plan-stage.ts';
import type { Restoring } from '../restore/restoring.ts';
import { NO_RESTORE } from '../restore/restoring.ts';
import { doubtLines, refuseDisputed } from '../refusals/refuse-disputed.ts';
import { refuseBlockedDrains } from '../refusals/refuse-blocked-drains.ts';
import { checkRemovalConsents, reinstalledOf, removalFlags } from '../consents/removal-consents.ts';
import { refuseRejectedPods } from '../refusals/refuse-rejected-pods.ts';
import { refuseWhatCannotBe, unseenMachines } from '../refusals/refuse-plan.ts';
import { journalDirectory, leftByLastRun } from '../run/run-journal.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { transferSize } from '../plans/transfer-size.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { unseenLines } from '../look/unseen-fact.ts';

export interface PlanContext extends SettleContext {
  readonly onArtifact?: (event: ArtifactEvent) => void;
  /** Opens the machines of nodes that leave. Without it, kubewright reaches only those in the fleet. */
  readonly reach?: Reach | undefined;
  /** Only for a plan that will run. If a plan is only shown, warnings of preflight are reported and do not stop it. */
  readonly consents?: Consents;
  /** Nodes that will not come back. They are removed although their machines are unreachable. */
  readonly dead?: readonly string[] | undefined;
  /** The only nodes that have changed since the last `apply`, if the caller knows them. Other workers are then not looked at, if possible. */
  readonly changed?: ReadonlySet<string> | undefined;
  /** The only worker that an upgrade changes in this run. Default: all workers. */
  readonly until?: string | undefined;
  /** Default: chosen automatically. */
  readonly source?: SourceWish | undefined;
  /** The version that an upgrade over several minor versions has reached in this run. Consents for earlier versions do not count for the next one. */
  readonly reached?: string | undefined;
  /** A backup that becomes the contents of the cluster. */
  readonly restoring?: Restoring | undefined;
  /** Replaces every other source. */
  readonly artifacts?: ArtifactSource;
}

/** A plan for a cluster file. */
export interface PlannedCluster extends RunnablePlan {
  readonly loaded: LoadedCluster;
  readonly obtained: ObtainedArtifacts;
  /** `--allow` flags that `apply` needs for this plan. Empty if the plan will run, because they were given. */
  readonly consentsNeeded: readonly string[];
  /** The new lock file, written next to the cluster file when the plan runs. Undefined if the lock stays as it is. */
  readonly newLock?: { readonly path: string; readonly lock: ArtifactLockJson };
}

/**
 * Looks at every machine and plans the changes to reach the state in the cluster file. Changes nothing. Errors that do not depend on artifacts are thrown at
 * the first look, before anything is built. These are the report of preflight and the errors of `refuseWhatCannotBe`.
 */
export async function planCluster(loaded: LoadedCluster, given: PlanContext): Promise<PlannedCluster> {
  const context = given.reached === undefined || given.consents === undefined ? given : { ...given, consents: consentsForNext(given.consents) };
  checkConsents(loaded.cluster, context.consents);
  checkDead(loaded.cluster, context.dead ?? []);
  checkUntil(loaded.cluster, context.until);
  if (context.collect === true) sayWhatIsLeft(loaded.cluster.wide.name, context.onProgress);
  if (context.artifacts !== undefined) return planFrom(loaded, context.artifacts, context);
  const planned = await planUnderLock(loaded, context);
  const { sendsBytes, sharesBytes } = await transferSize(planned.plan, (blob) => bytesToSend(cacheRoot(), blob));
  return sendsBytes === 0 ? planned : { ...planned, json: { ...planned.json, sendsBytes, ...(sharesBytes > 0 && { sharesBytes }) } };
}

async function planUnderLock(loaded: LoadedCluster, context: PlanContext): Promise<PlannedCluster> {
  const file = await readLock(loaded.path);
  const sourceOf = (version: string): Promise<ArtifactSource> => sourceForVersion(version, context.source, { ...context, lock: file?.lock });
  const locked = (source: ArtifactSource): ArtifactSource => {
    if (file?.lock === undefined) return source;
    const say = (differences: readonly string[]): void => differences.forEach((line) => context.onProgress(`differs from ${file.path}: ${line}`));
    return underLock(source, file.lock, context.consents === undefined ? say : refuseDifferences(file, loaded.path));
  };
  const source = await sourceOf(loaded.cluster.wide.kubernetesVersion);
  context.onProgress(`artifacts: ${source.words}`);
  const between: Between = {
    choose: (minor) => releaseBetween(minor),
    sourceOf: async (version) => {
      refuseBundle(context.source, version);
      return locked(await sourceOf(version));
    },
  };
  const planned = await planFrom(loaded, locked(source), context, between);
  // The lock is for the version in the file. A plan for a version on the way leaves it as it is.
  if (file === undefined || planned.json.stages !== undefined) return planned;
  const now = lockOf(source, planned.obtained);
  const lock = file.lock === undefined ? now : extendedLock(file.lock, now);
  return lock === undefined ? planned : { ...planned, newLock: { path: file.path, lock } };
}

function refuseBundle(source: SourceWish | undefined, version: string): void {
  if (source?.source !== 'bundle') return;
  throw new AppError('refused', `the upgrade passes through Kubernetes ${version}, and a bundle is for one version only; nothing was changed`, {
    hint: `write version ${version} into the cluster file and apply it with a bundle for it. Then do the same with the next version`,
  });
}

/** Artifacts that already exist, for each version. */
export type MadeFor = (version: string) => { readonly release: Release; readonly artifacts: PlannedCluster['artifacts'] };

/** Like `planCluster`, with artifacts that already exist. */
export function planWithArtifacts(loaded: LoadedCluster, madeFor: MadeFor, context: PlanContext): Promise<PlannedCluster> {
  const sourceOf = (version: string): ArtifactSource => {
    const { release, artifacts } = madeFor(version);
    return sourceAtHand(release, artifacts);
  };
  const choose: Between['choose'] = async (minor) => {
    const version = knownVersions().findLast((each) => each.startsWith(`${minor}.`));
    return version && { version, why: 'the newest one that is known' };
  };
  return planFrom(loaded, sourceOf(loaded.cluster.wide.kubernetesVersion), context, { choose, sourceOf: async (version) => sourceOf(version) });
}

/** Plans for exactly the version in a cluster file. Without consents, only errors stop a trial. */
function planWith(context: PlanContext): (loaded: LoadedCluster, source: ArtifactSource, isTrial: boolean) => Promise<PlannedCluster> {
  const { consents: _given, ...trial } = context;
  return (loaded, source, isTrial) => planFrom(loaded, source, isTrial ? { ...trial, onProgress: () => undefined } : context);
}

type SecretsOfRun = NonNullable<PlannedCluster['given']>;

/** The input of planning that is known before the first look at the machines. */
function firstInput(
  { cluster, desired }: LoadedCluster,
  { release, names }: ArtifactSource,
  context: PlanContext & { readonly given: SecretsOfRun },
): Omit<DeployInput, 'snapshot'> {
  return {
    cluster,
    desired,
    // Old bundles lack the optional artifacts. Only the first look shows whether the cluster needs them.
    artifacts: foretoldArtifactRefs(release, [...names, ...optionalArtifacts]),
    release,
    isContent: judgeOf(context.given),
    dead: new Set(context.dead),
    until: context.until,
    reinstalled: context.consents && reinstalledOf(context.consents),
    restoration: (context.restoring ?? NO_RESTORE).restoration,
  };
}

async function planFrom(loaded: LoadedCluster, source: ArtifactSource, context: PlanContext, between?: Between): Promise<PlannedCluster> {
  const { cluster } = loaded;
  const { onProgress, restoring = NO_RESTORE } = context;
  const published = cluster.wide.pull && publishedFor(source, cluster.wide.pull);
  const given = new Map([...operatorSecrets(cluster), ...restoring.secrets]);
  let foretold = firstInput(loaded, source, { ...context, given });
  const controlPlanes = controlPlaneLanes(cluster.nodes);
  let looked = concernedFleet(cluster, context.fleet, context.changed);
  let fleet = looked;
  const look = async (): Promise<Snapshot> => {
    const probes = [...deployProbes(foretold), ...preflightProbes];
    let seen = await observeSettled(probes, { ...context, fleet: looked, controlPlanes });
    const { fleet: all, changed = new Set() } = context;
    if (looked !== all && !isEnough(cluster, { looked, changed, snapshot: seen }, () => planDeploy({ ...foretold, snapshot: seen }))) {
      fleet = looked = all;
      seen = await observeSettled(probes, { ...context, controlPlanes });
    }
    refuseDisputed(cluster.nodes, seen);
    const judged = await restoring.judge(seen);
    foretold = { ...foretold, restoration: judged.restoration };
    const whole = await withLeavingMachines(cluster, judged.snapshot, { ...context, fleet, probes });
    fleet = whole.fleet;
    return whole.snapshot;
  };
  onProgress(`looking at ${count(looked.size, 'machine')}`);
  const first = await look();
  const staged = await planStage(loaded, first, { ...context, between, last: source, isForRun: context.consents !== undefined, plan: planWith(context) });
  if (staged !== undefined) return staged;
  const others = notLookedAt(cluster, looked);
  if (others.length > 0) onProgress(`skipping ${nameRanges(others)}, which this change does not affect`);
  for (const line of doubtLines(cluster.nodes, first)) onProgress(line);
  const forWarnings = await preflight(loaded, first, { ...context, fleet, packages: source.packages, architectures: source.architectures });
  for (const line of unseenLines(unseenMachines(loaded, first).members)) onProgress(line);
  const needed = neededArtifacts(source, {
    parts: plannedParts({ ...foretold, snapshot: first }),
    etcdBridge: plansEtcdBridge({ ...foretold, snapshot: first }),
    uploads: cluster.wide.backup?.upload !== undefined,
  });
  const missing = await source.countMissing(wantedBy({ cluster, snapshot: first }, needed, source));
  if (missing > 0) {
    refuseWhatCannotBe(loaded, first, planDeploy({ ...foretold, aside: new Set(others), snapshot: first }));
    onProgress(gettingWords(missing, source));
  }
  const { obtained, snapshot } = await obtainAndLook({ cluster, snapshot: first }, needed, source, missing > 0 ? { look, onProgress } : undefined);
  const answer = planDeploy({ ...foretold, aside: new Set(notLookedAt(cluster, looked)), artifacts: artifactRefsOf(obtained, published), snapshot });
  refuseWhatCannotBe(loaded, snapshot, answer);
  const { plan, refused, removals } = answer;
  checkWellFormed(plan, new Set(given.keys()));
  await refuseUnallowed(answer, snapshot, { ...context, fleet });
  const consentsNeeded = context.consents === undefined ? [...forWarnings, ...removalFlags(removals), ...memberFlags(answer.unstarted)] : [];
  const json = { ...toJson(cluster.wide.name, plan), changes: changesJson(answer.changes), allow: consentsNeeded.map((flag) => flag.replace('--allow ', '')) };
  return { ...runnableFor(cluster, snapshot), fleet, loaded, consentsNeeded, given, plan, json, refused, snapshot, obtained, artifacts: filesOf(obtained) };
}

/** Gets the artifacts. If that takes long, `again` looks at the machines once more. That look may show a node with another architecture, which did not answer before. */
async function obtainAndLook(
  first: { readonly cluster: Cluster; readonly snapshot: Snapshot },
  needed: readonly ArtifactName[],
  source: ArtifactSource,
  again: { readonly look: () => Promise<Snapshot>; readonly onProgress: (line: string) => void } | undefined,
): Promise<{ readonly obtained: ObtainedArtifacts; readonly snapshot: Snapshot }> {
  const wanted = wantedBy(first, needed, source);
  const obtained = await source.obtain(wanted);
  if (again === undefined) return { obtained, snapshot: first.snapshot };
  again.onProgress('looking at the machines again, because the first look is old');
  const snapshot = await again.look();
  const now = wantedBy({ ...first, snapshot }, needed, source);
  return { obtained: isDeepStrictEqual([...now], [...wanted]) ? obtained : await source.obtain(now), snapshot };
}

/** Rejects what the user has not allowed, and what pods prevent. */
async function refuseUnallowed(answer: DeployAnswer, { cluster, hosts }: Snapshot, context: PlanContext): Promise<void> {
  const { signal, consents, fleet, onProgress } = context;
  checkRemovalConsents(answer.removals, context);
  checkMemberConsents(answer.unstarted, context);
  for (const line of answer.risks) onProgress(line);
  if (cluster.state !== 'known') return;
  const asked = fleet.get(cluster.value.via);
  if (asked === undefined) return;
  const seen = hosts[cluster.value.via];
  const [waiting] = await Promise.all([
    refuseBlockedDrains(answer, asked, signal, { nodes: cluster.value.nodes, lock: seen?.state === 'known' ? seen.value.lock : undefined }),
    consents === undefined ? undefined : refuseRejectedPods(answer.plan, asked, signal),
  ]);
  for (const line of waiting) onProgress(line);
}

/** The parts of a runnable plan that come from the cluster file. */
export function runnableFor(cluster: Cluster, { hosts }: Snapshot): Pick<RunnablePlan, 'journalName' | 'controlPlanes' | 'expected'> {
  const { trusted } = compareAuthorities(hosts, controlPlaneLanes(cluster.nodes));
  return { journalName: cluster.wide.name, controlPlanes: trusted, expected: expectedOf(cluster) };
}

/** Reports what the last run from this workstation left. Its current state is observed later. */
function sayWhatIsLeft(cluster: string, onProgress: (line: string) => void): void {
  const left = leftByLastRun(journalDirectory(cluster));
  if (left !== undefined) onProgress(left);
}
