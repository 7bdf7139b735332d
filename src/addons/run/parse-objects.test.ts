import { expect, it } from 'vitest';
import { MANIFEST_CASES, YAML_CASES } from '../testing/file-cases.ts';
import { parseManifests } from './parse-manifests.ts';
import { parseDocuments } from './parse-objects.ts';

const read = (text: string): readonly unknown[] => parseDocuments(text, { addon: 'a', file: 'x.yaml' });

it.each(YAML_CASES)('reads %s as Helm and kubectl do', (_what, text, value) => expect(read(text)).toEqual([value]));

it.each(MANIFEST_CASES)('reads manifests in %s', (_what, bytes) => {
  expect(parseManifests(bytes, 'a', 'x.yaml').map(({ metadata }) => metadata.name)).toEqual(['a', 'b']);
});

it('reads thousands of lists without indentation', () => {
  expect(read('- a: [\n1]\n'.repeat(3000))[0]).toHaveLength(3000);
});

const BOMB = Array.from({ length: 30 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]`).join('\n');

it.each([
  ['line 2 (an alias is inside the value of its own anchor)', 'a: &a\n  b: *a\n'],
  ['line 3 (an alias has no anchor', 'a: &hunter2 1\n---\nb: *hunter2\n'],
  ['the aliases stand for more than 8 MiB', `a0: &a0 ${'x'.repeat(1000)}\n${BOMB}`],
  ['nest more than 256 levels', `${'{"a":'.repeat(50_000)}1${'}'.repeat(50_000)}`],
  ['line 2 (a line is indented with a tab)', 'a:\n\tb: hunter2\n'],
  ['line 1 (a key is a map or a list', 'a: {{ hunter2 }}\n'],
  ['line 2 (the file contains a merge conflict)', 'a: 1\n<<<<<<< HEAD\nb: 1\n=======\nb: 2\n>>>>>>> x\n'],
  ['!!binary is not UTF-8', 'a: !!binary /w==\n'],
  ['a bracket is not closed', 'a: [1,\n---\nb: 2]\n'],
  ['a closing quote', 'a: "hunter2\n---\nb: 2"\n'],
  ['is not YAML at line 2', '{"a": 1}\n{"b": hunter2'],
])('says: %s', (words, text) => {
  expect(() => read(text)).toThrow(words);
  expect(() => read(text)).not.toThrow('hunter2');
});

it('accepts bytes of another encoding only in comments', () => {
  const latin = (rest: string): unknown =>
    parseManifests(
      Buffer.from(`apiVersion: v1 # é\nkind: Pod\nmetadata: { name: a }\n${rest}`, 'latin1'),
      'a',
      'x.yaml',
    );
  expect(latin('')).toHaveLength(1);
  expect(() => latin('title: Café')).toThrow('x.yaml cannot be read: line 4 is not UTF-8');
  expect(() => latin('script: |\n  # Café')).toThrow('line 5 is not UTF-8');
});
