import type { Line, Span } from './final-screen.ts';

/** A command and the lines that a terminal showed. */
export interface RecordedCommand {
  readonly command: string;
  readonly lines: readonly Line[];
}

const FONT_SIZE = 13;
const CHARACTER_WIDTH = 7.83;
const LINE_HEIGHT = 18;
const MARGIN = 16;
/** Time between two commands, which appear one after another. Without animations, all are visible from the start. */
const SECONDS_BETWEEN = 2;

const CLASSES: Readonly<Record<number, string>> = {
  1: 'bold',
  2: 'dim',
  4: 'underline',
  31: 'red',
  32: 'green',
  33: 'yellow',
  36: 'cyan',
};

const STYLE = `
text { font: ${FONT_SIZE}px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; white-space: pre; fill: #1f2328; }
.back { fill: #f6f8fa; stroke: #d1d9e0; }
.bold { font-weight: 600; } .dim { fill: #59636e; } .underline { text-decoration: underline; }
.red { fill: #d1242f; } .green { fill: #1a7f37; } .yellow { fill: #9a6700; } .cyan { fill: #0969da; }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc; } .back { fill: #151b23; stroke: #3d444d; } .dim { fill: #9198a1; }
  .red { fill: #f85149; } .green { fill: #3fb950; } .yellow { fill: #d29922; } .cyan { fill: #4493f8; }
}
@media (prefers-reduced-motion: no-preference) { g { animation: appear 0.4s both; } \
@keyframes appear { from { opacity: 0; } } }`;

/** The commands as a picture, in the light or dark colours of the reader's system. */
export function sessionSvg(commands: readonly RecordedCommand[]): string {
  const blocks = commands.map(({ command, lines }) => [[{ text: `$ ${command}`, styles: [1] }], ...lines, []]);
  const longest = Math.max(...blocks.flat().map((line) => line.reduce((length, { text }) => length + text.length, 0)));
  const width = Math.ceil(longest * CHARACTER_WIDTH + 2 * MARGIN);
  const height = (blocks.flat().length - 1) * LINE_HEIGHT + 2 * MARGIN;
  let row = 0;
  const groups = blocks.map((block, index) => {
    const texts = block.map((line) => {
      row += 1;
      return line.length === 0
        ? ''
        : `<text x="${MARGIN}" y="${MARGIN + row * LINE_HEIGHT - 5}">${line.map(spanSvg).join('')}</text>\n`;
    });
    return `<g style="animation-delay: ${index * SECONDS_BETWEEN}s">\n${texts.join('')}</g>`;
  });
  const title = `Terminal session: ${commands.map(({ command }) => command).join(', ')}`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" ` +
      `width="${width}" height="${height}" role="img" aria-label="${escaped(title)}">`,
    `<style>${STYLE}\n</style>`,
    `<rect class="back" x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8"/>`,
    ...groups,
    '</svg>\n',
  ].join('\n');
}

function spanSvg({ text, styles }: Span): string {
  const classes = styles.flatMap((code) => CLASSES[code] ?? []);
  return classes.length === 0
    ? `<tspan>${escaped(text)}</tspan>`
    : `<tspan class="${classes.join(' ')}">${escaped(text)}</tspan>`;
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
