import { isDeepStrictEqual } from 'node:util';
import { builtInChanges } from '../../addons/run/built-in-changes.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { bytesToSend } from '../../artifacts/packed-artifacts.ts';
import { proxyHasFragileNft } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Removal } from '../../planners/changes/departures.ts';
import { planDeploy } from '../../planners/deploy/plan-deploy.ts';
import { waitingWork } from '../../planners/deploy/waiting-work.ts';
import type { LeftDamage } from '../../planners/repair/left-damage.ts';
import { quote } from '../../shell/quote.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { artifactsForPlan, gettingWords } from '../artifacts/needed-artifacts.ts';
import { artifactRefsOf, filesOf } from '../artifacts/planned-artifact-refs.ts';
import { wantedBy } from '../artifacts/wanted-artifacts.ts';
import { checkAddonConsents } from '../consents/addon-consents.ts';
import { checkConsents, checkDead, checkUnlisted, checkUntil, consentsForNext } from '../consents/check-consents.ts';
import { wordsOfConsent } from '../consents/consent-words.ts';
import { allowedIn, SILENT, type Consent } from '../consents/consents.ts';
import { memberConsents } from '../consents/member-consents.ts';
import { refuseMissingFlags, withOneRefusal } from '../consents/missing-consents.ts';
import { checkNextMinorConsent } from '../consents/next-minor-consent.ts';
import { removalConsents } from '../consents/removal-consents.ts';
import { unknownNodeLines } from '../consents/workload-consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { sayWhatIsLeft } from '../journal/run-journal.ts';
import { unseenLines } from '../look/unseen-fact.ts';
import { changesJson, settingsJson } from '../plans/changes-json.ts';
import { checkWellFormed, toJson } from '../plans/plan-json.ts';
import { runnableFor } from '../plans/runnable-plan.ts';
import { transferSize } from '../plans/transfer-size.ts';
import { doubtLines } from '../refusals/refuse-disputed.ts';
import { refuseWhatCannotBe, unseenMachines } from '../refusals/refuse-plan.ts';
import { refuseUnallowed } from '../refusals/refuse-unallowed.ts';
import { refuseOlderRelease, refuseUnknownEtcd } from '../refusals/refuse-versions.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import { etcdNotices, followEtcd } from './choose-etcd.ts';
import { followRuntime, runtimeNotices } from './choose-runtime.ts';
import { chooseVersion, type Sources, type Stage } from './choose-version.ts';
import { checkOtherWorkers } from './cut-off-workers.ts';
import { lockedSources, presumedSource } from './locked-sources.ts';
import { firstLook, lookAgain, type Look } from './look-for-plan.ts';
import { oldPluginNotice } from './old-plugin-notice.ts';
import type { PlanContext, PlannedCluster } from './plan-context.ts';
import { repairedIn } from './plan-mode.ts';
import { withAddons } from './plan-with-addons.ts';
import { checkPodSecurity } from './pod-security-consents.ts';
import { preflight, type Passed } from './preflight.ts';
import { adviseByFaults, explainByFaults, faultsLeft } from './left-faults.ts';
import { checkRecordConsents } from './record-consents.ts';
import { planRepairStage } from './repair-stage.ts';
import { repairWithRest } from './repair-with-rest.ts';
import { checkRollbackConsent, intendedHarm } from './rollback-consent.ts';
import { withConsents } from './with-consents.ts';
import { END_OF_ROLLOUT } from '../../planners/board/rollout-rule.ts';

/** Looks at every machine and plans the changes to reach the state in the cluster file. Changes nothing. */
export async function planCluster(loaded: LoadedCluster, given: PlanContext): Promise<PlannedCluster> {
  const context = checkedContext(loaded, given);
  sayWhatIsLeft(loaded.cluster.wide.name, context);
  if (context.artifacts !== undefined) return planWithSources(loaded, { last: context.artifacts }, context);
  const presumed = await presumedSource(loaded, context);
  if (presumed !== undefined) await refuseEarly(loaded, presumed, context);
  const sources = await lockedSources(loaded, context);
  return withTransferSize(sources.withNewLock(await planWithSources(loaded, sources, context)));
}

