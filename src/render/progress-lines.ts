import type { EventFields } from '../contract/event.ts';
import { count } from '../util/count.ts';
import { OWN_WARNING, OWN_WORDS, PODS_STAY } from '../util/own-words.ts';
import { formatDuration } from './duration.ts';
import { timeLeftWords } from './estimate-words.ts';
import { fitLine, padTo, type Part } from './fit.ts';
import type { Paint } from './paint.ts';
import type { Doing, LiveStep, ProgressState } from './progress-state.ts';
import { sumOfTransfers, transferWords } from './transfer-words.ts';

const MARK_COLUMNS = 8;
const SHOWN_DETAILS = 20;
const AWAITED = `${OWN_WORDS}waiting for `;
/** Rows for the summary line and the prompt. */
const RESERVED_ROWS = 2;

export interface Screen {
  readonly columns: number;
  readonly rows: number;
}

/** Lines that are redrawn all the time: one per active node, the oldest step first, and one as a summary. */
export function liveLines(
  state: ProgressState,
  nowMs: number,
  { screen, paint }: { readonly screen: Screen; readonly paint: Paint },
): readonly string[] {
  if (state.live.size === 0) return [];
  const steps = [...state.live.values()].sort((a, b) => a.sinceMs - b.sinceMs);
  const shown = steps.slice(0, Math.max(1, screen.rows - RESERVED_ROWS));
  const width = Math.max(...shown.map(({ node }) => node.length));
  const times = [formatDuration(nowMs - state.sinceMs), timeLeftWords(state.endMs, nowMs) ?? []].flat().join(', ');
  const sum =
    `${state.ended} of ${count(state.steps, 'step')}, ${times}` +
    `${steps.length > shown.length ? `, ${steps.length - shown.length} more active nodes` : ''}${totalWords(state)}`;
  return [
    ...shown.map((step) => fitLine(liveParts(step, nowMs, { width, paint }), screen.columns - 1)),
    fitLine([{ text: `  ${sum}`, paint: paint.dim }], screen.columns - 1),
  ];
}

/** What all nodes have got, while some are getting files. */
function totalWords({ live, transfers, expectedBytes }: ProgressState): string {
  const isSending = [...transfers].some(
    ([step, { sentBytes, totalBytes }]) => live.has(step) && sentBytes < totalBytes,
  );
  return isSending ? `, ${transferWords(sumOfTransfers([...transfers.values()], expectedBytes))}` : '';
}

function liveParts(
  { node, title, sinceMs, doing }: LiveStep,
  nowMs: number,
  { width, paint }: { readonly width: number; readonly paint: Paint },
): readonly Part[] {
  return [
    { text: '  ' },
    { text: padTo(node, width), paint: paint.bold },
    { text: `  ${title}  ${formatDuration(nowMs - sinceMs)}` },
    { text: doing === undefined ? '' : `  ${doingWords(doing, nowMs)}`, paint: paint.dim },
  ];
}

/**
 * The duration comes first, because a narrow terminal cuts off the end.
 * If an action takes longer than usual, its longest duration is shown.
 */
function doingWords({ what, isAwaited, sinceMs, usualMs, mostMs }: Doing, nowMs: number): string {
  if (usualMs !== undefined && (nowMs - sinceMs <= usualMs || mostMs === undefined))
    return `usually ${formatDuration(usualMs)}: ${what}`;
  const limit = [
    ...(isAwaited === true ? ['waiting'] : []),
    ...(mostMs === undefined ? [] : [`up to ${formatDuration(mostMs)}`]),
  ].join(' ');
  return limit === '' ? what : `${limit}: ${what}`;
}

/**
 * Lines that stay: warnings, and steps that have ended. On a terminal, they scroll above the live lines.
 * Elsewhere, they follow the lines about starts and waits.
 */
