import { expect, it } from 'vitest';
import { followAdvice } from './follow-advice.ts';

/** `verify` advises `apply`, and each later command fails with the next of these outputs. */
function following(stderrOf: (count: number) => string) {
  let count = 0;
  const stdout = JSON.stringify({ next: { text: 'run it', command: 'kubewright apply -f a.yaml' } });
  return followAdvice('a.yaml', {
    run: async (words) => ({
      exitCode: 4,
      seconds: 0,
      ...(words.includes('json') ? { stdout, stderr: '' } : { stdout: '', stderr: stderrOf((count += 1)) }),
    }),
  });
}

it('ends at a refusal that comes twice', async () => {
  const followed = await following((count) =>
    count % 2 === 1
      ? 'error: etcd is full\nnext: kubewright etcd defrag -f a.yaml\n'
      : 'error: no\nnext: kubewright apply -f a.yaml\n',
  );
  expect(followed).toMatchObject({
    commands: ['kubewright apply', 'kubewright etcd defrag', 'kubewright apply'],
    circle: 'error: etcd is full',
    isHealthy: false,
  });
});

it('ends after five commands', async () => {
  const { commands, circle, lastAdvice } = await following(
    (count) => `error: ${count}\nnext: kubewright apply -f a.yaml\n`,
  );
  expect([commands.length, circle, lastAdvice]).toEqual([5, undefined, 'kubewright apply -f a.yaml']);
});

it.each(['run kubewright apply -f a.yaml, which repairs it', 'kubewright cannot repair this', 'kubewright apply'])(
  'takes no command from: %s',
  async (text) => {
    const { commands, lastAdvice } = await following(() => `error: no\nnext: ${text}\n`);
    expect([commands.length, lastAdvice]).toEqual([1, text]);
  },
);
