import type { AddonConsent } from '../../app/consents/addon-consents.ts';
import type { Artifact } from '../../artifacts/artifact.ts';
import type { Architecture, ByArchitecture } from '../../catalogue/architectures.ts';
import { pluginVersionIn } from '../../catalogue/plugin-versions.ts';
import type { AddonChangeJson } from '../../contract/addon-change.ts';
import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Host } from '../../hosts/host.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { apiPathIn, kindLines, kindsIn, kindsOfLines, stableKinds } from '../../model/api-kinds.ts';
import { below, CRD, groupOf, identityOf, itemsOf, refOf } from '../../model/api-object.ts';
import type { Features } from '../../model/features.ts';
import { isRelease, minorsBetween, nextMinor } from '../../model/kubernetes-version.ts';
import type { SlotId } from '../../plan/plan.ts';
import type { AddonWork } from '../../planners/planning/addon-work.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { OnProgress } from '../../util/progress.ts';
import { sha256 } from '../../util/sha256.ts';
import { recordedRefs, recordIn, type AddonRecords } from '../facts/addon-records.ts';
import { NOTHING_LIVE, type LiveAddons } from '../facts/live-addons.ts';
import { offlineProblems, prepare, type Offline, type Prepared } from './addon-about.ts';
import { readInputs } from './addon-inputs.ts';
import { addonStatusOf, type AddonStatus } from './addon-status.ts';
import { openSupply, type SupplyContext } from './addon-supply.ts';
import { clusterReader } from './api-stand-in/future-objects.ts';
import { calicoOf } from './calico/calico-source.ts';
import { afterComparison, rememberComparison, wasCompared } from './comparisons.ts';
import { fieldId, lastingDifferences } from './differences.ts';
import { judgeAddons } from './judge-addons.ts';
import { objectsOf } from './judge-apply.ts';
import { containersOf, imageOf } from './pod-template.ts';
import { readDryRuns, readLive } from './read-addons.ts';
import { rejectedPods } from './rejected-pods.ts';
import {
  isInvalidAddon,
  renderAll,
  targetOf,
  unorderedProviders,
  type RenderContext,
  type Renderings,
} from './render-all.ts';
import { renderChart } from './render-chart.ts';
import type { Rendering, RenderTarget } from './rendering.ts';
import type { ApplyPreview } from './apply-preview.ts';
import { unmarkedController } from './unmarked-controller.ts';
import type { Verdict } from './verdict.ts';
import {
  movedAddon,
  objectsLeavingCharts,
  ownerOf,
  secondPlugins,
  sharedObjects,
  unservedObjects,
  type Owner,
} from './whole-problems.ts';

export interface AddonRequest extends SupplyContext, Offline {
  readonly entries: readonly AddonSpec[];
  readonly records: AddonRecords;
  /** A control plane. Undefined if the cluster does not exist yet. */
  readonly host: Pick<Host, 'read' | 'api'> | undefined;
  /** The version of Kubernetes after this plan. */
  readonly kubernetes: string;
  /** Versions that an upgrade will reach. All add-ons must fit them, also those that do not change. */
  readonly upgradesTo: readonly string[];
  /** Built-in add-ons and their objects. */
  readonly builtIn: readonly Owner[];
  readonly architectures: readonly Architecture[];
  /** Those of the cluster after this plan. */
  readonly defaults: Features;
  /** Namespaces without a level of their own enforce `baseline` after this plan. */
  readonly isBaseline?: boolean;
  /** Another tool has made the cluster, with its network plugin. */
  readonly isAdopted?: boolean;
  /** Names of add-ons whose removal runs no hooks. */
  readonly withoutHooks?: readonly string[];
  /** The folder where plans note that touched objects are still as the file has them. */
  readonly comparisons?: string;
}

export interface AddonPlan {
  readonly work: readonly AddonWork[];
  readonly changes: readonly AddonChangeJson[];
  readonly consents: readonly AddonConsent[];
  readonly given: ReadonlyMap<SlotId, Uint8Array>;
  readonly pins: readonly LockedAddonJson[];
  readonly images: ByArchitecture<ReadonlyMap<string, Artifact>>;
}

