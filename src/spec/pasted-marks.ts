import { isScalar, visit } from 'yaml';
import { toProblem, type Problem } from './problem.ts';
import { positionOf, type YamlDocument } from './yaml-document.ts';
import type { TextPlace } from './yaml-problems.ts';

/** Special spaces from web pages, word processors and chats. */
const OTHER_SPACE = String.raw`[\u00A0\u1680\u2000-\u200B\u202F\u205F\u3000\uFEFF]`;

interface Mark {
  /** The group `mark` contains the character itself. */
  readonly pattern: RegExp;
  readonly what: string;
  readonly fix: string;
}

const MARKS: readonly Mark[] = [
  {
    pattern: /^[ \t]*(?<mark>```|~~~)/gm,
    what: 'the file contains a Markdown fence',
    fix: 'remove the lines that start with ``` or ~~~',
  },
  {
    pattern: /^(?<mark><{7}|={7}|>{7})(?= |\r?$)/gm,
    what: 'the file contains a merge conflict',
    fix: 'choose one of the two sides, and remove the lines with <, = and >',
  },
  {
    pattern: new RegExp(String.raw`^(?: *- *| *(?:- +)?[^\s#:]+:| *)(?<mark>${OTHER_SPACE})`, 'gmu'),
    what: 'a special space, such as a no-break space, is before a value',
    fix: 'replace it with a normal space',
  },
  {
    pattern: /^ *(?<mark>[\u2013\u2014\u2022]) +[^\s#:]+:/gm,
    what: 'a list has a dash or a bullet instead of a hyphen',
    fix: 'write "-" instead',
  },
];

const STRUCTURE = new RegExp(`^(?:${OTHER_SPACE}|[–—•] )|:${OTHER_SPACE}`, 'u');

/**
 * Whether YAML reads the text differently than it looks.
 * Then it found errors, or read a key with its value as one word.
 */
export function hidesStructure(documents: readonly YamlDocument[]): boolean {
  return documents.some((document) => {
    let isHidden = document.errors.length > 0;
    visit(document, {
      Scalar: (_key, node) => {
        if (
          !isScalar<unknown>(node) ||
          node.type !== 'PLAIN' ||
          typeof node.value !== 'string' ||
          !STRUCTURE.test(node.value)
        )
          return undefined;
        isHidden = true;
        return visit.BREAK;
      },
    });
    return isHidden;
  });
}

/** Reports special characters that were pasted into the text, each kind once, at its first position. */
export function pastedMarks(text: string, { file, lines }: TextPlace): readonly Problem[] {
  return MARKS.flatMap(({ pattern, what, fix }) => {
    const found = [...text.matchAll(pattern)];
    const [first] = found;
    if (first === undefined) return [];
    const offset = first.index + first[0].lastIndexOf(first.groups?.['mark'] ?? '');
    const message = `${what}${found.length === 1 ? '' : `, on ${found.length} lines`}`;
    return [toProblem({ code: 'yaml-pasted', path: [], message, fix }, file, positionOf(lines, offset))];
  });
}

/** Words for such a character in one line, if it has one. */
export function firstPastedMark(line: string): string | undefined {
  return MARKS.find(({ pattern }) => line.search(pattern) !== -1)?.what;
}