/** The way of a plan starts here. Its stages are numbered. */
export function planWithSources(loaded: LoadedCluster, offered: Sources, given: PlanContext): Promise<PlannedCluster> {
  return withOneRefusal(given.purpose, async (purpose) => {
    const context = { ...given, purpose };

    // 1. Look. Without a lock or a bundle, this also decides the versions of containerd and runc.
    const { sources, look: first } = followEtcd(followRuntime(offered, await firstLook(loaded, offered.last, context)));
    checkUnlisted(loaded, first.input.snapshot);
    for (const line of [...runtimeNotices(first.input), ...etcdNotices(first.input)])
      context.onProgress(line, 'notice');

    // 2. Repair before all else.
    const stage = await planRepairStage(loaded, sources.last, first, context);
    if (stage.next === 'repair') {
      // A repair with changes is the first part of a rollback.
      const { snapshot, json } = stage.repair;
      if (json.changes !== undefined) await sources.refuseUnfit?.({ ...first.input, snapshot }, json.changes);
      return stage.repair;
    }
    const { look, left } = stage;
    if (stage.next === 'repair-and-changes')
      return previewRepair(stage.repair, { loaded, sources, look, left }, context);

    try {
      const planned = await planChanges({ loaded, sources, look, left }, context);
      if (stage.next === 'changes-or-repair' && !hasWork(planned)) return stage.repair;
      refuseMissingFlags(purpose);
      await sources.refuseUnfit?.(look.input, planned.json.changes ?? []);
      return { ...planned, repaired: repairedIn(context.mode) };
    } catch (error) {
      const options = ` -f ${quote(loaded.path)}`;
      throw explainByFaults(
        adviseByFaults(error, left, { ...context, cluster: look.input.cluster }, options),
        left,
        look.input,
        options,
      );
    }
  });
}

const hasWork = ({ plan }: PlannedCluster): boolean => plan.steps.some(({ id }) => id !== END_OF_ROLLOUT);

/** What is known before the version is chosen. `loaded` and `look` are for the version in the file. */
interface Start {
  readonly loaded: LoadedCluster;
  readonly sources: Sources;
  readonly look: Look;
  readonly left: LeftDamage;
}

async function planChanges(start: Start, context: PlanContext): Promise<PlannedCluster> {
  const { loaded, sources, look, left } = start;

  // 3. Choose the version: the next minor version on the way, or else the one in the file.
  refuseUnknownEtcd(sources.last.release);
  const ofMinor = checkNextMinorConsent(loaded.minor, look.input, context);
  const stage = await chooseVersion(loaded, look.input.snapshot, sources, context);
  if (stage !== undefined) {
    if (context.purpose.kind === 'run') await obtainLastVersion(stage, start, context);
    const planned = await planStage(stage, start, context);
    if (hasWork(planned) || planned.isStopped || !stage.isOptional)
      return withConsentsAndFaults(planned, ofMinor, left);
  }
  return withConsentsAndFaults(
    await planVersion({ loaded, source: sources.last }, look, start, context),
    ofMinor,
    left,
  );
}

const ONLY_FOUNDS = 'the creation of the cluster was interrupted. This plan finishes it, and apply then plans the rest';

