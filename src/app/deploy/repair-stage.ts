import { isDeepStrictEqual } from 'node:util';
import { whyFileDiffers } from '../../planners/repair/file-fits.ts';
import {
  planRepairs,
  type RepairInput,
  withContentCosts,
  type DamageRepairs,
} from '../../planners/repair/plan-repairs.ts';
import { faultsOf } from '../../rules/damage/damage-findings.ts';
import type { Damage, Remedy } from '../../rules/damage/damage.ts';
import { repairedParts } from '../../planners/repair/repair-content.ts';
import { artifactsForPlan } from '../artifacts/needed-artifacts.ts';
import { artifactRefsOf, filesOf } from '../artifacts/planned-artifact-refs.ts';
import { wantedBy } from '../artifacts/wanted-artifacts.ts';
import { diagnoseSettled, type Diagnosis, diagnoseComponents } from '../damage/diagnose-damage.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { checkWellFormed, toJson } from '../plans/plan-json.ts';
import { runnableFor } from '../plans/runnable-plan.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import { planForCrashes, refuseHalfRollback, type Diagnosed } from './crash-rollback.ts';
import { lookAgain, type Look } from './look-for-plan.ts';
import type { PlanContext, PlannedCluster } from './plan-context.ts';
import { changedIn, repairedIn } from './plan-mode.ts';
import { chooseRemedies, type Attempt } from '../../rules/damage/choose-remedy.ts';
import { COSTLY_REPAIR } from '../../rules/damage/costs.ts';
import { allowedIn } from '../consents/consents.ts';
import { NO_DAMAGE_LEFT, type LeftDamage } from '../../planners/repair/left-damage.ts';
import { distinctConsents, wordsOfConsent } from '../consents/consent-words.ts';
import { removalConsents } from '../consents/removal-consents.ts';
import { OF_CURE } from '../consents/harms.ts';

/** What follows from the search for damage. */
export type RepairStage =
  /** This plan comes before all other changes. They are planned when it has run. */
  | { readonly next: 'repair'; readonly repair: PlannedCluster }
  /** The preview of a repair of workers. It also shows the changes that follow if it fails and leaves `left`. */
  | {
      readonly next: 'repair-and-changes';
      readonly repair: PlannedCluster;
      readonly look: Look;
      readonly left: LeftDamage;
    }
  /** A preview in which `--allow repair` would add this repair. It is shown if there is nothing else to do. */
  | {
      readonly next: 'changes-or-repair';
      readonly repair: PlannedCluster;
      readonly look: Look;
      readonly left: LeftDamage;
    }
  | { readonly next: 'changes'; readonly look: Look; readonly left: LeftDamage };

const isGiven = ({ purpose }: PlanContext, code: string, name?: string): boolean =>
  allowedIn(purpose).some((given) => given.code === code && (name === undefined || given.node === name));

/** The name of its own node is always enough for a repair. */
const isAsked = ({ allow }: Remedy, node: string | undefined, context: PlanContext): boolean =>
  allow !== undefined && [allow.name, node ?? allow.name].some((name) => isGiven(context, allow.code, name));

const isCostly = ({ allow }: Damage): boolean => allow?.code === COSTLY_REPAIR;

/** Whether the ordinary plan must leave alone what this damage concerns. */
const isWithheld = (damage: Damage, lacksConsent: boolean): boolean =>
  damage.isLeftAlone ?? damage.isSplit ?? (lacksConsent && isCostly(damage));

const isOfWorker = ({ node }: Damage, { cluster }: Look['input']): boolean =>
  cluster.nodes.some(({ name, role }) => name === node && role === 'worker');

/** Only the API shows whether a worker is cordoned, and no repair of a worker brings the API back. */
const awaitsApi = (damage: Damage, input: Look['input']): boolean =>
  input.snapshot.cluster.state !== 'known' && isOfWorker(damage, input);

const isUnasked = (damage: Damage, context: PlanContext): boolean =>
  damage.allow !== undefined && !isAsked(damage, damage.node, context);

/** Finds what is broken, and plans the repairs that may run. */
export async function planRepairStage(
  loaded: LoadedCluster,
  source: ArtifactSource,
  first: Look,
  context: PlanContext,
): Promise<RepairStage> {
  const { mode } = context;
  // A restore replaces what is broken.
  if (mode.kind === 'restore') return { next: 'changes', look: first, left: NO_DAMAGE_LEFT };
  if (mode.kind === 'edit' || mode.kind === 'hand-over') return withoutRepairs(first, context);
  const diagnosed = { loaded, source, ...(await diagnose(first, context)) };
  const rollback = await planForCrashes(diagnosed, context);
  return rollback === undefined ? withRepairs(diagnosed, context) : { next: 'repair', repair: rollback };
}

