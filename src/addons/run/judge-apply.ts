import type { ObjectChangeJson } from '../../contract/addon-change.ts';
import { recordedRefs, type AddonAbout } from '../facts/addon-records.ts';
import { releaseKey, type LiveAddons } from '../facts/live-addons.ts';
import { apiPathIn, kindName, kindsDefinedBy } from '../../model/api-kinds.ts';
import { below, identityOf, objectWords, refOf, type ApiObject } from '../../model/api-object.ts';
import {
  addonSlot,
  secretSlot,
  type AddonInput,
  type ApplyWork,
  type Doomed,
} from '../../planners/planning/addon-work.ts';
import type { AddonConsent } from '../../app/consents/addon-consents.ts';
import { secretsFile } from './addon-inputs.ts';
import { withBoundVolumes, type Judged } from './bound-volumes.ts';
import {
  deletionConsents,
  inheritedBy,
  inOrderOfDeletion,
  leaversOf,
  someWords,
  type PlacedAddon,
} from './deletions.ts';
import { deletedHooks } from './deleted-hooks.ts';
import { idleIgnores } from './ignored-fields.ts';
import { hookProblems, judgeObjects, withFailedJobs, type ObjectsContext } from './judge-objects.ts';
import { objectNotes } from './object-notes.ts';
import { preparationsOf, type Preparations } from './preparations.ts';
import { hasFailed, isAwaited } from './readiness.ts';
import { adoptsPods } from './replaced-workloads.ts';
import { blocksHook, lingeringHooks, nextEvents } from './lingering-hooks.ts';
import { hookEvents } from './sort-objects.ts';
import type { Rendering } from './rendering.ts';
import { leavingChanges, type Verdict } from './verdict.ts';
import type { Rendered } from './addon-status.ts';
import { secrecyOf } from './secrecy.ts';
import { isDnsCache } from './pod-template.ts';

export interface ApplyContext extends ObjectsContext {
  readonly isWanted: (identity: string) => boolean;
  readonly about: AddonAbout;
  readonly needs: readonly string[];
  readonly isEarly: boolean;
}

export const objectsOf = ({ first, others }: Rendering): readonly ApiObject[] => [...first, ...others];
export const kindsOfRendering = (rendering: Rendering): readonly string[] =>
  kindsDefinedBy(objectsOf(rendering)).map(kindName);

/** The hooks that run at one of these events, for people. */
export function hookWords({ hooks }: Rendering, events: RegExp): readonly string[] {
  return hooks.flatMap((hook) => {
    const own = hookEvents(hook).filter((event) => events.test(event));
    return own.length === 0
      ? []
      : [
          `${hook.kind} ${String(below(hook, 'metadata', 'name') ?? below(hook, 'metadata', 'generateName'))} ` +
            `(${own.join(', ')})`,
        ];
  });
}

/** Other objects may differ only because a new revision would, and random fields always do. */
function confirmsDoubt({ doubted = [] }: Rendered, judged: readonly Judged[], doomed: readonly Doomed[]): boolean {
  const isRandomOnly = ({ restarts, fields, owners }: ObjectChangeJson): boolean =>
    restarts === true && (fields ?? owners) === undefined;
  const differs = ({ object, live, change, problem }: Judged): boolean =>
    (change === undefined ? problem !== undefined : !isRandomOnly(change)) &&
    !(object.kind === 'Job' && live === undefined);
  const refs = [...judged.filter(differs).map(({ object }) => refOf(object)), ...doomed.map(({ object }) => object)];
  return refs.some((ref) => doubted.includes(identityOf(ref)));
}