export function lastingLines(event: EventFields, paint: Paint): readonly string[] {
  if (event.type === 'step.finished') return [line(paint.green, 'done', event, formatDuration(event.durationMs))];
  if (event.type === 'step.failed')
    return [
      line(
        paint.red,
        'failed',
        event.cause?.code === PODS_STAY ? { ...event, node: event.cause.node } : event,
        `[${event.code}]`,
      ),
      ...failureLines(event),
    ];
  if (event.type === 'action.output' && event.line.startsWith(OWN_WARNING))
    return [line(paint.yellow, 'warning', event, event.line.slice(OWN_WARNING.length))];
  if (event.type !== 'run.finished') return [];
  const color = event.result === 'succeeded' ? paint.green : paint.red;
  return [`${color(event.result)}: ${count(event.stepsRun, 'step')} in ${formatDuration(event.durationMs)}`];
}

/**
 * Returns a function for the events of a run. It holds skipped steps back until the run ends, and then gives one line
 * for each reason. One failure can skip a thousand steps, whose lines would push its error off the screen.
 */
export function collectSkipped(paint: Paint): (event: EventFields) => readonly string[] {
  const skipped: Extract<EventFields, { readonly type: 'step.skipped' }>[] = [];
  return (event) => {
    if (event.type === 'step.skipped') skipped.push(event);
    if (event.type !== 'run.finished') return [];
    return [...Map.groupBy(skipped.splice(0), ({ because }) => because)].map(([because, [first, ...others]]) => {
      const what = first === undefined || others.length > 0 ? { title: count(others.length + 1, 'step') } : first;
      return line(paint.yellow, 'skipped', what, because);
    });
  };
}

/** All lines of an event for a log, in which nothing is redrawn. */
export function plainLines(event: EventFields, paint: Paint): readonly string[] {
  if (event.type === 'step.started') return [line(paint.cyan, 'started', event)];
  if (event.type === 'step.waiting')
    return [
      line(
        paint.cyan,
        'waiting',
        event,
        event.mostMs === undefined ? event.why : `${event.why} (up to ${formatDuration(event.mostMs)})`,
      ),
    ];
  if (event.type === 'action.output' && event.line.startsWith(AWAITED))
    return [line(paint.cyan, 'waiting', event, event.line.slice(AWAITED.length))];
  // A log has no last line that could show the time left.
  const left = event.type === 'step.finished' ? timeLeftWords(event.leftMs, 0) : undefined;
  return lastingLines(event, paint).map((text) => (left === undefined ? text : `${text}  (${left})`));
}

export type ActionStarted = Extract<EventFields, { readonly type: 'action.started' }>;

export function slowActionLine(started: ActionStarted, paint: Paint): string {
  const limit = started.mostMs === undefined ? '' : ` (up to ${formatDuration(started.mostMs)})`;
  return line(paint.cyan, 'running', started, `${started.what ?? ''}${limit}`);
}

function line(
  color: (text: string) => string,
  mark: string,
  { node, title }: { readonly node?: string | undefined; readonly title: string },
  rest = '',
): string {
  const words = [node, title, rest].filter((word) => word !== undefined && word !== '');
  return `${color(padTo(mark, MARK_COLUMNS))}${words.join('  ')}`;
}

/** Shows the last lines, because programs report errors there. */
function failureLines({
  message,
  details,
  hint,
  cause,
}: Extract<EventFields, { readonly type: 'step.failed' }>): readonly string[] {
  const lines = details.flatMap((detail) => detail.split('\n'));
  const shown = lines.slice(-SHOWN_DETAILS);
  const cut = lines.length - shown.length;
  const output = [
    ...(cut > 0 ? [`(${count(cut, 'line')} before these not shown)`] : []),
    ...shown.map((detail) => `  ${detail}`),
  ];
  const next = `next: ${hint}`;
  // If the cause is known, the hint is more useful than the output of programs.
  const all = cause === undefined ? [message, ...output, next] : [message, next, ...output];
  return all.map((text) => `${' '.repeat(MARK_COLUMNS)}${text}`);
}
