import { AppError } from '../../errors/app-error.ts';
import { imageVersion } from '../../facts/node-versions.ts';
import { minorsBetween } from '../../model/kubernetes-version.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import { rollbackIn, type Unsupported, type VersionChange, isAboutKey } from '../../planners/changes/change.ts';
import { rollbackChange } from '../../planners/changes/rollback-change.ts';
import { planDeploy } from '../../planners/deploy/plan-deploy.ts';
import { seenControlPlanes } from '../../planners/repair/applied-source.ts';
import { VERSION_KEY, whyFileDiffers } from '../../planners/repair/file-fits.ts';
import {
  findCrashedPatches,
  findCrashedServers,
  findCrashes,
  mayEtcdGoBack,
  type Crash,
} from '../../planners/repair/find-crashes.ts';
import {
  planCrashedPatches,
  planCrashedSettings,
  planCrashRollback,
} from '../../planners/repair/plan-crash-rollback.ts';
import type { Attempt } from '../../rules/damage/choose-remedy.ts';
import { adviceForCrashedEtcd } from '../../rules/damage/crashed-etcd.ts';
import { faultsOf } from '../../rules/damage/damage-findings.ts';
import { advising, runAdvice } from '../../errors/advice.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import { quote } from '../../shell/quote.ts';
import { repairedParts } from '../../planners/repair/repair-content.ts';
import { artifactsForPlan, gettingWords } from '../artifacts/needed-artifacts.ts';
import { artifactRefsOf, filesOf } from '../artifacts/planned-artifact-refs.ts';
import { wantedBy } from '../artifacts/wanted-artifacts.ts';
import { allowFlags, wordsOfConsent } from '../consents/consent-words.ts';
import { allowedIn, type Consent } from '../consents/consents.ts';
import { refuseMissingFlags } from '../consents/missing-consents.ts';
import type { Diagnosis } from '../damage/diagnose-damage.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { changesJson } from '../plans/changes-json.ts';
import { checkWellFormed, toJson } from '../plans/plan-json.ts';
import { runnableFor } from '../plans/runnable-plan.ts';
import { refuseWhatCannotBe } from '../refusals/refuse-plan.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import type { Look } from './look-for-plan.ts';
import type { PlanContext, PlannedCluster } from './plan-context.ts';
import { repairedIn } from './plan-mode.ts';
import { checkRollbackConsent } from './rollback-consent.ts';
import { OF_CURE } from '../consents/harms.ts';

export interface Diagnosed extends Diagnosis {
  readonly loaded: LoadedCluster;
  readonly source: ArtifactSource;
  readonly look: Look;
}

/**
 * Components that crash with a version or with settings that the file would end get those of the file, before any repair.
 * Undefined if there are none. Throws `refused` if a rollback is not allowed or not possible.
 */
export const planForCrashes = async (diagnosed: Diagnosed, context: PlanContext): Promise<PlannedCluster | undefined> =>
  (await forEtcdPatch(diagnosed, context)) ??
  (await forRollback(diagnosed, context)) ??
  forSettings(diagnosed, context);

async function forEtcdPatch(diagnosed: Diagnosed, context: PlanContext): Promise<PlannedCluster | undefined> {
  const { look, seen } = diagnosed;
  const named = look.input.cluster.wide.etcdVersion;
  if (named === undefined) return undefined;
  const found = findCrashedPatches(seen, look.input.release, named).filter((crash) => isDue(crash, look, context));
  if (found.length === 0 || !isFileOfCluster(look)) return undefined;
  const fix = runAdvice('kubewright apply', `which starts it with ${named} first`);
  const crashes = found.map((crash): Crash => ({ ...causeOf(crash), fix, cure: { by: 'rollback' } }));
  return plannedOf({ crashes, planner: planCrashedPatches, flags: [] }, diagnosed, context);
}

