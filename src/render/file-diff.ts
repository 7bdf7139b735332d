import { structuredPatch } from 'diff';
import type { ContentJson, PlanFileJson, PlanJson } from '../contract/plan.ts';
import type { Paint } from './paint.ts';

const CONTEXT_LINES = 3;

/** A file in a plan: its path, and a diff of its content. */
export function fileLines(file: PlanFileJson, texts: PlanJson['texts'], paint: Paint): readonly string[] {
  const after = contentText(file.content, texts);
  return [
    `${file.path}  ${paint.dim(`${file.mode} ${file.owner}`)}${note(file, after)}`,
    ...diffLines(file.before ?? '', after).map((line) => `  ${paintLine(line, paint)}`),
  ];
}

export interface EditedFile {
  readonly path: string;
  readonly edited: { readonly before: string; readonly after: string };
}

/** The diff of an edit to a local file. Ends with a newline. */
export function renderFileEdit({ path, edited }: EditedFile, paint: Paint): string {
  return (
    [paint.bold(path), ...diffLines(edited.before, edited.after).map((line) => `  ${paintLine(line, paint)}`)].join(
      '\n',
    ) + '\n'
  );
}

/** The content as far as the plan knows it. Values that exist only during the run are replaced by their names. */
export function contentText(content: ContentJson, texts: PlanJson['texts']): string {
  if ('slot' in content) return `‹${content.shown}›\n`;
  return content
    .map((part) => ('text' in part ? (texts[part.text] ?? `‹text ${part.text}›`) : `‹${part.shown}›`))
    .join('');
}

function note({ before, isNew }: PlanFileJson, after: string): string {
  if (isNew === true) return '  (new)';
  if (before === after) return '  (only mode or owner changes)';
  return isNew === false && before === undefined ? '  (current content unknown)' : '';
}

export function diffLines(before: string, after: string): readonly string[] {
  const { hunks } = structuredPatch('', '', before, after, undefined, undefined, { context: CONTEXT_LINES });
  // A new file has only one hunk, so its header says nothing.
  return hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
    ...(before === '' ? [] : [`@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`]),
    ...lines,
  ]);
}

function paintLine(line: string, paint: Paint): string {
  const clean = line.replaceAll('\t', '  ');
  if (line.startsWith('+')) return paint.green(clean);
  if (line.startsWith('-')) return paint.red(clean);
  return line.startsWith('@@') ? paint.cyan(clean) : clean;
}