/** Plans for exactly the version in `loaded`. */
async function planVersion(
  { loaded, source }: Pick<Stage, 'loaded' | 'source'>,
  first: Look,
  { loaded: file, sources: { lockedAddons }, left }: Start,
  context: PlanContext,
): Promise<PlannedCluster> {
  const lastVersion = file.cluster.wide.kubernetesVersion;
  const { cluster } = loaded;

  // 4. Judge the machines, before anything is built.
  refuseOlderRelease(loaded, first.input);
  const { consents: ofWarnings, ignoredChecks } = await judgeMachines(loaded, source, first, context);

  // 5. Get programs, images and charts.
  const { obtained, look } = await obtainArtifacts(loaded, source, first, context);
  const { published, fleet } = look;
  const addons = await withAddons(loaded, look, { ...context, source, obtained, fleet, lockedAddons, lastVersion });
  const { snapshot } = addons.input;

  // 6. Plan. Earlier runs of the planner only decide what to observe or fetch, so they lack these inputs.
  const artifacts = artifactRefsOf(addons.obtained, published);
  const input = { ...addons.input, left, ignoredChecks, artifacts };
  const answer = planDeploy(input);
  refuseWhatCannotBe(loaded, snapshot, answer);
  checkWellFormed(answer.plan, new Set(addons.given.keys()));
  if (answer.onlyFounds) context.onProgress(ONLY_FOUNDS);

  // 7. Find the harm that needs `--allow`.
  const intends = intendedHarm(answer.changes, context);
  const ofRollback = await checkRollbackConsent(answer.changes, look, context);
  const ofRecord = [
    ...checkRecordConsents(answer, addons.input, context),
    ...(intends.includes('cut-off') ? [] : checkOtherWorkers(answer, addons.input, source, context)),
  ];
  const ofPods = await checkPodSecurity(answer.keys, look, context);
  const ofAddons = checkAddonConsents(addons.consents, context.purpose, context.onProgress);
  const notice = oldPluginNotice(addons.input, lastVersion);
  if (notice !== undefined) context.onProgress(notice, 'notice');
  sayUnknownNodes(look.input, answer.removals, context);
  const setting = { cluster, snapshot, intends, given: addons.given };
  const judged = await refuseUnallowed(answer, setting, { ...context, fleet });
  const { plan, workloads, dependents } = judged;
  const ofMembers = [...removalConsents(answer.removals), ...memberConsents(answer.unstarted)];
  const consentsNeeded =
    context.purpose.kind === 'run'
      ? []
      : [...ofRollback, ...ofRecord, ...ofPods, ...ofWarnings, ...ofMembers, ...ofAddons, ...judged.consents];

  const addonChanges = [...builtInChanges(answer.plan, snapshot), ...addons.changes];
  const { held, others: waiting } = waitingWork(input, answer);
  const json = {
    ...toJson(cluster.wide.name, plan),
    changes: changesJson(answer.changes),
    ...(answer.keys.length > 0 && { settings: settingsJson(answer.keys) }),
    ...(addonChanges.length > 0 && { addons: addonChanges }),
    ...(held.length > 0 && { held }),
    ...(waiting.length > 0 && { waiting }),
    allow: consentsNeeded.map(wordsOfConsent),
    ...(workloads !== undefined && { workloads }),
    ...(dependents.length > 0 && { dependents }),
  };
  return {
    ...runnableFor(cluster, snapshot),
    fleet,
    loaded,
    consentsNeeded,
    allowed: allowedIn(context.purpose),
    intends,
    isJudged: true,
    plan,
    json,
    snapshot,
    obtained,
    given: addons.given,
    refused: answer.refused,
    ...(answer.isStopped && { isStopped: true }),
    ...(answer.onlyFounds && { onlyFounds: true }),
    addonPins: addons.pins,
    artifacts: filesOf(addons.obtained),
  };
}

const SILENTLY = { purpose: SILENT, onProgress: (): void => undefined };

/** An error of the other changes must not hide the repair, which may remove its cause. */
async function previewRepair(repair: PlannedCluster, start: Start, context: PlanContext): Promise<PlannedCluster> {
  try {
    const planned = repairWithRest(repair, await planChanges(start, context));
    if (planned === repair) return repair;
    await start.sources.refuseUnfit?.(start.look.input, planned.json.changes ?? []);
    context.onProgress('the repair runs first. apply then plans again, and a repaired worker may need more steps');
    return planned;
  } catch (error) {
    if (!(error instanceof AppError) || error.code === 'internal' || error.code === 'interrupted') throw error;
    context.onProgress(`only the repair can be planned now: ${error.message}`);
    return repair;
  }
}

async function planStage(stage: Stage, start: Start, context: PlanContext): Promise<PlannedCluster> {
  const look = await firstLook(stage.loaded, stage.source, context);
  const planned = await planVersion(stage, look, start, context);
  return { ...planned, json: { ...planned.json, stages: stage.versions } };
}

/** If the last version cannot be had, nothing changes. Otherwise the cluster would stay halfway. */
async function obtainLastVersion(stage: Stage, start: Start, context: PlanContext): Promise<void> {
  const [{ last }, { input }] = [start.sources, start.look];
  const seen = { cluster: input.cluster, snapshot: input.snapshot, release: last.release };
  const wanted = wantedBy(seen, artifactsForPlan(last, seen), last);
  const missing = await last.countMissing(wanted);
  if (missing > 0) {
    // The errors of the first plan must come before work that can take a quarter of an hour.
    await planStage(stage, start, { ...context, ...SILENTLY });
    context.onProgress(gettingWords(missing, last, wanted));
  }
  await last.obtain(wanted);
}

function withConsentsAndFaults(planned: PlannedCluster, first: readonly Consent[], left: LeftDamage): PlannedCluster {
  const faults = faultsLeft(left);
  const json = { ...planned.json, ...(faults.length > 0 && { faults }) };
  return withConsents({ ...planned, json }, [...first, ...planned.consentsNeeded]);
}

/** Throws what needs no exact release. Asking its kubeadm may take a build of some minutes. */
async function refuseEarly(loaded: LoadedCluster, presumed: ArtifactSource, context: PlanContext): Promise<void> {
  // When a restore looks at the machines, it may ask the user questions. So it must look only once.
  if (context.mode.kind === 'restore') return;
  const look = await firstLook(loaded, presumed, context);
  refuseOlderRelease(loaded, look.input);
  checkNextMinorConsent(loaded.minor, look.input, { ...context, onProgress: () => undefined });
  // Preflight judges a running cluster for the next version on its way.
  if (look.input.snapshot.cluster.state === 'known') return;
  await judgeMachines(loaded, presumed, look, { ...context, ...SILENTLY });
}

