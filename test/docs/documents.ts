import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');

/** A Markdown page of the repository. */
export interface Page {
  /** Relative to the repository, `docs/errors.md`. */
  readonly path: string;
  readonly text: string;
}

/** A line of shell in a page, or a command that a sentence names. */
export interface NamedCommand {
  readonly page: string;
  readonly line: string;
}

const FENCE = /^```(?<language>\w*)\n(?<body>[\s\S]*?)^```$/gm;
const CODE_SPAN = /`([^`\n]+)`/g;
/** Shells end a command here: a pipe, a redirection, a list of commands, a comment. */
const COMMAND_END = /\s(?:[|>&;]|#|2>)/;

/** All Markdown pages at the top of the repository and in docs/. */
export function pages(): readonly Page[] {
  const atTop = readdirSync(ROOT).filter((name) => name.endsWith('.md'));
  const inDocs = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.md'),
  );
  return [...atTop, ...inDocs.map((name) => join('docs', name))]
    .sort()
    .map((path) => ({ path, text: readRepository(path) }));
}

/** Text of a file of the repository. */
export function readRepository(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8');
}

/** Lines of code blocks marked `sh`, which readers run. */
export function runnableLines({ path, text }: Page): readonly NamedCommand[] {
  const blocks = [...text.matchAll(FENCE)].filter(({ groups }) => groups?.['language'] === 'sh');
  return blocks.flatMap(({ groups }) =>
    (groups?.['body'] ?? '')
      .split('\n')
      .flatMap((line) => (line.trim() === '' ? [] : [{ page: path, line: line.trim() }])),
  );
}

/** Code in sentences and tables. */
export function codeSpans({ path, text }: Page): readonly NamedCommand[] {
  return [...text.replaceAll(FENCE, '').matchAll(CODE_SPAN)].map(([, line = '']) => ({ page: path, line }));
}

/** The words after `program`, up to the end of the command. Undefined if the line runs another program. */
export function argumentsOf(program: string, line: string): readonly string[] | undefined {
  const command = line.split(COMMAND_END, 1)[0] ?? '';
  const [first, ...words] = command.split(/\s+/);
  return first === program || first === `bin/${program}` ? words : undefined;
}

/** A link inside the repository. */
interface Link {
  /** The linked file, relative to the repository. */
  readonly path: string;
  /** The part after `#`; empty without one. */
  readonly anchor: string;
}

export function linksOf({ path, text }: Page): readonly Link[] {
  return [...text.matchAll(/\]\((?<target>[^)\s]+)\)/g)].flatMap(({ groups }) => {
    const target = groups?.['target'] ?? '';
    const [file = '', anchor = ''] = target.split('#');
    return /^[a-z]+:/.test(target) ? [] : [{ path: file === '' ? path : join(dirname(path), file), anchor }];
  });
}

/** The anchor of a heading, as GitHub makes it. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Comments in code blocks look like headings. This keeps the positions in the text. */
function headingsOf(text: string): readonly RegExpExecArray[] {
  return [...text.replaceAll(FENCE, (block) => ' '.repeat(block.length)).matchAll(/^#+ (.+)$/gm)];
}

export function anchorsOf({ text }: Page): ReadonlySet<string> {
  return new Set(headingsOf(text).map(([, heading = '']) => anchorOf(heading)));
}

/** Blocks of this language in a section such as `docs/apply.md#see-what-would-change`, up to the next heading. */
export function blocksUnder(section: string, language: string): readonly string[] {
  const [path = '', anchor] = section.split('#');
  const text = readRepository(path);
  const headings = headingsOf(text);
  const own = headings.findIndex(([, heading = '']) => anchorOf(heading) === anchor);
  if (own === -1) throw new Error(`there is no section ${section}`);
  const blocks = [...text.slice(headings[own]?.index, headings[own + 1]?.index).matchAll(FENCE)];
  return blocks.flatMap(({ groups }) => (groups?.['language'] === language ? [groups['body'] ?? ''] : []));
}
