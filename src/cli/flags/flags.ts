import { AppError } from '../../errors/app-error.ts';
import type { SourceWish } from '../../app/releases/artifact-source.ts';
import { parseSource, sourceWords } from '../../app/artifacts/source-words.ts';
import type { OutputFormat } from '../terminal.ts';
import { quote } from '../../shell/quote.ts';

/** Flags of every command that prints a value. They apply before the command runs: see `terminalOf`. */
export interface CommonFlags {
  readonly output: OutputFormat;
  readonly noColor?: boolean;
}

export const commonFlags = {
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', brief: 'output format' },
  noColor: { kind: 'boolean', optional: true, withNegated: false, brief: 'print no colours, like NO_COLOR' },
} as const;

export const commonAliases = { o: 'output' } as const;

export interface FileFlag {
  readonly file?: string;
}

export const fileFlag = {
  file: {
    kind: 'parsed',
    parse: String,
    optional: true,
    placeholder: 'FILE',
    brief: 'cluster file, or - for standard input [default = cluster.yaml]',
  },
} as const;

/** The flag as part of a command line. */
export const fileWords = (file: string | undefined): string => (file === undefined ? '' : ` -f ${quote(file)}`);

export interface SourceFlag {
  readonly source?: SourceWish;
}

export const sourceFlag = {
  source: {
    kind: 'parsed',
    parse: parseSource,
    proposeCompletions: () => ['go', 'upstream', 'bundle:'],
    optional: true,
    placeholder: 'SOURCE',
    brief:
      'where binaries and images come from: go, upstream or bundle:DIR; by default kubewright chooses one and reports it',
  },
} as const;

/** The flag as part of a command line. */
export const sourceFlagWords = (source: SourceWish | undefined): string =>
  source === undefined ? '' : ` --source ${quote(sourceWords(source))}`;

export interface EndRunFlag {
  readonly endRun?: string;
}

/** For commands that change machines. */
export const endRunFlag = {
  endRun: {
    kind: 'parsed',
    parse: String,
    optional: true,
    placeholder: 'RUN',
    brief: 'abort this run, which may still be active, and take its locks; the error about the lock shows its ID',
  },
} as const;

/** For commands that change machines. */
export const statsFlag = {
  stats: {
    kind: 'boolean',
    optional: true,
    withNegated: false,
    brief: 'after the run, show round trips and bytes for each node',
  },
} as const;

export interface DeadFlag {
  readonly dead?: readonly string[];
}

export const deadFlag = {
  dead: {
    kind: 'parsed',
    parse: parseNodeName,
    optional: true,
    variadic: ',',
    placeholder: 'NODE',
    brief: 'remove this node, which is no longer in the cluster file, without its machine: it will not come back',
  },
} as const;

/** The flags as part of a command line. */
export const deadWords = (dead: readonly string[] = []): string => dead.map((node) => ` --dead ${node}`).join('');

export interface UntilFlag {
  readonly until?: string;
}

export const untilFlag = {
  until: {
    kind: 'parsed',
    parse: parseNodeName,
    optional: true,
    placeholder: 'NODE',
    brief: 'upgrade or reconfigure the control planes and this worker, and leave the other workers for a later run',
  },
} as const;

/** The flag as part of a command line. */
export const untilWords = (until: string | undefined): string => (until === undefined ? '' : ` --until ${until}`);

export const fileAliases = { ...commonAliases, f: 'file' } as const;

function parseNodeName(input: string): string {
  if (/^[a-z0-9][-a-z0-9.]*$/.test(input)) return input;
  throw new AppError('usage', 'write the name of one node');
}

export function parseCount(input: string): number {
  if (/^\d{1,4}$/.test(input)) return Number(input);
  throw new AppError('usage', 'write a whole number');
}
