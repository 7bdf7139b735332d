import { expect, it } from 'vitest';
import { runOnBench } from '../testing/cli-bench.ts';
import { plannedWorld, twoSteps, type PlannedWorld } from '../testing/planned-cluster.ts';

const markdown = (world: PlannedWorld, ...flags: readonly string[]) =>
  runOnBench(['plan', '-o', 'markdown', ...flags], {
    verbs: plannedWorld(world).verbs,
    isTerminal: true,
    columns: 40,
    env: { TERM: 'xterm' },
  });

/** The lines that CommonMark does not treat as code. */
function outsideCode(text: string): readonly string[] {
  let isCode = false;
  return text.split(/\r\n|\r|\n/).filter((line) => {
    const isFence = (isCode ? /^ {0,3}`{3,}[ \t]*$/ : /^ {0,3}`{3,}/).test(line);
    if (isFence) isCode = !isCode;
    return !isFence && !isCode && line !== '';
  });
}

it('has the summary and the folded steps, without colours or wrapped lines', async () => {
  const { exitCode, stdout } = await markdown({ consentsNeeded: [{ code: 'swap-on', node: 'cp-1' }] }, '--exit-code');
  expect(exitCode).toBe(7);
  expect(stdout).toContain(
    '```text\ncluster demo: 2 steps on 1 node\n  cp-1         prepare the machine; create the cluster\n' +
      '  apply needs  --allow swap-on=cp-1\n```\n',
  );
  expect(stdout).toContain('2. create the cluster  cp-1/create-the-cluster');
  expect(outsideCode(stdout)).toEqual([
    '### kubewright plan: 2 steps',
    '<details>',
    '<summary>All steps, with file diffs and commands</summary>',
    '</details>',
  ]);
});

it('says that a plan without steps is not complete if steps were skipped', async () => {
  const { exitCode, stdout } = await markdown({
    steps: [],
    refused: [{ id: 'w-1/prepare', hostId: 'w-1', why: 'w-1 is unreachable' }],
  });
  expect(exitCode).toBe(4);
  expect(stdout).toContain(
    '**This plan is not complete.** kubewright skipped these steps:\n\n```text\nw-1/prepare: w-1 is unreachable\n```',
  );
});

it.each(['```', '````\n```\n</details><img src=x> @team', 'a\r```\r# forged', '\u001B[0m```'])(
  'keeps the text %j inside code blocks',
  async (text) => {
    const worldOf = (words: string): PlannedWorld => {
      const file = { path: words, mode: '644', owner: 'root:root', content: [], before: words };
      const step = {
        ...twoSteps[0]!,
        on: { lane: words },
        title: words,
        why: words,
        actions: [{ kind: 'file', role: 'goal', title: words, command: words, file }],
      } as const;
      return { steps: [step], refused: [{ id: words, why: words }], consentsNeeded: [{ code: words }] };
    };
    expect(outsideCode((await markdown(worldOf(text))).stdout)).toEqual(
      outsideCode((await markdown(worldOf('plain'))).stdout),
    );
  },
);

it('fits into one comment, and says what it leaves out', async () => {
  const steps = Array.from({ length: 1000 }, (_, index) => ({
    ...twoSteps[0]!,
    id: `cp-1/${index}`,
    title: `${index} ${'x'.repeat(100)}`,
  }));
  const { stdout } = await markdown({ steps });
  expect(stdout.length).toBeLessThan(65_536);
  expect(outsideCode(stdout).slice(-2)).toEqual([
    expect.stringMatching(/^Not shown: \d+ lines\. To see all/),
    '</details>',
  ]);
});