async function withRepairs(
  { loaded, source, look, seen, damages: found }: Diagnosed,
  context: PlanContext,
): Promise<RepairStage> {
  const [{ purpose }, repaired] = [context, repairedIn(context.mode)];
  const chosenAfter = (tried: readonly Attempt[]): readonly Damage[] =>
    chooseRemedies(found, tried, (remedy, { node }) => isAsked(remedy, node, context), seen);
  const chosen = chosenAfter(repaired);
  const { input, obtained } = await inputFor(chosen, { look, seen, source }, context);
  const damages = chosen.length === 0 ? [] : withContentCosts(input, chosen);
  if (repaired.length === 0) sayUnusedConsents(damages, context);
  const unasked = damages.filter((each) => isUnasked(each, context));
  const repairsWithout = (withheld: readonly Damage[]): DamageRepairs | undefined => {
    const due = damages.filter((each) => !withheld.includes(each) && !awaitsApi(each, look.input));
    return due.length === 0 ? undefined : planRepairs(input, due, withheld);
  };
  const plan = (repairs: DamageRepairs | undefined): PlannedCluster | undefined =>
    repairs?.attempts.length ? plannedOf(repairs, { loaded, look, damages, obtained }, context) : undefined;
  const isPreview = purpose.kind === 'preview';
  const repairs = repairsWithout(isPreview ? unasked.filter(isCostly) : unasked);
  const [repair, blocked] = [plan(repairs), repairs?.blocked ?? []];
  const leftAfter = (tried: readonly Attempt[]): readonly Damage[] =>
    withContentCosts(input, chosenAfter([...tried, ...blocked]));
  if (repair !== undefined) {
    const { attempts = [] } = repair;
    if (!isPreview || !attempts.every(({ damage }) => isOfWorker(damage, look.input)))
      return { next: 'repair', repair };
    const left = leftOf(leftAfter(attempts), attempts, look, context);
    return { next: 'repair-and-changes', repair, look, left };
  }
  refuseHalfRollback(loaded, look, damages);
  const left = leftOf(blocked.length === 0 ? damages : leftAfter(repaired), repaired, look, context);
  const costly = isPreview && unasked.some(isCostly) ? plan(repairsWithout([])) : undefined;
  if (costly === undefined) return { next: 'changes', look, left };
  // Without an API server, no other change can be planned.
  return look.input.snapshot.cluster.state === 'known'
    ? { next: 'changes-or-repair', repair: costly, look, left }
    : { next: 'repair', repair: costly };
}

/** One rule advises new pods of these workloads for one kind of damage only. */
const needSamePods = (a: Damage, b: Damage): boolean =>
  a.code === b.code && a.cure.by === 'pods' && isDeepStrictEqual(a.cure, b.cure);

function leftOf(
  damages: readonly Damage[],
  tried: readonly Attempt[],
  { input }: Look,
  context: PlanContext,
): LeftDamage {
  // Pods need some time after a repair. The usual plan waits for them.
  const left = damages
    .filter(({ code }) => code !== 'addon-down' || tried.length === 0)
    .filter((each) => !tried.some(({ damage }) => needSamePods(damage, each)))
    .map((each) => (isUnasked(each, context) || awaitsApi(each, input) ? each : beyondRepair(each, input)));
  const withheld = left.filter((each) => isWithheld(each, isUnasked(each, context)));
  return { damages: left, withheld };
}

/** A command that edits the file has its own task. But its plan must not make a costly repair on the way. */
async function withoutRepairs(look: Look, { signal, onProgress, mode }: PlanContext): Promise<RepairStage> {
  const request = { cluster: look.input.cluster, fleet: look.looked, signal, onProgress };
  const { damages } = await diagnoseComponents(look.input, request);
  const withheld = damages.filter((each) => isWithheld(each, true) && !changedIn(mode)?.has(each.node ?? ''));
  // A containerd that does not work seems to lack all images, and their import fails.
  const ignored = damages.filter(({ link, node = '' }) => link === 'containerd' && !changedIn(mode)?.has(node));
  return { next: 'changes', look, left: { damages: [], withheld, ignored } };
}

