import { errorCodes, type ErrorCode } from './codes.ts';

/**
 * Whether a failed run may be repeated. `never`: a person must change something first.
 * `safe`: it can be run again as it is.
 */
export type Retry = 'never' | 'safe';

/**
 * The cause of a failure, if a look at the machines found it. The message describes it, and the hint says what to do.
 */
export interface FoundCause {
  /** Stable, such as `disk-full`. */
  readonly code: string;
  readonly node: string;
}

/** What the command has changed before the error. `nothing else`: only what the error itself reports. */
export type Changed = 'nothing' | 'nothing else';

export interface AppErrorOptions {
  /** The message then ends with a sentence that says so. */
  readonly changed?: Changed;
  /** The next thing to do, as one imperative line. */
  readonly hint?: string;
  /** Set if the hint is to run one complete command. `next:` then has only that. */
  readonly command?: string | undefined;
  /** The values of `--allow` with which the same command passes. `next:` has that command, unless `hasSaferWay`. */
  readonly allow?: readonly string[] | undefined;
  /** The hint has a safer way than `allow`. */
  readonly hasSaferWay?: boolean;
  readonly retry?: Retry;
  /** Further lines for a person: remote output (trimmed, redacted), all problems of a file. */
  readonly details?: readonly string[];
  /** A value of the contract that the command prints instead of the error, such as the report of a failed preflight. */
  readonly answer?: object;
  readonly found?: FoundCause;
  readonly cause?: unknown;
}

/** The only error that users see. It has a registered code, one lower-case line, and the next thing to do. */
export class AppError extends Error {
  readonly code: ErrorCode;
  /** The message without the words for `changed`, to quote it in another line. */
  readonly what: string;
  readonly changed: Changed | undefined;
  readonly hint: string;
  readonly command: string | undefined;
  readonly allow: readonly string[] | undefined;
  readonly hasSaferWay: boolean;
  readonly retry: Retry;
  readonly details: readonly string[];
  readonly answer: object | undefined;
  readonly found: FoundCause | undefined;

  /** A refusal must have its own advice, because no general one fits. */
  constructor(code: ErrorCode, what: string, options: AppErrorOptions & { readonly hint: string });
  constructor(code: Exclude<ErrorCode, 'refused'>, what: string, options?: AppErrorOptions);
  constructor(code: ErrorCode, what: string, options: AppErrorOptions = {}) {
    const message = options.changed === undefined ? what : `${what}; ${options.changed} was changed`;
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'AppError';
    this.code = code;
    this.what = what;
    this.changed = options.changed;
    this.hint = options.hint ?? errorCodes[code].hint;
    this.command = options.command;
    this.allow = options.allow;
    this.hasSaferWay = options.hasSaferWay ?? false;
    this.retry = options.retry ?? 'never';
    this.details = options.details ?? [];
    this.answer = options.answer;
    this.found = options.found;
  }

  /** Process exit code of a command that ends with this error. */
  get exitCode(): number {
    return errorCodes[this.code].exitCode;
  }
}
