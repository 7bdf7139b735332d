import { harmless, harmlessValue, ownSequencesOnly } from '../render/harmless.ts';
import { paintFor, wantsColor, type Paint } from '../render/paint.ts';
import type { ProgressStream } from '../render/progress.ts';
import { wrapText } from '../render/wrap.ts';
import { visibleJson } from '../util/hidden-characters.ts';
import type { OnProgress } from '../util/progress.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The streams of the process or of a test. */
export interface Streams {
  readonly stdin: { readonly isTTY?: boolean };
  readonly stdout: ProgressStream;
  readonly stderr: ProgressStream;
  readonly env: Environment;
  /** False after a write to standard output has found no reader. */
  readonly hasReader?: () => boolean;
}

export type OutputFormat = 'text' | 'json';

/** The output of a command. Its value goes to stdout, and messages on the way go to stderr. */
export interface Terminal {
  readonly format: OutputFormat;
  readonly hasReader: () => boolean;
  readonly stdout: ProgressStream;
  readonly stderr: ProgressStream;
  /** With `NO_COLOR` set if `--no-color` was given. */
  readonly env: Environment;
  readonly paint: Paint;
  readonly errorPaint: Paint;
  /** Whether a person is there to answer a question. */
  readonly canAsk: boolean;
  /** Whether a person can type a secret. stdout may be redirected, because the question goes to stderr. */
  readonly canAskSecret: boolean;
}

/**
 * Reads the two flags that all commands share from the raw command line. An error in the command line must also be
 * shown in the requested format. Whether these flags are valid is checked later, with the rest.
 */
export function terminalOf(
  argv: readonly string[],
  { stdin, stdout, stderr, env: given, hasReader = () => true }: Streams,
): Terminal {
  const end = argv.indexOf('--');
  const words = end === -1 ? argv : argv.slice(0, end);
  const env = words.includes('--no-color') ? { ...given, NO_COLOR: '1' } : given;
  return {
    format: formatOf(words),
    stdout: guarded(stdout),
    stderr: guarded(stderr),
    env,
    hasReader,
    paint: paintFor(wantsColor(stdout, env), columnsOf(stdout)),
    errorPaint: paintFor(wantsColor(stderr, env), columnsOf(stderr)),
    canAsk: stdin.isTTY === true && stdout.isTTY === true,
    canAskSecret: stdin.isTTY === true && stderr.isTTY === true,
  };
}

/** Converts `-ojson` and `-o=json`, which kubectl accepts, to `-o json`. */
export function withSpacedOutput(argv: readonly string[]): readonly string[] {
  const end = argv.indexOf('--');
  return argv.flatMap((word, index) => {
    const attached = end === -1 || index < end ? /^-o=?(json|text|markdown|html)$/.exec(word)?.[1] : undefined;
    return attached === undefined ? [word] : ['-o', attached];
  });
}

function formatOf(words: readonly string[]): OutputFormat {
  const isJson = words.some(
    (word, index) => /^(-o|--output)=json$/.test(word) || (/^(-o|--output)$/.test(word) && words[index + 1] === 'json'),
  );
  return isJson ? 'json' : 'text';
}

/** Minimum width. Narrower terminals are treated as this wide. */
const LEAST_COLUMNS = 40;

/** Width of a terminal. Undefined for a file or a pipe, whose lines are not wrapped. */
function columnsOf({ isTTY, columns }: ProgressStream): number | undefined {
  return isTTY === true && columns !== undefined && columns > 0 ? Math.max(columns, LEAST_COLUMNS) : undefined;
}

/** Wraps text to the width of a terminal. Words are not broken. */
export function fitted(text: string, stream: ProgressStream): string {
  const columns = columnsOf(stream);
  return columns === undefined ? text : wrapText(text, columns);
}

/**
 * A stream that makes foreign control sequences harmless. Text from a node can therefore never control the terminal.
 */
function guarded(stream: ProgressStream): ProgressStream {
  return {
    // Read each time, because a window can change its size.
    get isTTY() {
      return stream.isTTY === true;
    },
    get columns() {
      return stream.columns ?? 0;
    },
    get rows() {
      return stream.rows ?? 0;
    },
    write: (text) => stream.write(ownSequencesOnly(text)),
  };
}

/** Describes a value for people. Foreign texts in the value are harmless: they cannot forge lines or colours. */
export type Words<T> = (value: T, paint: Paint) => string;

/** Prints the value of a command, as JSON or in words. */
export function answer<T>(terminal: Terminal, value: T, words: Words<T>): void {
  if (terminal.format === 'json') terminal.stdout.write(`${visibleJson(value, 2)}\n`);
  else show(terminal, value, words);
}

/** Prints something in words to the stream of the answer, before the answer. */
export function show<T>({ stdout, paint }: Terminal, value: T, words: Words<T>): void {
  stdout.write(fitted(words(harmlessValue(value), paint), stdout));
}

/** Prints one line about the progress to stderr, with an optional coloured `mark` before it. */
export function say({ stderr, errorPaint }: Terminal, line: string, mark?: string): void {
  stderr.write(fitted(`${mark === undefined ? '' : `${errorPaint.yellow(mark)} `}${harmless(line)}\n`, stderr));
}

export function progressOn(terminal: Terminal): OnProgress {
  return (text, severity) => say(terminal, text, severity && `${severity}:`);
}
