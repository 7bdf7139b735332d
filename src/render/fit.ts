import { textWidth } from './text-width.ts';

/** A part of a line. It is coloured after it was cut, so that no colour sequence is broken. */
export interface Part {
  readonly text: string;
  readonly paint?: (text: string) => string;
}

const CUT = '…';

/** Parts as one line of at most `columns` columns, cut with an ellipsis. */
export function fitLine(parts: readonly Part[], columns: number): string {
  let left = columns;
  let line = '';
  for (const { text, paint } of parts) {
    const cut = cutTo(text, left);
    line += paint === undefined ? cut : paint(cut);
    left -= textWidth(cut);
    if (cut !== text) break;
  }
  return line;
}

/** Pads text to a width in terminal columns. */
export function padTo(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - textWidth(text)));
}

function cutTo(text: string, columns: number): string {
  if (textWidth(text) <= columns) return text;
  let cut = '';
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    if (textWidth(cut + segment) > columns - 1) break;
    cut += segment;
  }
  return columns > 0 ? cut + CUT : '';
}
