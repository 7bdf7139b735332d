import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runDetails } from '../util/testing/run-details.ts';
import { hasQuorum, judgeQuorum, majority, tolerance, type QuorumMember, type QuorumVerdict } from './quorum.ts';

it.each([
  [0, 1, 0],
  [1, 1, 0],
  [2, 2, 0],
  [3, 2, 1],
  [4, 3, 1],
  [5, 3, 2],
  [7, 4, 3],
])('of %i members %i must agree and %i may be down', (members, needed, spare) => {
  expect([majority(members), tolerance(members)]).toEqual([needed, spare]);
});

it('two parts of the members never both have quorum', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 99 }), fc.nat(99), (members, size) => {
      const part = Math.min(size, members);
      expect(hasQuorum(members, part) && hasQuorum(members, members - part)).toBe(false);
    }),
  );
});

it('quorum holds exactly as long as no more members are down than are tolerated', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 99 }), fc.nat(99), (members, down) => {
      expect(hasQuorum(members, members - down)).toBe(down <= tolerance(members));
    }),
  );
});

type Judge = typeof judgeQuorum<QuorumMember>;

const writes = (members: readonly QuorumMember[]): boolean => {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return hasQuorum(voters.length, voters.filter(({ isHealthy }) => isHealthy).length);
};

/** Every state within a permitted step, including the last one. A run may end in any of them. */
function statesOf(
  members: readonly QuorumMember[],
  change: 'joins' | 'stops' | 'leaves',
  own: QuorumMember,
): readonly (readonly QuorumMember[])[] {
  if (change === 'stops')
    return [members.map((member) => (member === own ? { ...member, isHealthy: false } : member)), members];
  if (change === 'leaves') return [members, members.filter((member) => member !== own)];
  const fresh = { name: 'new', isHealthy: true, isLearner: true };
  return [
    [...members, { ...fresh, isHealthy: false }],
    [...members, fresh],
    [...members, { ...fresh, isLearner: false }],
  ];
}

/** Searches for members and a permitted step that stops writes. Undefined if there is none. */
async function breaking(judge: Judge): Promise<unknown> {
  const member = fc.record({ isHealthy: fc.boolean(), isLearner: fc.boolean() });
  const members = fc
    .array(member, { minLength: 1, maxLength: 7 })
    .map((all) => all.map((each, index) => ({ ...each, name: `cp-${index + 1}` })));
  const { counterexample } = await runDetails(
    fc.property(members, fc.constantFrom('joins', 'stops', 'leaves'), fc.nat(), (all, change, place) => {
      const own = all[place % all.length] as QuorumMember;
      fc.pre(writes(all));
      const verdict: QuorumVerdict = judge(
        all,
        change === 'joins' ? { change } : { change, node: own.name, isOwn: (each) => each === own },
      );
      // If one of two members restarts, writes wait. The verdict reports that as `spare`.
      if (!verdict.isPermitted || verdict.spare < 0) return true;
      return statesOf(all, change, own).every(writes);
    }),
    { numRuns: 2000 },
  );
  return counterexample ?? undefined;
}

describe('a permitted step', () => {
  it('never ends writes by itself, finished or interrupted', async () =>
    expect(await breaking(judgeQuorum)).toBeUndefined());

  it('would, if a member that leaves were judged without those that are down', async () =>
    expect(
      await breaking((members, step) =>
        judgeQuorum(
          members.map((member) => ({ ...member, isHealthy: true })),
          step,
        ),
      ),
    ).toBeDefined());

  it('lets writes wait only where one of two members stops, or nobody is left besides', () => {
    const three = ['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name, isHealthy: true, isLearner: false }));
    const spares = [3, 2, 1].map((count) => {
      const verdict = judgeQuorum(three.slice(0, count), {
        change: 'stops',
        node: 'cp-1',
        isOwn: ({ name }) => name === 'cp-1',
      });
      return verdict.isPermitted && verdict.spare;
    });
    expect(spares).toEqual([0, -1, -1]);
  });
});

describe('with one of three members down', () => {
  const members = ['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name, isHealthy: name !== 'cp-2', isLearner: false }));
  const leaves = (node: string): QuorumVerdict =>
    judgeQuorum(members, { change: 'leaves', node, isOwn: ({ name }) => name === node });

  it('the dead one may leave', () => expect(leaves('cp-2')).toEqual({ isPermitted: true, spare: 0 }));
  it('no other one may, with the arithmetic and the name', () =>
    expect(leaves('cp-3')).toEqual({
      isPermitted: false,
      why: 'without cp-3, only 1 of 2 etcd members would be healthy, and 2 are needed: cp-2 must be healthy first',
    }));
  it('none may join', () =>
    expect(judgeQuorum(members, { change: 'joins' })).toMatchObject({
      isPermitted: false,
      why: expect.stringContaining('cp-2 is not healthy') as string,
    }));
});

it('the last member never leaves', () =>
  expect(
    judgeQuorum([{ name: 'cp-1', isHealthy: true, isLearner: false }], {
      change: 'leaves',
      node: 'cp-1',
      isOwn: () => true,
    }),
  ).toMatchObject({
    isPermitted: false,
    why: expect.stringContaining('only voting etcd member') as string,
  }));
