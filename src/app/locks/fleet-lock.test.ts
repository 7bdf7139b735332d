import { spawnSync } from 'node:child_process';
import { hostname, userInfo } from 'node:os';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { toHostId } from '../../plan/plan.ts';
import { lockFleet, type FleetLock } from './fleet-lock.ts';
import { LockableHost } from '../testing/lockable-host.ts';

const signal = new AbortController().signal;
const me = `${userInfo().username}@${hostname()}`;

beforeEach(() => vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => vi.useRealTimers());

function lock(
  hosts: readonly LockableHost[],
  seen: Readonly<Record<string, number>> = {},
  runId = 'mine',
  onWaiting: (line: string) => void = () => undefined,
): Promise<FleetLock> {
  const fleet = new Map(hosts.map((host) => [toHostId(host.name), host.host()]));
  return lockFleet(
    {
      fleet,
      hostIds: [...fleet.keys(), toHostId('not-in-the-fleet')],
      runId,
      seen: new Map(Object.entries(seen).map(([name, token]) => [toHostId(name), token])),
      onWaiting,
    },
    signal,
  );
}

const two = (): readonly [LockableHost, LockableHost] => [new LockableHost('a'), new LockableHost('b')];

describe('taking', () => {
  it('takes every machine with the number after its own: what one reports raises no other', async () => {
    const [a, b] = two();
    a.heldBy({ token: 999_999_999 }, false);
    b.heldBy({ token: 3 }, false);
    const { fenceOf } = await lock([a, b], { a: 999_999_999, b: 3 });
    expect([a, b].map(({ holder }) => [holder?.runId, holder?.token, holder?.owner])).toEqual([
      ['mine', 1_000_000_000, `${me} pid ${process.pid}`],
      ['mine', 4, `${me} pid ${process.pid}`],
    ]);
    expect([fenceOf(toHostId('b')).token, fenceOf(toHostId('not-locked')).token]).toEqual([4, 1_000_000_000]);
  });

  it.each([
    ['a number like its own', { token: 4 }],
    ['a higher one', { token: 20 }],
    ['one of a process of ours that died', { token: 20, owner: `${me} pid ${spawnSync('true').pid}` }],
  ])('is refused, and gives back what it took, where a machine has since been taken with %s', async (_what, holder) => {
    const [a, b] = two();
    a.heldBy({ token: 7 }, false);
    b.heldBy(holder, 'owner' in holder);
    await expect(lock([a, b], { a: 7, b: 3 })).rejects.toMatchObject({
      code: 'refused',
      exitCode: 5,
      hint: expect.stringContaining('run the command again'),
    });
    expect([a.holder?.runId, a.isHeld, b.holder?.runId === 'mine' && b.isHeld]).toEqual(['mine', false, false]);
  });

  it('of two that looked at the same time the second is refused once the first has ended', async () => {
    const hosts = two().map((host) => host.heldBy({ token: 7 }, false));
    const looked = { a: 7, b: 7 };
    await (await lock(hosts, looked, 'first'))[Symbol.asyncDispose]();
    await expect(lock(hosts, looked, 'second')).rejects.toMatchObject({
      code: 'refused',
      details: [
        expect.stringMatching(/^[ab]: the last run was number 7 when kubewright made the plan, and is number 8 now$/),
      ],
    });
    expect(hosts.map(({ holder, isHeld }) => [holder?.runId, isHeld])).toEqual(Array(2).fill(['first', false]));
  });

  it('is refused where another run holds a machine, says who, and gives back what it took', async () => {
    const [a, b] = two();
    b.heldBy({ owner: 'ann@laptop pid 4', runId: 'r9' });
    await expect(lock([a, b])).rejects.toMatchObject({
      code: 'locked',
      exitCode: 8,
      message: 'b is locked by ann@laptop pid 4',
      details: [expect.stringContaining('run r9')],
    });
    expect([a.holder?.runId, a.isHeld]).toEqual(['mine', false]);
    expect([b.holder?.runId, b.isHeld]).toEqual(['r9', true]);
  });

  it('gives back what it took where a machine cannot be reached', async () => {
    const [a, b] = two();
    b.isReachable = false;
    await expect(lock([a, b])).rejects.toMatchObject({ code: 'host-unreachable' });
    expect(a.isHeld).toBe(false);
  });

  it('waits for the lock of a process of ours that is dead to expire', async () => {
    const [a, b] = two();
    const { pid } = spawnSync('true');
    a.heldBy({ owner: `${me} pid ${pid}`, token: 3 });
    let asked = 0;
    a.onLock = () => {
      asked += 1;
      if (asked === 2) a.isHeld = false;
    };
    const told: string[] = [];
    const { fence } = await lock([a, b], { a: 3 }, 'mine', (line) => told.push(line));
    expect(fence.token).toBe(4);
    expect(told).toEqual(['waiting for the lock of a run that ended, up to 30 s']);
  });

  it('waits for a dead run on many machines without a word of Node about its listeners', async () => {
    const warnings: string[] = [];
    const hear = ({ name }: Error): number => warnings.push(name);
    process.on('warning', hear);
    const owner = `${me} pid ${spawnSync('true').pid}`;
    const hosts = Array.from({ length: 12 }, (_, index) => {
      const host = new LockableHost(`n-${index}`).heldBy({ owner, token: 3 });
      let asked = 0;
      host.onLock = () => (host.isHeld = ++asked < 2);
      return host;
    });
    await lock(hosts, Object.fromEntries(hosts.map(({ name }) => [name, 3])));
    process.off('warning', hear);
    expect(warnings).toEqual([]);
  });

  it('waits for nobody once one machine is refused', async () => {
    const [a, b] = two();
    a.heldBy({ owner: `${me} pid ${spawnSync('true').pid}`, token: 3 });
    b.heldBy({ owner: 'ann@laptop pid 4' });
    await expect(lock([a, b], { a: 3 })).rejects.toMatchObject({
      code: 'locked',
      message: 'b is locked by ann@laptop pid 4',
    });
  });

  it('does not wait for a process of ours that lives, nor for one of the same number elsewhere', async () => {
    for (const owner of [`${me} pid ${process.pid}`, 'ops@desk pid 1', `${me} pid nonsense`, me]) {
      await expect(lock([new LockableHost('a').heldBy({ owner })])).rejects.toMatchObject({ code: 'locked' });
    }
  });
});

