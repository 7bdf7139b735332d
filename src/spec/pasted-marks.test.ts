import { describe, expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from './testing/cluster-texts.ts';

const NO_BREAK = '\u00A0';

function problemsOf(text: string): readonly string[] {
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  return result.ok
    ? []
    : result.problems.map(({ line, column, code, message }) => `${line}:${column} ${code}: ${message}`);
}

describe('what was copied along with a cluster file', () => {
  it.each([
    [
      'its Markdown fence',
      `\`\`\`yaml\n${clusterText()}\`\`\`\n`,
      ['1:1 yaml-pasted: the file contains a Markdown fence, on 2 lines'],
    ],
    [
      'a no-break space after a key',
      clusterText().replace('name: demo', `name:${NO_BREAK}demo`),
      ['4:8 yaml-pasted: a special space'],
    ],
    [
      'one after a key in the midst of a map',
      clusterText().replace('kind: ', `kind:${NO_BREAK}`),
      ['2:6 yaml-pasted: a special space'],
    ],
    [
      'no-break spaces that indent',
      clusterText().replaceAll('\n  ', `\n${NO_BREAK}${NO_BREAK}`),
      ['4:1 yaml-pasted: a special space'],
    ],
    [
      'dashes of a word processor',
      clusterText().replaceAll('    - {', '    – x: {'),
      ['8:5 yaml-pasted: a list has a dash or a bullet instead of a hyphen, on 4 lines'],
    ],
    [
      'a merge conflict',
      clusterText().replace('kind: Cluster', '<<<<<<< HEAD\nkind: Cluster\n=======\nkind: Clusters\n>>>>>>> other'),
      ['2:1 yaml-pasted: the file contains a merge conflict, on 3 lines'],
    ],
  ])('%s', (_what, text, expected) =>
    expect(problemsOf(text)).toEqual(expected.map((line): unknown => expect.stringContaining(line))),
  );

  it('is no matter in comments and quotes', () => {
    const comments = `# \`\`\`\n# name:${NO_BREAK}demo\n${clusterText()}`;
    expect(problemsOf(comments)).toEqual([]);
    expect(
      problemsOf(
        clusterText({ nodes: [controlPlane(1, `apiServer: { extraArgs: { external-hostname: "a:${NO_BREAK}b" } }`)] }),
      ),
    ).toEqual([]);
  });

  it('is not made responsible for other errors', () =>
    expect(problemsOf('metadata: { name: demo\n')).toEqual([expect.stringContaining('yaml-syntax')]));
});

it('reports a tab without the errors that follow from it', () => {
  expect(problemsOf(clusterText().replace('  name: demo', '  name: demo\n\tlabels: {}\n  other: 1'))).toEqual([
    expect.stringContaining('5:1 yaml-tab'),
  ]);
});