/** With an API server, the usual plan does this. */
async function forSettings(diagnosed: Diagnosed, context: PlanContext): Promise<PlannedCluster | undefined> {
  const { look, seen } = diagnosed;
  const { cluster, snapshot } = look.input;
  if (snapshot.cluster.state === 'known') return undefined;
  const found = findCrashedServers(seen).filter((crash) => !isRebuilt(crash, context) && isDue(crash, look, context));
  if (found.length === 0 || whyFileDiffers(cluster, snapshot) !== undefined) return undefined;
  const fix = runAdvice('kubewright apply', 'which starts it with the settings of the cluster file first');
  const crashes = found.map((crash): Crash => ({ ...causeOf(crash), fix, cure: { by: 'rollback' } }));
  return plannedOf({ crashes, planner: planCrashedSettings, flags: [] }, diagnosed, context);
}

const isFileOfCluster = ({ input }: Look): boolean =>
  (whyFileDiffers(input.cluster, input.snapshot) ?? VERSION_KEY) === VERSION_KEY;

async function forRollback(diagnosed: Diagnosed, context: PlanContext): Promise<PlannedCluster | undefined> {
  const { loaded, look, seen } = diagnosed;
  const { snapshot, release } = look.input;
  const crashes = findCrashes(seen, release).filter(
    (crash) => !isRebuilt(crash, context) && isDue(crash, look, context),
  );
  const asked = crashes.length === 0 ? undefined : askedRollback(look);
  if (asked === undefined) return undefined;
  const { rollback, obstacles } = asked;
  const hasServer = crashes.some(({ link }) => link === 'kube-apiserver');
  // Only an earlier API server breaks the version skew, so only it needs the rest of the rollback.
  if (obstacles.length > 0 && (hasServer || rollback.why !== undefined))
    refuseWhatCannotBe(loaded, snapshot, { unsupported: obstacles, unobserved: undefined });
  const member = crashes.find(({ link }) => link === 'etcd');
  if (member !== undefined && !mayEtcdGoBack(seen, release))
    throw refusalOf({ ...member, fix: adviceForCrashedEtcd(member.node, rollback.from, seen) }, loaded);

  // If the newer API servers stay, the next plan can ask them what the rollback loses.
  const searched = hasServer || snapshot.cluster.state === 'known' ? look : { ...look, fleet: new Map() };
  const flags = await checkRollbackConsent([rollback], searched, context);
  refuseMissingFlags(context.purpose);
  const fix = runAdvice(`kubewright apply ${allowFlags(...flags)}`, `which rolls it back to ${rollback.to} first`);
  const cured = crashes.map((crash): Crash => ({ ...causeOf(crash), fix, cure: { by: 'rollback' } }));
  return plannedOf({ crashes: cured, planner: planCrashRollback, rollback, flags }, diagnosed, context);
}

const causeOf = ({ code, node, link, title, evidence, isDown }: Crash) => ({
  code,
  node,
  link,
  title,
  evidence,
  isDown,
});

const isRebuilt = ({ node, link }: Crash, { purpose }: PlanContext): boolean =>
  link === 'etcd' && allowedIn(purpose).some((each) => each.code === 'rebuild' && each.node === node);

/** A command tries each once. One failure blocks the same step on the other control planes, which then get theirs. */
function isDue({ node, link }: Crash, { input }: Look, { mode }: PlanContext): boolean {
  const isSame = ({ damage }: Attempt): boolean =>
    damage.cure.by === 'rollback' && damage.node === node && damage.link === link;
  const tried = repairedIn(mode).filter(isSame);
  const mostTries = input.cluster.nodes.filter(({ role }) => role === 'control-plane').length;
  return tried.every(({ wasBlocked }) => wasBlocked) && tried.length < mostTries;
}

interface Asked {
  readonly rollback: VersionChange;
  /** Why it cannot run to its end. */
  readonly obstacles: readonly Unsupported[];
}

