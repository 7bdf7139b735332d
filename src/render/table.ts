import { padTo } from './fit.ts';
import type { Paint } from './paint.ts';
import { textWidth } from './text-width.ts';
import { wrapWords } from './wrap.ts';

const GAP = '  ';

type Cells = readonly string[];

/**
 * Rows under a header. Columns are as wide as their widest cell. On a narrow terminal, cells have several lines.
 * Ends with a newline.
 */
export function renderTable(head: Cells, rows: readonly Cells[], paint: Paint): string {
  const titles = head.map((title) => title.toUpperCase());
  const widths = fittedWidths([titles, ...rows], paint.columns);
  const linesOf = (cells: Cells): Cells => {
    const wrapped = widths.map((width, column) => wrapWords(cells[column] ?? '', width, { width: textWidth }));
    const height = Math.max(...wrapped.map(({ length }) => length));
    return Array.from({ length: height }, (_, line) =>
      widths
        .map((width, column) => padTo(wrapped[column]?.[line] ?? '', width))
        .join(GAP)
        .trimEnd(),
    );
  };
  return `${[...linesOf(titles).map(paint.bold), ...rows.flatMap(linesOf)].join('\n')}\n`;
}

/** Widths of the columns. The widest ones shrink first, but no column is narrower than its longest word. */
function fittedWidths(rows: readonly Cells[], columns = Number.POSITIVE_INFINITY): readonly number[] {
  const ofColumn = (width: (cell: string) => number): readonly number[] =>
    (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => width(row[column] ?? ''))));
  const widths = [...ofColumn(textWidth)];
  const least = ofColumn((cell) => Math.max(...cell.split(' ').map(textWidth)));
  const total = (): number => widths.reduce((sum, width) => sum + width, GAP.length * (widths.length - 1));
  while (total() > columns) {
    const spare = widths.map((width, column) => (width > (least[column] ?? 0) ? width : 0));
    const widest = spare.indexOf(Math.max(...spare));
    if ((spare[widest] ?? 0) === 0) break;
    widths[widest] = (widths[widest] ?? 0) - 1;
  }
  return widths;
}
