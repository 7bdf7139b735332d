import { expect, it, onTestFinished } from 'vitest';
import { LOGIN_MARK } from '../../src/shell/login-mark.ts';
import { UNTIL_SHELL } from '../../src/shell/time-limit.ts';
import { request, startHostBench, type HostBench } from './host-bench.ts';

const MARK = `"$KW_IN/${LOGIN_MARK}"`;
const WAITS = `${UNTIL_SHELL}\nkw_started 0; kw_until 20 login test -s ${MARK}; cat ${MARK}`;

/** Changes the host while a script waits, and then logs in again. */
async function logInAfter(change: (bench: HostBench) => void) {
  const bench = await startHostBench();
  onTestFinished(() => bench.close());
  await using opened = bench.open();
  const { signal } = new AbortController();
  const result = { error: undefined as unknown, told: '' };
  for await (const event of opened.host.run(request(WAITS), signal)) {
    if (event.type === 'output') result.told = event.line;
    if (event.type !== 'action.started') continue;
    change(bench);
    await opened.host
      .logInAgain({ runId: 'r-1', stepId: 'cp-1/step' }, signal)
      .catch((error: unknown) => (result.error = error));
  }
  return { ...result, connections: bench.server.connections() };
}

it('uses a second connection', async () => {
  expect(await logInAfter(() => undefined)).toEqual({ error: undefined, told: 'yes', connections: 2 });
});

it('waits for an sshd that restarts', async () => {
  expect(await logInAfter(({ server }) => server.refuse(6))).toMatchObject({ error: undefined, told: 'yes' });
});

it('tries a rejected login once, and tells the script over the old connection', async () => {
  expect(await logInAfter(({ server }) => server.rejectLogins())).toMatchObject({
    error: { code: 'host-unreachable', message: expect.stringContaining('rejected the login') },
    told: 'no',
    connections: 2,
  });
});
