import type { Command } from '@stricli/core';
import { AppError } from '../../errors/app-error.ts';
import type { CliContext } from '../context.ts';

export type CommandParameters = Command<CliContext>['parameters'];
type Flag = NonNullable<CommandParameters['flags']>[string];

/** Converts the name of a flag in the code to its name on the command line. */
export function kebab(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/**
 * A flag with its values, as the list of flags shows it: `--file FILE`, `--output text|json`, `--merge [FILE]`,
 * `--packages/--no-packages`.
 */
export function flagWords(name: string, flag: Flag): string {
  const value = valueWords(flag);
  const plain = `--${kebab(name)}${value === undefined ? '' : ` ${value}`}${isVariadic(flag) ? '...' : ''}`;
  return isNegatable(flag) ? `${plain}/--no-${kebab(name)}` : plain;
}

/** Notes about a flag: whether it is required, its default, and how to give several values. */
export function flagNotes(flag: Flag): readonly string[] {
  const value = defaultOf(flag);
  return [
    ...(isOptional(flag) ? [] : ['required']),
    ...(value === undefined ? [] : [`default = ${String(value)}`]),
    ...('variadic' in flag && typeof flag.variadic === 'string' ? [`several times, or with "${flag.variadic}"`] : []),
  ];
}

/** The words of a usage line: the required flags, and the arguments. Optional arguments are in brackets. */
export function usageWords({ flags = {}, positional }: CommandParameters): readonly string[] {
  return [
    ...Object.entries(flags).flatMap(([name, flag]) => (isOptional(flag) ? [] : flagWords(name, flag))),
    ...argumentsOf(positional).map(({ words, isNeeded }) => (isNeeded ? words : `[${words}]`)),
  ];
}

/** A positional argument. */
export interface ArgumentWords {
  readonly words: string;
  readonly brief: string;
  readonly isNeeded: boolean;
}

/** The positional arguments of a command, in order. */
export function argumentsOf(positional: CommandParameters['positional']): readonly ArgumentWords[] {
  if (positional === undefined) return [];
  if (positional.kind === 'tuple')
    return positional.parameters.map(({ placeholder = 'VALUE', brief, optional = false, default: value }) => ({
      words: placeholder,
      brief,
      isNeeded: !optional && value === undefined,
    }));
  const { parameter, minimum = 0 } = positional;
  return [{ words: `${parameter.placeholder ?? 'VALUE'}...`, brief: parameter.brief, isNeeded: minimum > 0 }];
}

function valueWords(flag: Flag): string | undefined {
  if (flag.kind === 'enum') return flag.placeholder ?? flag.values.join('|');
  if (flag.kind !== 'parsed') return undefined;
  const { placeholder = 'VALUE', inferEmpty } = flag;
  return inferEmpty === true ? `[${placeholder}]` : placeholder;
}

function isVariadic(flag: Flag): boolean {
  return 'variadic' in flag && flag.variadic !== undefined && flag.variadic !== false;
}

function isNegatable(flag: Flag): boolean {
  return flag.kind === 'boolean' && flag.withNegated !== false && flag.default !== false;
}

function isOptional(flag: Flag): boolean {
  return flag.optional ?? defaultOf(flag) !== undefined;
}

function defaultOf(flag: Flag): boolean | string | readonly string[] | undefined {
  return 'default' in flag ? flag.default : undefined;
}

/**
 * Reads the directory for a bundle or a backup. Rejects `-o json`, which is probably a mistake: in all other commands,
 * `-o` is the output format. Throws `usage`.
 */
export function parseFolder(input: string): string {
  if (!['json', 'text', ''].includes(input)) return input;
  throw new AppError(
    'usage',
    `-o is a folder here. For JSON, write --output json. For a folder of this name, write ./${input}`,
  );
}

const HIGHEST_PORT = 65_535;

export function parsePort(input: string): number {
  if (/^[1-9]\d{0,4}$/.test(input) && Number(input) <= HIGHEST_PORT) return Number(input);
  throw new AppError('usage', `write a port from 1 to ${HIGHEST_PORT}`);
}
