import type { FileHealth } from '../damage/flaws.ts';

/** The section `filehealth` of a machine with these facts. */
export function printFileHealth({ flaws = {}, ownFlaws = {}, written = [], marks = [] }: Partial<FileHealth>): string {
  return [
    ...Object.entries(flaws).map(([path, flaw]) => `${path}|${flaw}`),
    ...Object.entries(ownFlaws).map(([path, flaw]) => `own|${path}|${flaw}`),
    `written| ${written.join(' ')}`,
    `marks|${marks.map((mark) => `${mark} `).join('')}`,
  ].join('\n');
}
