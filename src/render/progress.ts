import { eventJson, type EventFields } from '../contract/event.ts';
import { visibleJson } from '../util/hidden-characters.ts';
import { SILENT_SECONDS } from '../util/own-words.ts';
import { harmless, harmlessValue } from './harmless.ts';
import { paintFor, wantsColor } from './paint.ts';
import {
  collectSkipped,
  lastingLines,
  liveLines,
  plainLines,
  slowActionLine,
  type ActionStarted,
} from './progress-lines.ts';
import { initialProgress, reduceProgress } from './progress-state.ts';

/** A stream for progress, such as `process.stdout` or `process.stderr`. */
export interface ProgressStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  write(text: string): unknown;
}

export interface ProgressOptions {
  readonly stream: ProgressStream;
  readonly format: 'text' | 'json';
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Milliseconds since the epoch, from the same clock as the times of events. Default: the system clock. */
  readonly now?: () => number;
  /**
   * Calls `redraw` repeatedly until the returned function is called.
   * Default: an interval that does not keep the process alive.
   */
  readonly repeat?: (redraw: () => void, everyMs: number) => () => void;
}

/** Shows the events of one run. `end` cleans up the terminal. Later events are not shown. */
export interface ProgressDisplay {
  accept(event: EventFields): void;
  /** Prints a line between the events. Does nothing for JSON. */
  say(line: string): void;
  end(): void;
}

const REDRAW_MS = 200;
const LOG_EVERY_MS = 1000;
const DEFAULT_SCREEN = { columns: 80, rows: 24 };
const HIDE_CURSOR = '\u001B[?25l';
const SHOW_CURSOR = '\u001B[?25h';

/** Live lines on a terminal, plain lines elsewhere, or one JSON value per line if requested. */
export function showProgress(options: ProgressOptions): ProgressDisplay {
  if (options.format === 'json') {
    const accept = (event: EventFields): void => void options.stream.write(`${visibleJson(eventJson(event))}\n`);
    return { accept, say: () => undefined, end: () => undefined };
  }
  const canRedraw = options.stream.isTTY === true && options.env['TERM'] !== 'dumb';
  return canRedraw ? drawLive(options) : writeLog(options);
}

/** A log has no line for each action. It names an action that has reported nothing for a while. */
function writeLog({ stream, env, now = Date.now, repeat = everyInterval }: ProgressOptions): ProgressDisplay {
  const paint = paintFor(wantsColor(stream, env));
  const write = (line: string): void => void stream.write(`${line}\n`);
  const skippedLines = collectSkipped(paint);
  const silent = new Map<string, ActionStarted>();
  const stop = repeat(() => {
    for (const [step, started] of silent) {
      if (now() - Date.parse(started.time) < SILENT_SECONDS * 1000) continue;
      silent.delete(step);
      write(slowActionLine(started, paint));
    }
  }, LOG_EVERY_MS);
  return {
    accept: (given) => {
      const event = harmlessValue(given);
      const lines = [...skippedLines(event), ...plainLines(event, paint)];
      if (event.type === 'action.started') silent.set(event.step, event);
      else if ('step' in event && (lines.length > 0 || event.type === 'action.finished')) silent.delete(event.step);
      else if (event.type === 'run.finished') silent.clear();
      lines.forEach(write);
    },
    say: (line) => write(harmless(line)),
    end: stop,
  };
}

function drawLive({ stream, env, now = Date.now, repeat = everyInterval }: ProgressOptions): ProgressDisplay {
  const paint = paintFor(wantsColor(stream, env));
  const skippedLines = collectSkipped(paint);
  let state = initialProgress;
  let drawn = 0;
  let isOver = false;
  const draw = (lasting: readonly string[]): void => {
    // A terminal that does not know its size reports 0.
    const screen = { columns: stream.columns || DEFAULT_SCREEN.columns, rows: stream.rows || DEFAULT_SCREEN.rows };
    const live = liveLines(state, now(), { screen, paint });
    // One write per frame avoids flicker.
    stream.write(`${clear(drawn)}${[...lasting, ...live].map((line) => `${line}\n`).join('')}`);
    drawn = live.length;
  };
  const stop = repeat(() => draw([]), REDRAW_MS);
  stream.write(HIDE_CURSOR);
  return {
    accept: (given) => {
      if (isOver) return;
      const event = harmlessValue(given);
      state = reduceProgress(state, event);
      const lasting = [...skippedLines(event), ...lastingLines(event, paint)];
      // Output comes fast, so the next frame shows it.
      if (lasting.length > 0 || event.type === 'step.started') draw(lasting);
    },
    say: (line) => {
      if (!isOver) draw([harmless(line)]);
    },
    end: () => {
      if (isOver) return;
      isOver = true;
      stop();
      stream.write(`${clear(drawn)}${SHOW_CURSOR}`);
      drawn = 0;
    },
  };
}

/** Moves to the first of the lines, and clears everything from there. */
function clear(lines: number): string {
  return lines === 0 ? '' : `\u001B[${lines}A\u001B[0J`;
}

function everyInterval(redraw: () => void, everyMs: number): () => void {
  const timer = setInterval(redraw, everyMs).unref();
  return () => clearInterval(timer);
}
