import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Place, Surface } from './surface.ts';

const FOLDER = join(import.meta.dirname, '../../test/released/recorded');

/** The places of all releases. A place that has changed appears once for each of its states. */
export function readRecords(): Surface {
  const files = readdirSync(FOLDER).filter((file) => file.endsWith('.jsonl'));
  const texts = files.map((file) => readFileSync(join(FOLDER, file), 'utf8'));
  const lines = texts.flatMap((text) => text.split('\n')).filter((line) => line !== '');
  return lines.map((line) => JSON.parse(line) as Place);
}

/** Writes only the lines that no earlier release has. Never replaces a record. */
export function writeRecord(release: string, surface: Surface): void {
  const known = new Set(readRecords().map(lineOf));
  const lines = surface.map(lineOf).filter((line) => !known.has(line));
  writeFileSync(join(FOLDER, `${release}.jsonl`), lines.join(''), { flag: 'wx' });
}

function lineOf([name, ...traits]: Place): string {
  return `${JSON.stringify([name, ...traits.toSorted()])}\n`;
}
