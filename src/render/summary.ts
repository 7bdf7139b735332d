import type { PlanJson, PlanStepJson } from '../contract/plan.ts';
import { count } from '../util/count.ts';
import { nameRanges } from '../util/name-ranges.ts';
import { addonLines } from './addon-changes.ts';
import { changeRows, type Row } from './change-rows.ts';
import { estimateBasisWords, estimateWords, largerBatchesWords } from './estimate-words.ts';
import { harmlessValue } from './harmless.ts';
import { stagesWords } from './stages-words.ts';
import { sendsWords } from './transfer-words.ts';
import type { Paint } from './paint.ts';
import { workloadRows } from './workloads.ts';
import { dependentRows } from './dependents.ts';
import { heldLines } from './held-words.ts';

const THE_CLUSTER = 'the cluster';
const SHOWN_CHANGES = 3;
/** Means that leave something on a node. */
const LASTING: ReadonlySet<string> = new Set([
  'etcd-saved',
  'node-set-aside',
  'admin-binding',
  'files-recreated',
  'member-rebuilt',
  'node-started',
  'object-repaired',
  'state-set-aside',
]);
/** Kinds of actions without a lasting effect. */
const PASSING: ReadonlySet<string> = new Set(['nodes-ready', 'rolled-out', 'kubelet-certificate', 'tokens-revoked']);

export interface SummaryView {
  readonly paint: Paint;
  /** Nodes of the running cluster. The summary names their changes and restarts. */
  readonly members: readonly string[];
  /** Flags that `apply` needs for this plan. */
  readonly consents?: readonly string[];
}

/**
 * A plan in a few lines: the changes of each node, restarts, and flags that the user must give.
 * Empty without steps, else ends with a newline.
 */
export function renderSummary(plan: PlanJson, { paint, ...view }: SummaryView): string {
  if (plan.steps.length === 0) return '';
  const { members, consents = [] } = harmlessValue(view);
  const rows = [
    // In a new cluster, every node joins.
    ...(members.length === 0 ? [] : changeRows(plan)),
    ...workRows(plan.steps, new Set(members)),
    ...restartRows(plan.steps, new Set(members)),
    ...workloadRows(plan.workloads ?? []),
    ...dependentRows(plan.dependents ?? []),
    ...(plan.estimate === undefined
      ? []
      : [{ label: 'takes', work: [`${estimateWords(plan.estimate)}, ${estimateBasisWords(plan.estimate)}`] }]),
    ...(consents.length === 0 ? [] : [{ label: 'apply needs', work: consents }]),
  ];
  return (
    [
      `cluster ${plan.cluster}: ${sizeOf(plan.steps)}${sendsWords(plan)}`,
      ...rowLines(rows, paint),
      ...addonLines(plan.addons ?? [], paint, 'brief'),
      ...stagesWords(plan),
      ...largerBatchesWords(plan),
      ...heldLines(plan),
    ].join('\n') + '\n'
  );
}

/** One line for each kind of step, in their order. `--dry-run` has the details. */
export function renderOutline({ cluster, steps, workloads = [] }: PlanJson, paint: Paint): string {
  if (steps.length === 0) return '';
  const nodesOf = new Map<string, string[]>();
  for (const { title, on } of steps.filter((step) => !isBarrier(step)))
    nodesOf.set(title, [...(nodesOf.get(title) ?? []), ...('lane' in on ? [on.lane] : [])]);
  const rounds = [...nodesOf].map(([title, nodes]) => ({
    label: nodes.length === 0 ? THE_CLUSTER : nameRanges([...new Set(nodes)]),
    work: [title],
  }));
  const rows = [...rounds, ...restartRows(steps, new Set([...nodesOf.values()].flat())), ...workloadRows(workloads)];
  return [`cluster ${cluster}: ${sizeOf(steps)}. --dry-run shows the details`, ...rowLines(rows, paint), ''].join('\n');
}

const isBarrier = ({ actions, gates = [] }: PlanStepJson): boolean => actions.length + gates.length === 0;

function rowLines(rows: readonly Row[], paint: Paint): readonly string[] {
  const width = Math.min(LONGEST_LABEL, Math.max(...rows.map(({ label }) => label.length)));
  return rows.flatMap(({ label, work }) =>
    inLines(work, COLUMNS - width - MARGINS).map(
      (line, index) => `  ${paint.bold((index === 0 ? label : '').padEnd(width))}  ${line}`,
    ),
  );
}

