import { programFile } from '../util/program-file.ts';
import { quote } from './quote.ts';

const COMMENT = /^ *#.*\n/gm;
/** An empty variable at the start of a line, or the command that reads more shell. */
const PLACE = /^([A-Z][A-Z\d_]*)=$|\. "\$([A-Z][A-Z\d_]*)"/gm;

const texts = new Map<string, string>();

/** A program as nodes get it. Only one that stays on a node, and so starts with `#!`, keeps its comments. */
export function programText(path: string): string {
  const kept = texts.get(path);
  if (kept !== undefined) return kept;
  const file = programFile(path);
  const text = file.startsWith('#!') ? file : file.replaceAll(COMMENT, '').trim();
  texts.set(path, text);
  return text;
}

interface Filling {
  /** Each fills the empty variable `NAME=` at the top of the file, as one quoted word. */
  readonly values?: Readonly<Record<string, string | number>>;
  /** Kubewright's own shell, such as a command line or shared functions. Each takes the place of `. "$NAME"`. */
  readonly shell?: Readonly<Record<string, string>>;
}

/** A shell program with its values. All programs in a script share their variables, so a name must have one meaning. */
export function shellFile(path: string, { values = {}, shell = {} }: Filling = {}): string {
  const unused = new Set([...Object.keys(values), ...Object.keys(shell)]);
  const take = (from: NonNullable<Filling['values']>, name: string): string => {
    if (from[name] === undefined) throw new TypeError(`${path} needs ${name}`);
    unused.delete(name);
    return String(from[name]);
  };
  const text = programText(path).replaceAll(PLACE, (_place, variable: string | undefined, part: string) =>
    variable === undefined ? take(shell, part) : `${variable}=${quote(take(values, variable))}`,
  );
  if (unused.size > 0) throw new TypeError(`${path} has no place for ${[...unused].join(', ')}`);
  return text;
}
