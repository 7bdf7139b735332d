import { stripVTControlCharacters } from 'node:util';

/**
 * Commands stay on one line, because people copy them to a shell. Usage lines are wrapped, because no one copies them.
 */
const COMMAND = /^\s*([a-z]+: +)?(\$|kubewright|kubectl|ssh|sudo) (?!.*\[)/;
const WORD = / *[^ ]+/g;
const WIDE = /[\p{Script=Han}\p{Script=Hangul}\p{Script=Hiragana}\p{Script=Katakana}\p{Emoji_Presentation}]/gu;

/**
 * Width of a text in columns, exact enough to wrap lines.
 * `string-width`, which tables use, would triple the start-up time of every command.
 */
function widthOf(text: string): number {
  const plain = stripVTControlCharacters(text).replaceAll(/\p{Mark}/gu, '');
  return [...plain].length + (plain.match(WIDE)?.length ?? 0);
}

/** Wraps a text to the width of a terminal, between words. Continued lines are indented to the start of their text. */
export function wrapText(text: string, columns: number): string {
  return text
    .split('\n')
    .flatMap((line) => wrapLine(line, columns))
    .join('\n');
}

function wrapLine(line: string, columns: number): readonly string[] {
  const plain = stripVTControlCharacters(line);
  if (widthOf(line) <= columns || COMMAND.test(plain)) return [line];
  return wrapWords(line, columns, { hang: hangOf(plain, columns) });
}

/**
 * Puts words on lines of at most `columns` columns, unless a single word is wider.
 * All lines except the first are indented.
 */
export function wrapWords(
  text: string,
  columns: number,
  { hang = 0, width = widthOf }: { readonly hang?: number; readonly width?: (text: string) => number } = {},
): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.match(WORD) ?? []) {
    if (line.trim() === '' || width(line + word) <= columns) line += word;
    else {
      lines.push(line);
      line = ' '.repeat(hang) + word.trimStart();
    }
  }
  return [...lines, line];
}

/**
 * Indent of continued lines: the start of the text after a label and a gap, else two columns more than the line itself.
 */
function hangOf(plain: string, columns: number): number {
  const indent = plain.length - plain.trimStart().length;
  const gap = /^ *\S+(?: \S+)*? {2,}(?=\S)/.exec(plain)?.[0];
  const label = gap === undefined ? 0 : widthOf(gap);
  return label > indent && label <= columns / 2 ? label : indent + 2;
}