/** Undefined if a suspect add-on turns out to be as the file has it. */
export function judgeApply(rendered: Rendered, context: ApplyContext): Verdict | undefined {
  const { inputs, record, rendering, state, why } = rendered;
  const { name, isNetwork } = inputs.entry;
  const compared = withBoundVolumes(judgeObjects(rendered, context));
  const found = leaversOf(inputs.entry, record, context.live, context.isWanted);
  if (state === 'suspect' && !confirmsDoubt(rendered, compared, found.doomed)) return undefined;
  const judged = withFailedJobs(rendered, compared);
  const preparations = preparationsOf(rendered, judged);
  // Only Helm removes objects of a network plugin, when a new version of its chart has dropped them.
  const leavers =
    isNetwork && inputs.entry.type === 'manifests'
      ? { doomed: [], kept: [...found.doomed.map(({ object }) => object), ...found.kept] }
      : found;
  const replaced = inOrderOfDeletion(
    judged.flatMap(({ object, live, change }) =>
      change?.change === 'replace' ? doomedOf(object, live, context.live) : [],
    ),
  );
  const takeOver = takeOverConsents(rendered, judged, context);
  const oldHooks = blockingHooks(rendered, context);
  const hooks = deletedHooks(rendered, leavers, context.dryRuns, context.live.kinds);
  const objects: readonly ObjectChangeJson[] = [
    ...leavingChanges({ doomed: oldHooks, kept: [] }),
    ...judged.flatMap(({ change }) => change ?? []),
    ...preparations.changes,
    ...leavingChanges(leavers),
  ].filter(({ object }) => !hooks.changes.some((hook) => hook.object === object));
  const work = {
    ...workOf(rendered, judged, context),
    ...preparations.work,
    replaced: [...oldHooks, ...replaced, ...hooks.beforeHelm],
    pruned: leavers.doomed,
  };
  const problems = [...judged.flatMap(({ problem }) => problem ?? []), ...hookProblems(rendered, context)];
  return {
    work: { ...work, deletedHooks: hooks.doomed },
    change: {
      name,
      operation: work.operation,
      why,
      objects: [...hooks.changes, ...objects],
      regenerated: regeneratedFields(rendered),
      hooks: hookWords(rendering, nextEvents(rendered)),
      notes: [...hooks.notes, ...notesOf(rendered, judged), ...preparations.notes],
    },
    consents: [
      ...takeOver,
      ...replaceConsents(name, judged),
      ...deletionConsents(name, [...replaced, ...leavers.doomed, ...hooks.doomed], context.live),
    ],
    problems: problems.map((problem) => `${name}: ${problem}`),
    given: [...givenOf(rendered), ...preparations.given],
  };
}

/** A Job or a pod that has failed has nothing to lose. */
function replaceConsents(addon: string, judged: readonly Judged[]): readonly AddonConsent[] {
  const refs = judged.flatMap(({ object, live, change }) =>
    change?.change === 'replace' && live !== undefined && !hasFailed(live) ? [refOf(object)] : [],
  );
  const why = `fields that cannot change differ, so these are deleted and made again: ${someWords(refs)}`;
  return refs.length === 0 ? [] : [{ code: 'replace', addon, why }];
}

function notesOf(rendered: Rendered, judged: readonly Judged[]): readonly string[] {
  const { rendering, inputs } = rendered;
  const secrecy = secrecyOf(rendered);
  return [
    ...idleIgnores([...objectsOf(rendering), ...rendering.hooks], inputs.entry.ignored),
    ...judged.flatMap((each) => objectNotes(each, secrecy(refOf(each.object)).shownPath)),
  ];
}

/** The fields that get new random values, for people. */
function regeneratedFields(rendered: Rendered): readonly string[] {
  const { release, rendering } = rendered;
  if (release?.wasDeployed !== true) return [];
  const secrecy = secrecyOf(rendered);
  const fields = rendering.random.map(
    ({ object, path }) => `${objectWords(object)} ${secrecy(object).shownPath(path)}`,
  );
  return [...new Set(fields)];
}

function doomedOf(object: ApiObject, live: ApiObject | undefined, { kinds }: LiveAddons): readonly Doomed[] {
  const [path, uid] = [apiPathIn(kinds, refOf(object)), live?.metadata.uid];
  const keepsPods = live !== undefined && adoptsPods(live, object);
  return path !== undefined && uid !== undefined
    ? [{ object: refOf(object), path, uid, ...(keepsPods && { keepsPods }) }]
    : [];
}

/** Hooks have no mark of their release. They count as its own only if it exists, or if a step has begun it. */
function blockingHooks(rendered: Rendered, { dryRuns, live }: ApplyContext): readonly Doomed[] {
  if (rendered.release === undefined && rendered.record === undefined) return [];
  return lingeringHooks(rendered).flatMap((hook) => {
    const run = dryRuns.get(identityOf(refOf(hook)));
    return run !== undefined && blocksHook(run) ? doomedOf(hook, run.live, live) : [];
  });
}

