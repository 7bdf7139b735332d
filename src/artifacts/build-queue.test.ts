import { expect, it } from 'vitest';
import { buildQueue } from './build-queue.ts';

interface Gate {
  readonly opened: Promise<void>;
  readonly open: () => void;
}

function gate(): Gate {
  let open = (): void => undefined;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { opened, open };
}

it('starts the lowest priority number first, whatever the order of adding', async () => {
  const enqueue = buildQueue(1);
  const order: number[] = [];
  await Promise.all(
    [3, 1, 2].map((priority) =>
      enqueue({ group: `group-${priority}`, priority, run: async () => void order.push(priority) }),
    ),
  );
  expect(order).toEqual([1, 2, 3]);
});

it('never runs more than its limit, nor two of one group', async () => {
  const enqueue = buildQueue(2);
  const running: string[] = [];
  let most = 0;
  const work = (group: string, priority: number) =>
    enqueue({
      group,
      priority,
      run: async () => {
        expect(running).not.toContain(group);
        running.push(group);
        most = Math.max(most, running.length);
        await new Promise((resolve) => setImmediate(resolve));
        running.splice(running.indexOf(group), 1);
      },
    });
  await Promise.all(['a', 'a', 'b', 'c', 'a', 'b'].map(work));
  expect(most).toBe(2);
});

it('uses a free place for another group while the first group is busy', async () => {
  const enqueue = buildQueue(2);
  const held = gate();
  const first = enqueue({ group: 'a', priority: 0, run: () => held.opened });
  const second = enqueue({ group: 'a', priority: 1, run: async () => 'second' });
  expect(await enqueue({ group: 'b', priority: 2, run: async () => 'other' })).toBe('other');
  held.open();
  await first;
  expect(await second).toBe('second');
});

it('goes on after a work that failed', async () => {
  const enqueue = buildQueue(1);
  const failed = enqueue({ group: 'a', priority: 0, run: () => Promise.reject(new Error('boom')) });
  const next = enqueue({ group: 'a', priority: 1, run: async () => 'next' });
  await expect(failed).rejects.toThrow('boom');
  expect(await next).toBe('next');
});