describe('holding', () => {
  it('renews until disposed, then gives all back, once and for all', async () => {
    const hosts = two();
    const held = await lock(hosts);
    const renewed = vi.fn<() => void>();
    for (const host of hosts) host.onLock = renewed;
    await vi.advanceTimersByTimeAsync(20_000);
    expect(renewed).toHaveBeenCalledTimes(4);
    await held[Symbol.asyncDispose]();
    expect(hosts.map(({ isHeld }) => isHeld)).toEqual([false, false]);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(renewed).toHaveBeenCalledTimes(4);
    expect(held.lost.aborted).toBe(false);
  });

  it('renews the locks that it has while it waits for another', async () => {
    const [a, b] = two();
    let arrive = () => {};
    a.lockArrives = new Promise((resolve) => (arrive = resolve));
    b.onLock = vi.fn<() => void>();
    const held = lock([a, b]);
    await vi.advanceTimersByTimeAsync(0);
    await vi.advanceTimersByTimeAsync(40_000);
    expect(b.onLock).toHaveBeenCalledTimes(5);
    arrive();
    await (await held)[Symbol.asyncDispose]();
  });

  it('releases a machine after the renewal that is on its way, and the others at once', async () => {
    const [a, b] = two();
    const held = await lock([a, b]);
    let arrive = () => {};
    a.lockArrives = new Promise((resolve) => (arrive = resolve));
    await vi.advanceTimersByTimeAsync(10_000);
    const disposed = held[Symbol.asyncDispose]();
    await vi.advanceTimersByTimeAsync(0);
    expect(b.isHeld).toBe(false);
    arrive();
    await disposed;
    await vi.advanceTimersByTimeAsync(0);
    expect(a.isHeld).toBe(false);
  });

  it('tells when another run has taken a machine', async () => {
    const [a, b] = two();
    const held = await lock([a, b]);
    b.heldBy({ runId: 'r9', token: 99 });
    await vi.advanceTimersByTimeAsync(10_000);
    expect(held.lost.aborted).toBe(true);
  });

  it('goes on while a machine is away for a moment, and disposing never throws', async () => {
    const [a, b] = two();
    const held = await lock([a, b]);
    b.isReachable = false;
    await vi.advanceTimersByTimeAsync(10_000);
    expect(held.lost.aborted).toBe(false);
    await held[Symbol.asyncDispose]();
    expect([a.isHeld, b.isHeld]).toEqual([false, true]);
  });
});
