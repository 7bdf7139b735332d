import { expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import type { Ports } from '../../engine/ports.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DeployStep, Gate } from '../../planners/board/step-types.ts';
import { ReturnDeadlines } from './return-deadlines.ts';

const signal = new AbortController().signal;
const identity = (node: string): Gate => ({ gate: 'identity', node, deadlineMs: 60_000 });

/** w-1 has two minutes, and has used 100 s of them. Each step takes another minute. */
async function afterReboot() {
  const clock = new VirtualClock();
  const returns = new ReturnDeadlines(clock);
  const bare: Pick<Ports<Action, Gate>, 'judge' | 'run'> = {
    judge: async () => ({ open: true }),
    async *run(_hostId, _step, run) {
      yield { type: 'action.started', index: 0, what: 'wait for the network pods' };
      await clock.sleep(60_000, run.signal);
    },
  };
  const ports = returns.around(bare as Ports<Action, Gate>);
  await ports.judge({ gate: 'rebooted', node: 'w-1', bootId: 'a', machineId: 'b', deadlineMs: 120_000 }, signal);
  await clock.drive(clock.sleep(100_000, signal));
  const run = async (gate: Gate): Promise<void> => {
    const step = { gates: [gate] } as Partial<DeployStep> as DeployStep;
    for await (const _event of ports.run(toHostId('cp-1'), step, { signal } as Parameters<typeof ports.run>[2]));
  };
  return { clock, returns, ports, run };
}

it.each([
  ['w-1', 20_000],
  ['w-2', 60_000],
])('gives the proof of %s %d ms', async (node, limitMs) => {
  const { returns, ports } = await afterReboot();
  const gate = identity(node);
  await ports.judge(gate, signal);
  expect(returns.limitMs(gate)).toBe(limitMs);
});

it('ends a later wait for the node at its deadline, and no wait for another node', async () => {
  const { clock, run } = await afterReboot();
  await expect(clock.drive(run(identity('w-1')))).rejects.toMatchObject({
    code: 'step-failed',
    details: ['wait for the network pods'],
  });
  expect(clock.now()).toBe(120_000);
  await clock.drive(run(identity('w-2')));
  expect(clock.now()).toBe(180_000);
});
