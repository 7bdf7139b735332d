import { AppError } from '../../errors/app-error.ts';
import { PACKED, unpackSections } from './packed-sections.ts';

/** Texts by name. A section may also have `NAME.exit` and `NAME.error`. */
export type Sections = ReadonlyMap<string, string>;

/** The lines of a section, without empty ones. */
export function linesOf(text: string): readonly string[] {
  return text.split('\n').filter((line) => line !== '');
}

/** Fields separated by `|`. The last field contains the rest of the line. */
export function fieldsOf(line: string, count: number): readonly string[] {
  const parts = line.split('|');
  return parts.length <= count ? parts : [...parts.slice(0, count - 1), parts.slice(count - 1).join('|')];
}

/** Blocks that begin with a line `#NAME`. Names are paths or begin with a letter. */
export function blocksOf(text: string): readonly (readonly [name: string, block: string])[] {
  return text
    .split(/^#(?=[/a-z])/m)
    .filter((block) => block.includes('\n'))
    .map((block) => [block.slice(0, block.indexOf('\n')), block.slice(block.indexOf('\n') + 1)] as const);
}

/** The units in the output of `systemctl show`. A property may have several values, one a line. */
export function unitBlocks(
  text: string,
): readonly { readonly id: string; readonly values: (property: string) => readonly string[] }[] {
  return text.split('\n\n').flatMap((block) => {
    const lines = linesOf(block);
    const values = (property: string): readonly string[] => {
      const start = `${property}=`;
      return lines.filter((line) => line.startsWith(start)).map((line) => line.slice(start.length));
    };
    const [id] = values('Id');
    return id === undefined ? [] : [{ id, values }];
  });
}

export function decodeBase64(text: string): string {
  return Buffer.from(text, 'base64').toString('utf8');
}

/** An error for an answer that does not have the format of the machine's script. */
export function unreadable(why: string): AppError {
  return new AppError('remote-failed', `the answer of the machine is invalid: ${why}`, { retry: 'safe' });
}

/**
 * The decoded sections of an answer, by name. Texts are in base64, and exit codes are numbers.
 * Throws `remote-failed` if the answer does not have the script's format. `fromApi` has the other sections.
 */
export function sectionsOf(answer: string, fromApi: Sections = new Map()): Sections {
  const printed = Object.entries(parseObject(answer)).flatMap(
    ([name, value]): readonly (readonly [string, string])[] => {
      if (typeof value === 'number') return [[name, String(value)]];
      if (typeof value !== 'string') throw unreadable(`section ${name} is no text`);
      return name === PACKED ? unpackSections(decodeBase64(value)) : [[name, decodeBase64(value)]];
    },
  );
  return new Map([...fromApi, ...printed]);
}

function parseObject(answer: string): object {
  let parsed: unknown;
  try {
    parsed = JSON.parse(answer);
  } catch (cause) {
    throw unreadable(
      answer === ''
        ? 'it is empty'
        : `it is not JSON (${answer.length} characters: ${cause instanceof Error ? cause.message : String(cause)})`,
    );
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) throw unreadable('it is not an object');
  return parsed;
}
