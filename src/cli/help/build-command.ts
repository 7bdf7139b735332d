import {
  buildCommand as buildStricliCommand,
  type BaseArgs,
  type Command,
  type CommandBuilderArguments,
} from '@stricli/core';
import { paintFor, type Paint } from '../../render/paint.ts';
import type { CliContext } from '../context.ts';
import { argumentsOf, flagNotes, flagWords, usageWords, type CommandParameters } from '../flags/flag-words.ts';
import { commonFlags, endRunFlag, fileFlag, sourceFlag, statsFlag } from '../flags/flags.ts';
import { bootTimeoutFlag, hostKeysFlag, sudoFlags } from '../flags/login-flags.ts';
import type { Docs } from './describe.ts';

type Given<
  FLAGS extends Readonly<Partial<Record<keyof FLAGS, unknown>>>,
  ARGS extends BaseArgs,
> = CommandBuilderArguments<FLAGS, ARGS, CliContext> & { readonly docs: Docs };

/** A command with its flags and kubewright's own help. */
export function buildCommand<
  const FLAGS extends Readonly<Partial<Record<keyof FLAGS, unknown>>>,
  const ARGS extends BaseArgs,
>(given: Given<FLAGS, ARGS>): Command<CliContext> {
  const command = buildStricliCommand<FLAGS, ARGS, CliContext>(given);
  const { parameters } = command;
  const { fullDescription: text, customUsage: usage } = given.docs;
  return {
    ...command,
    // For lists of commands: only the words that are required.
    formatUsageLine: ({ prefix }) => [...prefix, ...usageWords(parameters)].join(' '),
    formatHelp: (args) => commandHelp({ parameters, text, usage }, args),
  };
}

type HelpArguments = Parameters<Command<CliContext>['formatHelp']>[0];

/** Flags that mean the same in many commands. A command that changes one lists it among its own. */
const SHARED: readonly object[] = [
  fileFlag,
  commonFlags,
  sourceFlag,
  sudoFlags,
  hostKeysFlag,
  bootTimeoutFlag,
  endRunFlag,
  statsFlag,
].flatMap((flags) => Object.values<object>(flags));

/** Data for the help of a command. */
export interface Helped {
  readonly parameters: CommandParameters;
  readonly text: string;
  /** Replaces the usage line that is generated from the parameters. */
  readonly usage: readonly string[] | undefined;
}

/**
 * `--help` of a command. stricli's own help does not name the values of flags,
 * and puts optional words in brackets twice.
 */
function commandHelp({ parameters, text, usage }: Helped, args: HelpArguments): string {
  const { headers } = args.text;
  const paint = paintFor(args.ansiColor);
  const prefix = args.prefix.join(' ');
  const usages = usage ?? [[...usageWords(parameters), ...(parameters.flags ? ['[FLAGS]'] : [])].join(' ')];
  const further = args.additionalFlags.filter(({ hidden }) => hidden !== true);
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [[paint.underline(title), ...lines].join('\n  ')];
  const usageLines = usages.map((line) => `${prefix} ${line}`.trimEnd());
  const positional = argumentsOf(parameters.positional).map(({ words, brief, isNeeded }): Row => [
    isNeeded ? words : `[${words}]`,
    brief,
  ]);
  const own = flagRows(parameters, (flag) => !SHARED.includes(flag));
  const shared = [...flagRows(parameters, (flag) => SHARED.includes(flag)), ...furtherRows(further, args)];
  const sections = [
    ...section(headers.usage, usageLines),
    text,
    ...section(headers.arguments, columns(positional, paint)),
    ...section(headers.flags, columns(own, paint)),
    ...section('SHARED FLAGS', columns(shared, paint)),
  ];
  return `${sections.join('\n\n')}\n`;
}

type Row = readonly [words: string, brief: string];

const ALIAS = '-x '.length;

function flagRows(
  { flags = {}, aliases = {} }: CommandParameters,
  isListed: (flag: object) => boolean,
): readonly Row[] {
  return Object.entries(flags)
    .filter(([, flag]) => flag.hidden !== true && isListed(flag))
    .map(([name, flag]) => {
      const [alias] = Object.entries(aliases).find(([, of]) => of === name) ?? [];
      const notes = flagNotes(flag);
      return [
        `${aliasWords(alias)}${flagWords(name, flag)}`,
        `${flag.brief}${notes.length === 0 ? '' : ` [${notes.join(', ')}]`}`,
      ];
    });
}

/** stricli's own flags, and `--`, which ends the flags. */
function furtherRows(
  further: HelpArguments['additionalFlags'],
  { includeArgumentEscapeSequenceFlag: hasEscape, text }: HelpArguments,
): readonly Row[] {
  return [
    ...further.map(({ name, aliases, brief }): Row => [`${aliasWords(aliases?.[0])}--${name}`, brief]),
    ...(hasEscape ? [[`${aliasWords(undefined)}--`, text.briefs.argumentEscapeSequence] as const] : []),
  ];
}

function aliasWords(alias: string | undefined): string {
  return (alias === undefined ? '' : `-${alias}`).padEnd(ALIAS);
}

function columns(rows: readonly Row[], { bold }: Paint): readonly string[] {
  const width = Math.max(...rows.map(([words]) => words.length));
  return rows.map(([words, brief]) => `${bold(words.padEnd(width))}  ${brief}`);
}