function askedRollback(look: Look): Asked | undefined {
  const { input } = look;
  const { cluster, snapshot, release } = input;
  if (snapshot.cluster.state === 'known') {
    const { changes, unsupported } = planDeploy(input);
    const rollback = rollbackIn(changes);
    return rollback && { rollback, obstacles: unsupported.filter((each) => isAboutKey(each, VERSION_KEY)) };
  }
  if (!isFileOfCluster(look)) return undefined;
  // Only the API has the record of earlier rollbacks. The images of their versions usually stay on the nodes.
  const tooNew = seenControlPlanes(input)
    .flatMap(({ images }) => (images.state === 'known' ? Object.keys(images.value) : []))
    .flatMap((image) => (image.includes('/kube-apiserver:') ? imageVersion(image) : []))
    .filter((version) => minorsBetween(release.kubernetes, version) > 1);
  const rollback = rollbackChange(cluster.nodes, new DraftBoard(snapshot), release, tooNew);
  const obstacles = rollback?.why === undefined ? [] : [{ about: { key: VERSION_KEY }, why: rollback.why }];
  return rollback && { rollback, obstacles };
}

interface Allowed {
  readonly crashes: readonly Crash[];
  readonly planner: typeof planCrashRollback;
  /** Undefined if the version of Kubernetes stays. */
  readonly rollback?: VersionChange;
  readonly flags: readonly Consent[];
}

async function plannedOf(
  { crashes, planner, rollback, flags }: Allowed,
  { loaded, source, look, seen }: Diagnosed,
  { purpose, mode, onProgress }: PlanContext,
): Promise<PlannedCluster | undefined> {
  const { cluster, snapshot, isContent = () => false } = look.input;
  const wanted = wantedBy(look.input, artifactsForPlan(source, look.input, repairedParts(look.input)), source);
  const missing = await source.countMissing(wanted);
  if (missing > 0) onProgress(gettingWords(missing, source, wanted));
  const obtained = await source.obtain(wanted);
  const artifacts = artifactRefsOf(obtained, look.published);
  const { plan, attempts } = planner({ ...look.input, isContent, artifacts, seen }, crashes);
  if (attempts.length === 0) return undefined;
  checkWellFormed(plan, new Set(look.secrets.keys()));
  const consentsNeeded = purpose.kind === 'run' ? [] : flags;
  const json = {
    ...toJson(cluster.wide.name, plan),
    isRepair: true as const,
    ...(rollback && { changes: changesJson([rollback]) }),
    faults: faultsOf(attempts.map(({ damage }) => damage)),
    allow: consentsNeeded.map(wordsOfConsent),
  };
  return {
    ...runnableFor(cluster, snapshot),
    intends: OF_CURE,
    loaded,
    obtained,
    fleet: look.fleet,
    plan,
    json,
    snapshot,
    consentsNeeded,
    refused: [],
    given: look.secrets,
    artifacts: filesOf(obtained),
    repaired: repairedIn(mode),
    attempts,
  };
}

/**
 * Throws `refused` if the repairs have left a control plane without its API server. Its kubelet could not report the
 * earlier version, and kubeadm needs all control planes. So the rollback would stop halfway.
 */
export function refuseHalfRollback(loaded: LoadedCluster, look: Look, left: readonly Damage[]): void {
  const down = left.find(
    ({ link, cure, isDown, isStarting }) =>
      (link === 'etcd' || link === 'kube-apiserver') && isDown && !isStarting && cure.by !== 'plan',
  );
  // Without the API, the usual plan reports the same cause.
  if (down === undefined || look.input.snapshot.cluster.state !== 'known') return;
  if (askedRollback(look) !== undefined) throw refusalOf(down, loaded);
}

function refusalOf({ title, evidence, fix }: Damage, { path }: LoadedCluster): AppError {
  return new AppError('refused', `a rollback needs all control planes, and ${title}`, {
    changed: 'nothing',
    details: evidence,
    ...advising(fix, ` -f ${quote(path)}`),
  });
}
