import { describe, expect, it } from 'vitest';
import { digestOfCluster } from '../model/cluster-digest.ts';
import { loadCluster } from './load-cluster.ts';
import { readDocument } from './read-document.ts';
import { clusterText, controlPlane, loadOptions } from './testing/cluster-texts.ts';

function digestOf(text: string): string {
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(result.problems.map(({ message }) => message).join('\n'));
  return digestOfCluster(result.cluster);
}

function problemsOf(text: string) {
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  return result.ok ? [] : result.problems;
}

function valuesOf(text: string): unknown {
  const read = readDocument(text, 'cluster.yaml');
  return 'raw' in read ? read.raw : read.problems;
}

describe('the same cluster', () => {
  const worker = (number: number, rest: string): string => `{ name: w-${number}, address: 10.0.0.2${number}, ${rest} }`;
  const withWorkers = (first: string, second: string): string =>
    clusterText({ nodes: [controlPlane(1), first, second] });
  const SSD = 'role: worker, labels: { disk: ssd }';
  const plain = withWorkers(worker(1, SSD), worker(2, SSD));

  it.each([
    ['with a v before its version', plain.replace('1.36.3', 'v1.36.3')],
    ['with CR as line end', `# a comment\n${plain}`.replaceAll('\n', '\r')],
    [
      'with an alias',
      withWorkers(worker(1, 'role: worker, labels: &l { disk: ssd }'), worker(2, 'role: worker, labels: *l')),
    ],
    ['with a merged node', withWorkers(`&w ${worker(1, SSD)}`, worker(2, '<<: *w'))],
    [
      'with anchors in a key of their own',
      `x-ssd: &w { ${SSD} }\n${withWorkers(worker(1, '<<: *w'), worker(2, '<<: [*w]'))}`,
    ],
  ])('is read %s', (_how, text) => {
    expect(digestOf(text)).toBe(digestOf(plain));
  });

  it('has no problem with its v next to another problem', () => {
    expect(problemsOf(clusterText({ version: 'v1.36.3', spec: 'colour: red' }))).toMatchObject([
      { code: 'key-unknown' },
    ]);
  });
});

describe('aliases', () => {
  it('merge like YAML defines it: own keys first, then earlier maps, and not deeply', () => {
    expect(valuesOf('x-a: &a { p: 1, q: { r: 1 } }\nx-b: &b { p: 2, s: 2 }\nm: { q: { t: 3 }, <<: [*a, *b] }')).toEqual(
      { m: { p: 1, q: { t: 3 }, s: 2 } },
    );
    expect(valuesOf('a: &n 1\nb: *n\nc: &n 2\nd: *n\n"<<": text')).toEqual({ a: 1, b: 1, c: 2, d: 2, '<<': 'text' });
  });

  it('are checked at every place, and a problem points to the alias or into the merged map', () => {
    const twice = clusterText({
      nodes: ['{ name: cp-1, address: &a 10.0.0.11, role: control-plane }', '{ name: w-1, address: *a, role: worker }'],
    });
    expect(problemsOf(twice)).toMatchObject([{ line: 9, column: 29 }]);
    expect(problemsOf(`x-n: &n\n  colour: red\n${clusterText({ nodes: [controlPlane(1, '<<: *n')] })}`)).toMatchObject([
      { code: 'key-unknown', line: 2, column: 3 },
      { code: 'no-schedulable-node' },
    ]);
  });

  it('may serve a thousand nodes', () => {
    const nodes = Array.from({ length: 1000 }, (_, index) => `  - { <<: *w, name: w-${index} }\n`);
    expect(valuesOf(`x-w: &w { note: ${'a'.repeat(1000)} }\nnodes:\n${nodes.join('')}`)).toMatchObject({
      nodes: { length: 1000, 999: { name: 'w-999' } },
    });
  });

  const chain = (length: number, around: (alias: string) => string): string =>
    [
      'a0: &a0 { k: v }',
      ...Array.from({ length }, (_, index) => `a${index + 1}: &a${index + 1} ${around(`*a${index}`)}`),
    ].join('\n');

  it.each([
    ['lists that multiply', chain(30, (alias) => `[${`${alias}, `.repeat(9)}]`), 'yaml-alias'],
    ['merges that multiply', chain(30, (alias) => `{ <<: [${`${alias}, `.repeat(9)}] }`), 'yaml-alias'],
    ['one long text, used often', `a: &a ${'a'.repeat(500_000)}\nb: [${'*a, '.repeat(100)}]`, 'yaml-alias'],
    ['nesting that adds up', chain(2, (alias) => `${'['.repeat(40)}${alias}${']'.repeat(40)}`), 'file-too-deep'],
  ])('have a limit: %s', (_what, text, code) => {
    expect(problemsOf(text)).toMatchObject([{ code }]);
  });
});