/** Asks the nodes that look ill, and those that were just repaired. Only a rebuild compares the members' data. */
function diagnose(first: Look, context: PlanContext): Promise<Diagnosis & { readonly look: Look }> {
  if (context.diagnosis !== undefined) return Promise.resolve({ ...context.diagnosis, look: first });
  const looks = { lookAgain: () => lookAgain(first, context), factsOf: ({ input }: Look) => input };
  const { signal, onProgress, mode } = context;
  const awaited = repairedIn(mode).flatMap(({ damage }) => damage.node ?? []);
  const comparesData = isGiven(context, 'rebuild');
  const { cluster } = first.input;
  const request = { cluster, fleet: first.looked, signal, onProgress, comparesData, awaited, named: awaited };
  return diagnoseSettled(first, looks, request);
}

async function inputFor(
  damages: readonly Damage[],
  { look, seen, source }: Pick<Diagnosis, 'seen'> & { readonly look: Look; readonly source: ArtifactSource },
  context: PlanContext,
): Promise<{ readonly input: RepairInput; readonly obtained: PlannedCluster['obtained'] }> {
  const needsFiles = ({ cure, link }: Damage): boolean =>
    cure.by === 'files' ? Object.keys(cure.ownFlaws).length > 0 : cure.by === 'rebuild' && link === 'containerd';
  const obtained = damages.some(needsFiles)
    ? await source.obtain(wantedBy(look.input, artifactsForPlan(source, look.input, repairedParts(look.input)), source))
    : new Map<never, never>();
  const artifacts = obtained.size === 0 ? look.input.artifacts : artifactRefsOf(obtained, look.published);
  const { isContent = () => false } = look.input;
  const endsPods = (node: string): boolean => isGiven(context, 'blocked-drain', node);
  return { obtained, input: { ...look.input, isContent, artifacts, seen, endsPods } };
}

interface Found extends Pick<PlannedCluster, 'loaded' | 'obtained'>, Pick<Diagnosis, 'damages'> {
  readonly look: Look;
}

function plannedOf(
  { plan, attempts, removals, risks }: DamageRepairs,
  { look, damages, ...rest }: Found,
  context: PlanContext,
): PlannedCluster {
  const { cluster, snapshot } = look.input;
  checkWellFormed(plan, new Set(look.secrets.keys()));
  for (const line of risks) context.onProgress(line);
  const costly = attempts.flatMap(({ damage }) => damage.allow ?? []).map(({ code, name }) => ({ code, node: name }));
  const needed = distinctConsents([...removalConsents(removals), ...costly]);
  const consentsNeeded = context.purpose.kind === 'run' ? [] : needed;
  const allow = consentsNeeded.map(wordsOfConsent);
  return {
    ...runnableFor(cluster, snapshot),
    intends: OF_CURE,
    ...rest,
    fleet: look.fleet,
    plan,
    snapshot,
    refused: [],
    given: look.secrets,
    json: { ...toJson(cluster.wide.name, plan), isRepair: true, faults: faultsOf(damages), allow },
    consentsNeeded,
    artifacts: filesOf(rest.obtained),
    repaired: repairedIn(context.mode),
    attempts,
  };
}

function sayUnusedConsents(damages: readonly Damage[], { purpose, onProgress }: PlanContext): void {
  const used = damages.flatMap(({ node, allow }) =>
    allow ? [`${allow.code}=${allow.name}`, `${allow.code}=${node}`] : [],
  );
  const given = allowedIn(purpose).filter(({ code }) => code === 'rebuild' || code === COSTLY_REPAIR);
  for (const word of given.map(wordsOfConsent).filter((each) => !used.includes(each)))
    onProgress(`--allow ${word} has no effect, because no repair needs it. A worker on hold gets none`, 'warning');
}

/** For a damage whose remedy may run, but has no step. `apply` does not advise itself. */
function beyondRepair(damage: Damage, { cluster, snapshot }: Look['input']): Damage {
  const { node, cure, stronger: [next] = [] } = damage;
  if (cure.by === 'nothing' || node === undefined || damage.condition !== undefined) return damage;
  const key = whyFileDiffers(cluster, snapshot, node);
  const text =
    key === undefined
      ? `kubewright cannot repair this. Fix what is shown on ${node}, and run kubewright verify`
      : `set ${key} in the cluster file to the value that the cluster has, and run kubewright apply`;
  return { ...damage, fix: key === undefined && next !== undefined ? next.fix : { text } };
}
