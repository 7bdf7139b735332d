import { quote } from '../../shell/quote.ts';
import { TEXT_LIMIT_BYTES } from '../section-script.ts';

/**
 * Shell that prints the short ones of `files`, which are words of the shell, with two processes for all. With
 * `containing`, it prints only texts with these characters. grep ends a record at NUL and prints the path before each
 * record. So no content can pass for that of another file. An empty file has no record.
 * `listing` is a format of find, which it prints first for each regular file of any size.
 */
export function textsShell(files: string, { containing = '', listing = '' } = {}): string {
  const list = listing === '' ? '' : `-printf ${quote(listing)} `;
  return (
    `find -L ${files} -maxdepth 0 -type f ${list}-size -${TEXT_LIMIT_BYTES + 1}c ` +
    `-exec grep -aHZzF -e ${quote(containing)} {} +`
  );
}

/** The texts that `textsShell` printed, by path. Leaves out a record that was cut off. */
export function parseTexts(answer: string): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  const parts = answer.split('\0');
  for (let at = 0; at + 2 < parts.length; at += 2) {
    const [path = '', record = ''] = parts.slice(at, at + 2);
    const before = texts.get(path);
    texts.set(path, before === undefined ? record : `${before}\0${record}`);
  }
  return texts;
}

/** The answer of `textsShell` for these files. */
export function printTexts(files: readonly (readonly [path: string, text: string])[]): string {
  return files.flatMap(([path, text]) => text.split('\0').map((record) => `${path}\0${record}\0`)).join('');
}