/**
 * Throws `usage` if the user names a check or a node that does not exist.
 * Drops consents that were only for an earlier version.
 */
function checkedContext({ cluster }: LoadedCluster, context: PlanContext): PlanContext {
  const { purpose, mode } = context;
  if (purpose.kind === 'run') checkConsents(cluster, purpose.consents);
  checkDead(cluster, context.dead ?? []);
  checkUntil(cluster, context.until);
  return purpose.kind === 'run' && mode.kind === 'next-version'
    ? { ...context, purpose: { kind: 'run', consents: consentsForNext(purpose.consents) } }
    : context;
}

/** The flags of a restore name nodes of the backup. Before a later version of an upgrade, nodes have left. */
function sayUnknownNodes(
  { cluster, snapshot }: Look['input'],
  removals: readonly Removal[],
  { purpose, mode, onProgress }: PlanContext,
): void {
  if (purpose.kind !== 'run' || mode.kind === 'restore' || mode.kind === 'next-version') return;
  const members = snapshot.cluster.state === 'known' ? Object.keys(snapshot.cluster.value.nodes) : [];
  const nodes = [...cluster.nodes.map(({ name }) => name), ...members, ...removals.map(({ node }) => node)];
  for (const line of unknownNodeLines(purpose.consents, nodes)) onProgress(line);
}

/**
 * Runs preflight, and reports the machines that the plan leaves out.
 * Returns the consents that a run needs for the warnings.
 */
async function judgeMachines(
  loaded: LoadedCluster,
  { packages, architectures }: ArtifactSource,
  { input, fleet }: Look,
  context: PlanContext,
): Promise<Passed> {
  const { cluster, snapshot, aside = new Set() } = input;
  const { onProgress } = context;
  if (aside.size > 0) onProgress(`skipping ${nameRanges([...aside])}, which this change does not affect`);
  for (const line of doubtLines(cluster.nodes, snapshot)) onProgress(line);
  for (const { what, why } of (snapshot.cluster.state === 'known' && snapshot.cluster.value.unread) || [])
    onProgress(`kubewright could not check ${what}: ${why}`, 'warning');
  const passed = await preflight(loaded, snapshot, {
    ...context,
    fleet,
    packages,
    architectures,
    isRestoring: context.mode.kind === 'restore',
    coreDns: input.release.images.coredns.split(':').at(-1),
    hasFragileNft: proxyHasFragileNft(input.release),
  });
  for (const line of unseenLines(unseenMachines(loaded, snapshot).members)) onProgress(line);
  return passed;
}

interface Obtained {
  readonly obtained: PlannedCluster['obtained'];
  /** A look that is still fresh. */
  readonly look: Look;
}

/**
 * Missing artifacts can take a quarter of an hour.
 * The errors of the plan therefore come first, and a second look follows.
 */
async function obtainArtifacts(
  loaded: LoadedCluster,
  source: ArtifactSource,
  look: Look,
  context: PlanContext,
): Promise<Obtained> {
  const needed = artifactsForPlan(source, look.input);
  const wanted = wantedBy(look.input, needed, source);
  const missing = await source.countMissing(wanted);
  if (missing === 0) return { obtained: await source.obtain(wanted), look };
  // This run of the planner only gives refusals. Its plan lacks the artifacts, and is old after the download.
  refuseWhatCannotBe(loaded, look.input.snapshot, planDeploy(look.input));
  refuseMissingFlags(context.purpose);
  context.onProgress(gettingWords(missing, source, wanted));
  const obtained = await source.obtain(wanted);
  context.onProgress('inspecting the machines again, because the first inspection is out of date');
  const fresh = await lookAgain(look, context);
  // A node with another architecture may answer only now.
  const wantedNow = wantedBy(fresh.input, needed, source);
  return {
    obtained: isDeepStrictEqual([...wantedNow], [...wanted]) ? obtained : await source.obtain(wantedNow),
    look: fresh,
  };
}

async function withTransferSize(planned: PlannedCluster): Promise<PlannedCluster> {
  const { sendsBytes, sharesBytes } = await transferSize(planned.plan, (blob) => bytesToSend(cacheRoot(), blob));
  return sendsBytes === 0
    ? planned
    : { ...planned, json: { ...planned.json, sendsBytes, ...(sharesBytes > 0 && { sharesBytes }) } };
}
