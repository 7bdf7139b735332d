import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { firstWholeAnswer } from './first-whole-answer.ts';

type View = Pick<ClusterFacts, 'etcdMembers'> & { readonly via: string };

const hostIds = ['cp-1', 'cp-2', 'cp-3'].map((name) => toHostId(name));
const whole = (via: string): Fact<View> => known({ via, etcdMembers: known([]) });
const SOON_MS = 10;

/** An answer that comes only after this number of others were asked. */
function afterAll(count: number): (hostId: HostId) => Promise<void> {
  let asked = 0;
  let open: () => void = () => undefined;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return async () => {
    asked += 1;
    if (asked === count) open();
    await opened;
  };
}

describe('with a head start', () => {
  it.each([
    ['1', 'cp-2'],
    ['100', 'cp-1'],
  ])('a slow one gets the time of the factor %s, so %s answers', async (factor, via) => {
    vi.stubEnv('KUBEWRIGHT_TIMEOUT_FACTOR', factor);
    vi.useFakeTimers();
    onTestFinished(() => void vi.unstubAllEnvs().useRealTimers());
    const slow = Promise.withResolvers<Fact<View>>();
    const ask = async (hostId: HostId) => (hostId === 'cp-1' ? slow.promise : whole(hostId));
    const answer = firstWholeAnswer<View>(hostIds, ask, SOON_MS);
    await vi.advanceTimersByTimeAsync(30 * SOON_MS);
    slow.resolve(whole('cp-1'));
    expect(await answer).toMatchObject({ value: { via } });
  });

  it('the next one is asked beside one that hangs, which is told when there is an answer', async () => {
    let told: AbortSignal | undefined;
    const answer = await firstWholeAnswer<View>(
      hostIds,
      (hostId, enough) => {
        if (hostId !== 'cp-1') return Promise.resolve(whole(hostId));
        told = enough;
        return new Promise((_, reject) => enough.addEventListener('abort', () => reject(enough.reason as Error)));
      },
      SOON_MS,
    );
    expect(answer).toMatchObject({ state: 'known', value: { via: 'cp-2' } });
    expect(told?.aborted).toBe(true);
  });

  it('several that hang are waited for together, and each is named in its order', async () => {
    const wait = afterAll(hostIds.length);
    const answer = await firstWholeAnswer<View>(
      hostIds,
      async (hostId) => wait(hostId).then(() => unknown(`${hostId} gave none`)),
      SOON_MS,
    );
    expect(answer).toEqual({
      state: 'unknown',
      why: 'no control plane answered: cp-1 gave none; cp-2 gave none; cp-3 gave none',
    });
  });

  it('a late whole answer of the first is taken when the others have none', async () => {
    const wait = afterAll(hostIds.length);
    const late = async (hostId: HostId): Promise<Fact<View>> =>
      wait(hostId).then(() => (hostId === 'cp-1' ? whole(hostId) : unknown('broken')));
    expect(await firstWholeAnswer<View>(hostIds, late, SOON_MS)).toMatchObject({ value: { via: 'cp-1' } });
  });

  it('a failure that is no fact is thrown', async () => {
    await expect(firstWholeAnswer<View>(hostIds, () => Promise.reject(new TypeError('x')), SOON_MS)).rejects.toThrow(
      TypeError,
    );
  });
});

it('without one nobody is asked beside another', async () => {
  const asked: string[] = [];
  const answer = await firstWholeAnswer<View>(hostIds, async (hostId) => {
    asked.push(hostId);
    return hostId === 'cp-2' ? whole(hostId) : unknown('broken');
  });
  expect({ answer, asked }).toMatchObject({ answer: { value: { via: 'cp-2' } }, asked: ['cp-1', 'cp-2'] });
});
