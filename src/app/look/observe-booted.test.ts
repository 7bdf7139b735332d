import { expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { toHostId } from '../../plan/plan.ts';
import { healthyInput } from '../../rules/testing/healthy-snapshot.ts';
import { preflightNodes, withFact, withMachine, withPreflight } from '../../rules/testing/preflight-bare.ts';
import { PREVIEW } from '../consents/consents.ts';
import { readingHost } from '../testing/reading-host.ts';
import { observeBooted, type BootContext } from './observe-booted.ts';
import { unseenFact } from './unseen-fact.ts';

const { signal } = new AbortController();
const SILENT = new AppError('host-unreachable', 'refused the connection', { retry: 'safe' });
const REJECTED = new AppError('host-unreachable', 'rejected the login');

/** w-1 gives these answers in turn, and repeats the last one. */
async function wait(answers: (string | AppError)[], own: Partial<BootContext> = {}, seen: Partial<Snapshot> = {}) {
  const next = (): string | AppError => (answers.length > 1 ? answers.shift()! : answers[0]!);
  const read = (): string => {
    const answer = next();
    if (answer instanceof AppError) throw answer;
    return answer;
  };
  const result = { looks: 0, seconds: 0, lines: [] as string[] };
  const look = async (): Promise<Snapshot> => {
    const answer = next();
    result.looks += 1;
    const input =
      answer instanceof AppError ? withFact('w-1', unseenFact(answer, signal)) : withPreflight('w-1', ['', answer]);
    return { ...input.snapshot, ...seen };
  };
  await observeBooted(preflightNodes, look, {
    signal,
    fleet: new Map([[toHostId('w-1'), readingHost('w-1', read)]]),
    purpose: { kind: 'run', consents: { allowed: [] } },
    onProgress: (line) => result.lines.push(line),
    clock: { now: () => result.seconds * 1000, delay: async (ms) => void (result.seconds += ms / 1000) },
    ...own,
  });
  return result;
}

it('follows a machine through its first boot and a reboot, and looks again', async () => {
  expect(await wait([SILENT, 'firstboot|cloud', 'firstboot|cloud', 'firstboot|reboot', SILENT, ''])).toEqual({
    looks: 2,
    seconds: 35,
    lines: [
      'waiting up to 180 s for SSH on w-1',
      'waiting up to 893 s for cloud-init on w-1',
      'waiting up to 879 s for a reboot on w-1',
      'waiting up to 173 s for SSH on w-1',
    ],
  });
});

it('waits for a private network that comes after the boot, and then leaves it to preflight', async () => {
  const onlyPublic = '2: eth0    inet 203.0.113.7/32 scope global';
  const both = `${onlyPublic}\n3: enp7s0    inet 10.0.0.21/32 scope global`;
  const { snapshot } = withMachine('w-1', () => ({
    addresses: [{ interface: 'eth0', address: '203.0.113.7', prefixLength: 32 }],
  }));
  expect(await wait(['', onlyPublic, both], {}, snapshot)).toEqual({
    looks: 2,
    seconds: 14,
    lines: ['waiting up to 180 s for a private address on w-1'],
  });
  expect(await wait([SILENT, onlyPublic])).toMatchObject({ looks: 2, seconds: 182 });
});

it('ends at its limits, and at a rejected login', async () => {
  expect(await wait([SILENT])).toMatchObject({ seconds: 182 });
  expect(await wait([SILENT], { bootTimeout: 700 })).toMatchObject({ seconds: 700 });
  expect(await wait([SILENT, REJECTED])).toMatchObject({ seconds: 7 });
  await expect(wait(['firstboot|cloud'])).rejects.toThrow('after 903 s waiting for cloud-init on w-1');
});

it.each([
  ['a machine that has booted', () => wait(['firstboot|failed'])],
  ['a rejected login', () => wait([REJECTED])],
  ['a node of the cluster', () => wait([SILENT], {}, { cluster: healthyInput.snapshot.cluster })],
  ['a plan that is only shown', () => wait([SILENT], { purpose: PREVIEW })],
  ['a limit of 0', () => wait(['firstboot|cloud'], { bootTimeout: 0 })],
])('does not wait for %s', async (_what, run) => {
  expect(await run()).toEqual({ looks: 1, seconds: 0, lines: [] });
});