/**
 * Compares the charts and manifests with the cluster, and changes nothing. It takes one round trip, a second one if
 * some add-on has to be rendered, one for each object or list that charts look up, and two more for a takeover or
 * after an unfinished step.
 * Throws `refused` with all reasons against the plan, and the errors of files that cannot be read or downloaded.
 */
export async function planAddons(request: AddonRequest): Promise<AddonPlan> {
  const { entries, records, host, localTools, bundle, kubernetes, withoutHooks, comparisons } = request;
  const { signal } = localTools;
  const supply = await openSupply(request);
  const [live, inputs] = await Promise.all([
    host === undefined ? NOTHING_LIVE : readLive(host, request, signal),
    Promise.all(
      entries.map(async (entry) => readInputs(entry, await supply.remoteOf(entry), request, request.defaults)),
    ),
  ]);
  const addonStatuses = await Promise.all(
    inputs.map((each) => afterComparison(comparisons, addonStatusOf(each, recordIn(records, each.entry.name), live))),
  );
  const context = {
    ...request,
    kinds: live.kinds.length === 0 ? stableKinds : live.kinds,
    read: host && clusterReader(host, signal),
  };
  const now = forVersion(kubernetes, context);
  const due = addonStatuses.filter(({ state }) => state !== 'current');
  if (due.length > 0) request.onProgress(`rendering ${due.map(({ inputs: { entry } }) => entry.name).join(', ')}`);
  const renderings = await renderAll(due, now);
  const checked = await Promise.all(addonStatuses.map((each) => withChangedApis(each, renderings, now)));
  const prepared = checked.map(({ status, rendering }) =>
    prepare(status, rendering, { supply, isBundled: bundle !== undefined }),
  );
  refuse([...unservedIn(renderings, now), ...problemsOf(prepared, live, request)]);
  for (const version of request.upgradesTo) await checkUpgrade(version, addonStatuses, context);
  const rendered = prepared.flatMap((each) =>
    each.rendering === undefined ? [] : [{ ...each, rendering: each.rendering }],
  );
  const dryRuns = host === undefined ? new Map() : await readDryRuns(host, rendered, live, signal);
  if (request.isAdopted === true) refuse(await adoptedPluginProblems(prepared, { ...context, dryRuns }));
  const verdicts = judgeAddons(prepared, { records, live, dryRuns, isRunning: host !== undefined, withoutHooks });
  const work = verdicts.map((verdict) => verdict.work);
  const rejected = request.isBaseline === true ? await rejectedPods(rendered, { ...context, work, dryRuns }) : [];
  refuse([...verdicts.flatMap(({ problems }) => problems), ...rejected]);
  const unchanged = prepared.filter(
    ({ inputs: { entry } }) => !work.some((each) => each.name === entry.name && 'entry' in each),
  );
  await Promise.all(unchanged.map((each) => rememberComparison(comparisons, each)));
  const pins = prepared.flatMap(({ pin }) => pin ?? []);
  return {
    work,
    changes: verdicts.map((verdict) => ({
      ...verdict.change,
      notes: [...verdict.change.notes, ...notesOf(verdict, request, renderings)],
    })),
    consents: verdicts.flatMap(({ consents }) => consents),
    given: new Map(verdicts.flatMap(({ given }) => given)),
    pins,
    images: await supply.imagesFor(pins, request.architectures),
  };
}

type PlanContext = AddonRequest & RenderContext;

function forVersion(kubernetes: string, context: PlanContext): PlanContext {
  return { ...context, kubernetes, kinds: kindsIn(kubernetes, context.kinds) };
}

function unservedIn(renderings: Renderings, context: RenderContext): readonly string[] {
  return [...renderings].flatMap(([name, rendering]) => unservedObjects(name, rendering, context));
}

/** The new owner of an add-on that was handed over has its own files. */
async function checkUpgrade(
  version: string,
  addonStatuses: readonly AddonStatus[],
  request: PlanContext,
): Promise<void> {
  const own = addonStatuses.filter(
    ({ inputs, state }) =>
      !(inputs.entry.isBootstrapOnly && state === 'current') && (version !== request.kubernetes || state === 'current'),
  );
  if (own.length === 0) return;
  request.onProgress(`checking the add-ons against Kubernetes ${version}`);
  const later = forVersion(version, request);
  refuse(unservedIn(await renderAll(own, later), later));
}

