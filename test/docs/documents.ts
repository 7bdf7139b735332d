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
  const inDocs = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.md'));
  return [...atTop, ...inDocs.map((name) => join('docs', name))].sort().map((path) => ({ path, text: readRepository(path) }));
}

/** Text of a file of the repository. */
export function readRepository(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8');
}

/** Lines of code blocks marked `sh`, which readers run. */
export function runnableLines({ path, text }: Page): readonly NamedCommand[] {
  const blocks = [...text.matchAll(FENCE)].filter(({ groups }) => groups?.['language'] === 'sh');
  return blocks.flatMap(({ groups }) => (groups?.['body'] ?? '').split('\n').flatMap((line) => (line.trim() === '' ? [] : [{ page: path, line: line.trim() }])));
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

/** Anchors of all headings of a page, as GitHub makes them. */
export function anchorsOf({ text }: Page): ReadonlySet<string> {
  const headings = text.replaceAll(FENCE, '').matchAll(/^#+ (?<heading>.+)$/gm);
  return new Set(
    [...headings].map(({ groups }) =>
      (groups?.['heading'] ?? '')
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
    ),
  );
}

/** Blocks of this language below a heading, up to the next one. */
export function blocksUnder(path: string, heading: string, language: string): readonly string[] {
  const [, section = ''] = readRepository(path).split(`\n${heading}\n`);
  const [own = ''] = section.split(/\n#{2,} /);
  return [...own.matchAll(new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'gm'))].map(([, text = '']) => text);
}
