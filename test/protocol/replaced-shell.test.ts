import { expect, onTestFinished, test } from 'vitest';
import { containing, startHostBench } from './host-bench.ts';
import { unseenFact } from '../../src/app/look/unseen-fact.ts';

test.each(['bash', 'sh', 'zsh'])('a start-up file that ends with exec %s is named as the cause', async (shell) => {
  const bench = await startHostBench();
  onTestFinished(() => bench.close());
  bench.server.force(`cd ${bench.root} && exec ${shell}`);
  await using opened = bench.open();
  const { signal } = new AbortController();
  const error = await opened.host.read(':', { signal, timeoutMs: 1000 }).catch((cause: unknown) => cause);
  expect(unseenFact(error, signal)).toMatchObject({
    code: 'login-runs-no-commands',
    why: containing('starts another shell instead of the command'),
    advice: containing('.bashrc'),
  });
});