function problemsOf(prepared: readonly Prepared[], live: LiveAddons, request: AddonRequest): readonly string[] {
  const owners = prepared.map((each) => ownerOf(each, each.rendering));
  return [
    ...sharedObjects([...request.builtIn, ...owners]),
    ...objectsLeavingCharts(request.entries, request.records, owners, live),
    ...prepared.flatMap(movedAddon),
    ...secondPlugins(request.entries, request.records),
    ...(request.bundle === undefined ? [] : prepared.flatMap((each) => offlineProblems(each, request))),
  ];
}

const SHOWN_PROBLEMS = 30;

function refuse(problems: readonly string[]): void {
  if (problems.length === 0) return;
  const more = problems.length > SHOWN_PROBLEMS ? [`and ${problems.length - SHOWN_PROBLEMS} more`] : [];
  throw new AppError('refused', 'the add-ons cannot be applied', {
    changed: 'nothing',
    details: [...problems.slice(0, SHOWN_PROBLEMS), ...more],
    hint: 'correct the add-ons in the cluster file',
  });
}

function notesOf({ work }: Verdict, { defaults }: AddonRequest, renderings: Renderings): readonly string[] {
  if (!('entry' in work)) return [];
  const { entry } = work;
  const rendering = renderings.get(entry.name);
  const hasSecrets = entry.type === 'chart' && entry.secretValues.length > 0;
  return [
    ...(entry.isPreset && entry.isNetwork && entry.name !== 'calico'
      ? ['this preset is untested: an API server has accepted its objects, but its pods have never run with kubewright']
      : []),
    ...unmarkedController(entry, rendering === undefined ? [] : objectsOf(rendering)),
    ...(hasSecrets && !defaults.has('encrypted-secrets')
      ? ['etcd stores its secret values unencrypted. To change that, add encrypted-secrets to spec.defaults']
      : []),
  ];
}

interface Cluster extends Pick<RenderTarget, 'kinds' | 'read'> {
  readonly dryRuns: ReadonlyMap<string, ApplyPreview>;
}

/** Reasons against a change of the network plugin of an adopted cluster. */
async function adoptedPluginProblems(entries: readonly Prepared[], cluster: Cluster): Promise<readonly string[]> {
  const plugin = entries.find(({ about }) => about.isNetwork);
  if (plugin?.rendering === undefined) return [];
  const workloads = plugin.rendering.others.filter((object) => containersOf(object).length > 0);
  const live = workloads.flatMap((object) => cluster.dryRuns.get(identityOf(refOf(object)))?.live ?? []);
  const [from, to] = [live, workloads].map((some) => pluginVersionIn(some.flatMap(containersOf).map(imageOf))?.version);
  const problems = [
    ...(plugin.record === undefined && live.length === 0 ? [ANOTHER_PLUGIN] : []),
    ...(from === undefined || to === undefined ? [] : versionProblems(plugin, from, to)),
    ...(await droppedKinds(plugin, cluster)),
  ];
  return problems.map((problem) => `${plugin.inputs.entry.name}: ${problem}`);
}

const ANOTHER_PLUGIN =
  'none of its workloads runs, and a running cluster keeps its plugin. kubewright adopt --hand-over writes its entry';

/** `from` and `to` are the tags of the agent's image. */
function versionProblems({ about, record }: Prepared, from: string, to: string): readonly string[] {
  const isNewVersion = record !== undefined && record.about.version !== about.version;
  if (isNewVersion && isRelease(about.version) && minorsBetween(about.version, to) !== 0)
    return [`its version is ${about.version}, but its values keep the agent at ${to}. Remove the tags from them`];
  const steps = minorsBetween(from, to);
  if (Math.abs(steps) <= 1) return [];
  const way = steps > 0 ? `Apply a release of ${nextMinor(from)} first` : 'It can roll back by only one';
  return [`the cluster has ${from}, and ${to} is ${Math.abs(steps)} minor versions away. ${way}`];
}