const [COLUMNS, MARGINS] = [120, 4];

/** Breaks only between the parts, so that each can be copied or searched for. */
function inLines(parts: readonly string[], room: number): readonly string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const joined = `${lines.at(-1)}; ${part}`;
    if (lines.length > 0 && joined.length <= room) lines[lines.length - 1] = joined;
    else lines.push(part);
  }
  return lines;
}

/** A longer list of nodes shifts only its own line. */
const LONGEST_LABEL = 30;

function sizeOf(steps: readonly PlanStepJson[]): string {
  const nodes = new Set(steps.flatMap(({ on }) => ('lane' in on ? [on.lane] : [])));
  return `${count(steps.length, 'step')}${nodes.size === 0 ? '' : ` on ${count(nodes.size, 'node')}`}`;
}

/** Rows in the order of the plan. Changes of the same nodes share a row. */
function workRows(steps: readonly PlanStepJson[], members: ReadonlySet<string>): readonly Row[] {
  const changing = steps.filter((step) => !isHelper(step));
  const nodesOf = new Map<string, string[]>();
  for (const step of changing.length === 0 ? steps : changing) {
    const words = wordsOf(step, members);
    nodesOf.set(words, [...(nodesOf.get(words) ?? []), ...('lane' in step.on ? [step.on.lane] : [])]);
  }
  const rows: { readonly label: string; readonly work: string[] }[] = [];
  const [byLabel, lastOn] = [new Map<string, string[]>(), new Map<string, string>()];
  for (const [words, nodes] of nodesOf) {
    const label = nodes.length === 0 ? THE_CLUSTER : nameRanges(nodes);
    // A change of a member must not stand above its earlier ones.
    const isInOrder = nodes.every((node) => !members.has(node) || lastOn.get(node) === label);
    const work = (isInOrder ? byLabel.get(label) : undefined) ?? [];
    if (work.length === 0) rows.push({ label, work });
    work.push(words);
    byLabel.set(label, work);
    for (const node of nodes) lastOn.set(node, label);
  }
  return rows;
}

/** Whether a step only helps, proves or awaits other steps, and has no lasting effect. */
function isHelper({ actions }: PlanStepJson): boolean {
  return actions.every(({ role, kind }) => (role === 'means' && !LASTING.has(kind)) || PASSING.has(kind));
}

/** On a new node everything changes, so its changes are not listed. Paths of files belong to the details. */
function wordsOf({ on, title, actions }: PlanStepJson, members: ReadonlySet<string>): string {
  if (!('lane' in on) || !members.has(on.lane)) return title;
  const changes = actions.flatMap(({ role, title: change }) =>
    role === 'goal' && !repeats(change, title, on.lane) ? [change] : [],
  );
  if (changes.length === 0 || changes.some((change) => / \/\w/.test(change))) return title;
  return `${title} (${changes.length > SHOWN_CHANGES ? `${changes.length} changes` : changes.join(', ')})`;
}

/**
 * Whether a change only repeats the title of its step, perhaps with the name of the node.
 * That name would give every node a row of its own.
 */
function repeats(change: string, title: string, node: string): boolean {
  const nameless = change.replace(`${node}'s `, 'the ').replace(` of ${node} `, ' ');
  return change === title || (nameless !== change && nameless.startsWith(title));
}

/** Restarts of services that are already in use. */
function restartRows(steps: readonly PlanStepJson[], members: ReadonlySet<string>): readonly Row[] {
  const nodesOf = new Map<string, string[]>();
  for (const { on, actions } of steps) {
    if ('lane' in on && !members.has(on.lane)) continue;
    for (const restarts of new Set(actions.map((action) => action.restarts)))
      if (restarts !== undefined)
        nodesOf.set(restarts, [...(nodesOf.get(restarts) ?? []), ...('lane' in on ? [on.lane] : [])]);
  }
  const work = [...nodesOf].map(([what, nodes]) => `${what}${nodes.length === 0 ? '' : ` on ${nameRanges(nodes)}`}`);
  return work.length === 0 ? [] : [{ label: 'restarts', work }];
}
