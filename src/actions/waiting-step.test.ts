import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import type { Action } from './action.ts';
import { FakeRoot } from './testing/run-compiled.ts';

const WAIT: Action = { kind: 'nodes-ready', nodes: ['w-1'], deadlineSeconds: 180 };
const lockUntil = (seconds: number): string =>
  `${JSON.stringify({ token: 3, runId: 'run-7', until: seconds, holder: {} })}\n`;

/** The lock gets this end while the step waits. Returns null if a signal has ended the script. */
async function exitCodeWith(until: number, ...actions: readonly Action[]): Promise<number | null> {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  const lock = root.at('state/lock.json');
  writeFileSync(lock, lockUntil(2 ** 32));
  writeFileSync(`${lock}.new`, lockUntil(until));
  root.standIn('crictl');
  root.standIn('kubectl', `mv ${lock}.new ${lock}; sleep 3`);
  return (await root.runBeside(actions.map((action) => ({ role: 'goal', action })))).exitCode;
}

it('a step that only waits ends with its run, but not with a short loss of the connection', async () => {
  const now = Math.floor(Date.now() / 1000);
  const change: Action = { kind: 'sysctl', name: 'net.a', value: '1' };
  const ends = [
    exitCodeWith(0, WAIT),
    exitCodeWith(0, { kind: 'node-initialized', node: 'w-1', addresses: [], deadlineSeconds: 1 }),
    exitCodeWith(0, { kind: 'plugin-ready', agents: ['a/DaemonSet/b'], deadlineSeconds: 1 }),
    exitCodeWith(0, { kind: 'upgrade-proven', node: 'cp-1', version: 'v1.36.3', pods: [] }),
    exitCodeWith(now - 200, WAIT),
    exitCodeWith(now - 5, WAIT),
    exitCodeWith(0, WAIT, change),
  ];
  expect(await Promise.all(ends)).toEqual([null, null, null, null, null, 0, 0]);
});