function isMarkedFor(addon: PlacedAddon, { metadata: { annotations = {} } }: ApiObject): boolean {
  return (
    releaseKey({
      namespace: annotations['meta.helm.sh/release-namespace'] ?? '',
      name: annotations['meta.helm.sh/release-name'] ?? '',
    }) === releaseKey(addon)
  );
}

/** Several add-ons and people use a namespace, and kubewright itself creates that of an entry. */
function takeOverConsents(
  { inputs: { entry }, record, release }: Rendered,
  judged: readonly Judged[],
  { shared }: ApplyContext,
): readonly AddonConsent[] {
  const own = new Set([...(record === undefined ? [] : recordedRefs(record)).map(identityOf), ...shared.keys()]);
  const isOfRelease = (live: ApiObject): boolean => release !== undefined && isMarkedFor(entry, live);
  const foreign = judged
    .filter(
      ({ object, live }) =>
        live !== undefined && object.kind !== 'Namespace' && !isOfRelease(live) && !own.has(identityOf(refOf(object))),
    )
    .map(({ object }) => refOf(object));
  const reasons = [
    ...(release?.isOwn === false
      ? [
          `kubewright did not make revision ${release.revision} of the release ${entry.namespace}/${entry.name}, which is ${release.status}`,
        ]
      : []),
    ...(record?.about.isBootstrapOnly === true && !entry.isBootstrapOnly ? ['it was left to other software'] : []),
    ...(foreign.length === 0 ? [] : [`these exist already: ${someWords(foreign)}`]),
  ];
  return reasons.map((why) => ({ code: 'take-over', addon: entry.name, why }));
}

function workOf(
  { inputs, record, release, rendering, state }: Rendered,
  judged: readonly Judged[],
  context: ApplyContext,
): Omit<ApplyWork, 'replaced' | 'pruned' | 'deletedHooks' | keyof Preparations['work']> {
  const { entry, digest } = inputs;
  const { about, needs, isEarly } = context;
  const pending = new Map(
    [...(record?.pending ?? []), ...inheritedBy(entry, context.live), ...objectsOf(rendering).map(refOf)].map((ref) => [
      identityOf(ref),
      ref,
    ]),
  );
  const isStranger = ({ object, live }: Judged): boolean =>
    rendering.others.includes(object) &&
    (object.kind === 'Namespace' || (live !== undefined && !isMarkedFor(entry, live)));
  return {
    operation: state === 'install' || state === 'upgrade' ? state : 'repair',
    name: entry.name,
    entry,
    about,
    digest,
    needs,
    isEarly,
    released: [],
    pending: [...pending.values()],
    first: rendering.first.map(refOf),
    hasOthers: rendering.others.length > 0,
    workloads: rendering.others.filter(isAwaited).map(refOf),
    hasDnsCache: rendering.others.some(isDnsCache),
    forces: judged.some(({ change }) => change?.owners !== undefined),
    takesOver: release?.isOwn === false || judged.some(isStranger),
    withoutIgnored: rendering.withoutIgnored,
  };
}

function givenOf({ inputs, rendering }: Rendered): Verdict['given'] {
  const { name } = inputs.entry;
  const stream = (objects: readonly ApiObject[]): Buffer =>
    Buffer.from(objects.map((object) => `${JSON.stringify(object)}\n`).join(''));
  const files: Partial<Record<AddonInput, Buffer>> =
    rendering.archive === undefined
      ? { first: stream(rendering.first), objects: stream(rendering.others) }
      : {
          first: stream(rendering.first),
          chart: rendering.archive,
          values: Buffer.from(JSON.stringify(inputs.values)),
          'secret-values': Buffer.from(secretsFile(inputs).text),
        };
  const secrets = [...inputs.secrets.map(({ value }) => value), ...(rendering.lookedUp ?? [])];
  return [
    ...Object.entries(files).map(([input, bytes]) => [addonSlot(name, input as AddonInput).slot, bytes] as const),
    ...secrets.map((value, index) => [secretSlot(name, index), Buffer.from(value)] as const),
  ];
}
