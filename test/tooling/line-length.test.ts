import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
const MAX_COLUMNS = 120;

const CODE = /\.(tsx?|m?js|css|sh|go|c)$|^(Makefile$|bin\/|\.ci\/)|^[^/]+\.json$/;
const GENERATED_OR_RECORDED = /^package-lock\.json$|\.generated\.|\/recorded\//;
/** Their text enters the digests of programs and images, so a new line break would change what nodes run. */
const BUILD_INPUTS = /^assets\//;
const INLINE_SNAPSHOT = /(?<=InlineSnapshot\(\s*)`(?:\\.|[^\\`])*`/gs;
const IMPORT_PATH = /^(?:(?:import|export) [^,]*|\} )from '[^']+';$/;
const LONE_URL = /^\W*https?:\/\/\S+$/;
/** Users report messages, and a search finds one only if it is in one string. */
const ONE_STRING = /^(?!\s*(?:\/\/|\/?\*))[^'"`]*(['"`]).{40,}\1[^'"`]*$/;
const JSON_STRING = /^\s*"[^"]+": "[^"]+",?$/;

/** The formatter leaves comments and strings as they are, so it does not find these lines. */
function longLines(file: string, source: string): string[] {
  const unbreakable = file.endsWith('.json') ? [JSON_STRING] : [IMPORT_PATH, LONE_URL, ONE_STRING];
  const isTooLong = (line: string): boolean => line.length > MAX_COLUMNS && !unbreakable.some((re) => re.test(line));
  const withoutSnapshots = source.replaceAll(INLINE_SNAPSHOT, (snapshot) => snapshot.replaceAll(/.+/g, ''));
  return withoutSnapshots.split('\n').flatMap((line, index) => (isTooLong(line) ? [`${file}:${index + 1}`] : []));
}

it('no line of code has more than 120 columns, except for one string', () => {
  const listed = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: ROOT });
  const files = String(listed)
    .split('\n')
    .filter((file) => !BUILD_INPUTS.test(file))
    .filter((file) => CODE.test(file) && !GENERATED_OR_RECORDED.test(file) && existsSync(join(ROOT, file)));
  expect(files).toContain('vitest.config.ts');
  expect(files.flatMap((file) => longLines(file, readFileSync(join(ROOT, file), 'utf8')))).toEqual([]);
});

const FULL = 'x'.repeat(MAX_COLUMNS);

it.each([
  ['a full line', FULL, []],
  ['one more column', `${FULL};`, ['a.ts:1']],
  ['an import path', `import { a } from './${FULL}.ts';`, []],
  ['a message', `  hint: '${FULL}',`, []],
  ['quotes in a comment', `// '${FULL}'`, ['a.ts:1']],
  ['a URL', `// https://example.com/${FULL}`, []],
  ['words next to a URL', `// https://example.com ${FULL}`, ['a.ts:1']],
  ['a comment after a snapshot', `toMatchInlineSnapshot(\`\n  ${FULL}\n\`);\n// ${FULL}`, ['a.ts:4']],
])('judges %s', (_name, source, expected) => {
  expect(longLines('a.ts', source)).toEqual(expected);
});
