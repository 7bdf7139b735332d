import type { PlanActionJson, PlanJson, PlanStepJson } from '../contract/plan.ts';
import { count } from '../util/count.ts';
import { addonLines } from './addon-changes.ts';
import { estimateWords, largerBatchesWords } from './estimate-words.ts';
import { fileLines } from './file-diff.ts';
import type { Paint } from './paint.ts';
import { groupEqual, placesOf, type Place } from './plan-places.ts';
import { stagesWords } from './stages-words.ts';
import { sendsWords } from './transfer-words.ts';
import { workloadBlocks } from './workloads.ts';
import { dependentBlocks } from './dependents.ts';
import { renderFaults } from './findings.ts';
import { heldLines, exceptHeld } from './held-words.ts';

const NEEDS_SHOWN = 4;

export interface PlanView {
  readonly paint: Paint;
  /** Values that differ between nodes, such as addresses. Nodes that differ in nothing else are shown as a group. */
  readonly ownValues?: Readonly<Record<string, readonly string[]>>;
  /** Describes the state that is already reached, for a plan without steps. */
  readonly nothing?: string;
  /** Whether some steps could not be planned. They are reported elsewhere. */
  readonly isPartial?: boolean;
}

/**
 * A plan for people: the steps of each node in order, with their reasons. Nodes with equal steps appear once.
 * Ends with a newline.
 */
export function renderPlan(
  plan: PlanJson,
  { paint, ownValues = {}, nothing = 'the cluster matches the cluster file', isPartial = false }: PlanView,
): string {
  const groups = groupEqual(placesOf(plan), (place) => blockLines(place, plan, paint).join('\n'), ownValues);
  const blocks = groups.map((group) => [heading(group, paint), ...blockLines(group[0], plan, paint)].join('\n'));
  const last = [
    plan.faults !== undefined && plan.steps.length === 0
      ? 'no steps: this plan cannot repair what is broken'
      : summary(plan, isPartial ? 'for the part of the cluster that could be checked' : exceptHeld(nothing, plan)),
    ...stagesWords(plan),
    ...largerBatchesWords(plan),
    ...heldLines(plan),
  ].join('\n');
  const addons = plan.addons === undefined ? [] : [addonLines(plan.addons, paint, 'full').join('\n')];
  const effects = [...workloadBlocks(plan.workloads ?? [], paint), ...dependentBlocks(plan.dependents ?? [], paint)];
  return `${renderFaults(plan.faults ?? [], paint, !plan.isRepair)}${[...blocks, ...addons, ...effects, last].join('\n\n')}\n`;
}

/** `12 steps on 4 nodes`. Steps of a pool run on one of these nodes or on another one. */
function summary(plan: PlanJson, nothing: string): string {
  const { steps } = plan;
  if (steps.length === 0) return `nothing to do: 0 steps, ${nothing}`;
  const takes = plan.estimate === undefined ? '' : `, takes ${estimateWords(plan.estimate)}`;
  const nodes = new Set(steps.flatMap(({ on }) => ('lane' in on ? [on.lane] : [])));
  return (
    `${count(steps.length, 'step')} ` +
    (nodes.size === 0 ? 'through any healthy control plane' : `on ${count(nodes.size, 'node')}`) +
    `${sendsWords(plan)}${takes}`
  );
}

function heading(group: readonly [Place, ...Place[]], paint: Paint): string {
  const [first, ...others] = group;
  if (others.length === 0) return paint.bold(first.label);
  return (
    `${paint.bold(group.map(({ label }) => label).join(', '))}\n` +
    `  ${paint.dim(`same steps on ${count(group.length, 'node')}; shown for ${first.label}`)}`
  );
}

function blockLines(place: Place, plan: PlanJson, paint: Paint): readonly string[] {
  return place.steps.flatMap((step, index) => stepLines(step, `${index + 1}.`, { place, plan, paint }));
}

interface Context {
  readonly place: Place;
  readonly plan: PlanJson;
  readonly paint: Paint;
}

function stepLines(step: PlanStepJson, number: string, context: Context): readonly string[] {
  const { paint } = context;
  const inner = [
    `why: ${step.why}`,
    ...needsLine(step, context),
    ...(step.gates ?? []).map((gate) => `only if: ${gate}`),
    ...step.actions.flatMap((action) => actionLines(action, context)),
  ];
  const indent = ' '.repeat(number.length + 1);
  return [`  ${number} ${step.title}  ${paint.dim(step.id)}`, ...inner.map((line) => `  ${indent}${line}`)];
}

/** Steps of other nodes that it waits for. Steps of its own node are listed above it anyway. */
function needsLine(step: PlanStepJson, { place }: Context): readonly string[] {
  const own = new Set(place.steps.map(({ id }) => id));
  const others = step.needs
    .filter(({ step: id }) => !own.has(id))
    .map(({ step: id, when }) => (when === 'finished' ? `${id} (even if it fails)` : id));
  if (others.length === 0) return [];
  const more = others.length - NEEDS_SHOWN;
  return [`after: ${others.slice(0, NEEDS_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`];
}

function actionLines(action: PlanActionJson, { plan, paint }: Context): readonly string[] {
  const details = [
    ...(action.file === undefined ? [] : fileLines(action.file, plan.texts, paint)),
    ...(action.command === undefined ? [] : action.command.split('\n').map((line) => `$ ${line}`)),
    ...(action.restarts === undefined ? [] : [paint.yellow(`restarts ${action.restarts}`)]),
    ...(action.knownAfter === undefined ? [] : [paint.dim(`known after this step: ${action.knownAfter}`)]),
  ];
  return [`- ${action.title}`, ...details.map((line) => `    ${line}`)];
}