/** Calico 3.32 no longer enforces AdminNetworkPolicies, and nothing would report that. */
async function droppedKinds({ inputs, record, rendering }: Prepared, cluster: Cluster): Promise<readonly string[]> {
  const calico = calicoOf(inputs.entry);
  if (calico === undefined || record === undefined) return [];
  const staying = new Set(rendering?.first.map(({ metadata }) => metadata.name));
  const problems: string[] = [];
  for (const { name } of recordedRefs(record).filter((ref) => ref.kind === CRD && !staying.has(ref.name))) {
    const kind = cluster.kinds.find((each) => `${each.plural}.${groupOf(each)}` === name);
    const path = kind && apiPathIn([kind], { apiVersion: kind.apiVersion, kind: kind.kind, name: '' });
    const list = path === undefined ? undefined : await cluster.read?.(path.replace(/\/$/, '?limit=1'));
    if (itemsOf(below(list, 'items')).length > 0)
      problems.push(`Calico ${calico.version} would ignore your ${name}. Replace and delete them first`);
  }
  return problems;
}

interface ApiContext extends RenderContext {
  readonly comparisons?: string;
  readonly onProgress: OnProgress;
}

interface Checked {
  readonly status: AddonStatus;
  /** Undefined if the add-on stays as it is. */
  readonly rendering: Rendering | undefined;
}

/**
 * Makes an unchanged chart suspect if new or removed kinds change its objects. It compares two renderings that differ
 * only in the kinds. The installed objects would also differ by the revision and by what `lookup` finds now.
 */
async function withChangedApis(status: AddonStatus, renderings: Renderings, context: ApiContext): Promise<Checked> {
  const { inputs, record, release, state } = status;
  const { name, isBootstrapOnly } = inputs.entry;
  const same = { status, rendering: renderings.get(name) };
  const recorded = record?.about.apis;
  if (recorded === undefined || isBootstrapOnly || (state !== 'current' && state !== 'suspect')) return same;
  const after = unorderedProviders(name, context, renderings);
  const target = targetOf(status, context, renderings, after);
  const apis = kindLines(target.kinds);
  if (apis.join() === recorded.join()) return same;
  const noted = { ...status, apiSuspicion: sha256(canonicalJson([inputs.digest, release?.revision ?? 0, apis])) };
  if (await wasCompared(context.comparisons, noted, 'apiSuspicion')) return same;
  context.onProgress(`rendering ${name} for the cluster's new API versions`);
  const render = (kinds: RenderTarget['kinds']): Promise<Rendering> =>
    renderChart(inputs, { ...target, kinds }, context.localTools);
  try {
    const { rendering, changed } = await compare(render, kindsOfLines(recorded, target.kinds), target.kinds);
    if (changed.length === 0) return { ...same, status: noted };
    const doubted = [...(status.doubted ?? []), ...changed];
    const why = "the cluster's API versions have changed";
    return { status: { ...noted, state: 'suspect', why, doubted }, rendering: { ...rendering, after } };
  } catch (error) {
    // The user has not changed this add-on, so it must not stop other work.
    if (!isInvalidAddon(error)) throw error;
    context.onProgress(`${error.message}; it stays as it is`);
    return same;
  }
}

async function compare(
  render: (kinds: RenderTarget['kinds']) => Promise<Rendering>,
  oldKinds: RenderTarget['kinds'],
  newKinds: RenderTarget['kinds'],
): Promise<{ readonly rendering: Rendering; readonly changed: readonly string[] }> {
  const before = await render(oldKinds);
  const rendering = await render(newKinds);
  const fields = lastingDifferences(before, rendering);
  if (fields.length === 0) return { rendering, changed: [] };
  // A field with the time may have changed meanwhile. It then differs in a third rendering too.
  const timed = new Set(lastingDifferences(before, await render(oldKinds)).map(fieldId));
  const lasting = fields.filter((field) => !timed.has(fieldId(field)));
  return { rendering, changed: [...new Set(lasting.map(({ object }) => identityOf(object)))] };
}
