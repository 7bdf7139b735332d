import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkPlan } from './check-plan.ts';
import { toHostId, slotId, type Content, type Need, type Plan, type Slot, type Step } from './plan.ts';
import { collectTexts, slotsOfContent, textsOfContent } from './texts.ts';

const token: Slot<'text'> = { slot: slotId('token'), type: 'text', secret: true, shown: 'join token' };
const references = { slotsOf: slotsOfContent, textsOf: textsOfContent };

function step(id: string, fields: Partial<Step<Content, undefined>> = {}): Step<Content, undefined> {
  return {
    id,
    title: id,
    why: '',
    on: { hostId: toHostId('n') },
    needs: [],
    provides: [],
    gates: [],
    actions: [],
    ...fields,
  };
}

const after = (when: Need['when'], ...ids: string[]): readonly Need[] => ids.map((id) => ({ step: id, when }));
const down = (id: string, what: string, needs: readonly Need[] = []) => step(id, { takesDown: [what], needs });
const using = (content: Content): Step<Content, undefined>['actions'] => [{ role: 'goal', action: content }];
const problemsOf = (
  steps: Plan<Content, undefined>['steps'],
  texts: Plan<Content, undefined>['texts'] = {},
): string[] =>
  checkPlan({ desired: '', basis: [], steps, texts }, references).map(({ step: id, problem }) => `${id} ${problem}`);

it.each([
  [
    'steps that take down the same thing, one after another',
    [down('a', 'etcd'), step('b', { needs: after('succeeded', 'a') }), down('c', 'etcd', after('succeeded', 'b'))],
    [],
  ],
  ['steps that take down different things', [down('a', 'etcd'), down('b', 'scheduler')], []],
  [
    'steps that take down the same thing in any order',
    [down('a', 'etcd'), down('b', 'etcd')],
    ['b takes down etcd, and does not wait for a, which does too'],
  ],
  [
    'a step that takes down what a failed one may have left down',
    [down('a', 'etcd'), down('b', 'etcd', after('finished', 'a'))],
    ['b takes down etcd, and does not wait for a, which does too'],
  ],
  [
    'a well-formed plan',
    [
      step('use', { needs: after('succeeded', 'mid'), actions: using([token]) }),
      step('mid', { needs: after('succeeded', 'make') }),
      step('make', { provides: [token.slot] }),
    ],
    [],
  ],
  ['two steps of one id', [step('a'), step('a')], ['a has the id of another step']],
  ['a need of nothing', [step('a', { needs: after('succeeded', 'b') })], ['a needs b, which is not in the plan']],
  [
    'a cycle, and what waits for it',
    [
      step('a', { needs: after('succeeded', 'b') }),
      step('b', { needs: after('finished', 'a') }),
      step('c', { needs: after('succeeded', 'b') }),
      step('d'),
    ],
    [
      'a needs itself, directly or through other steps',
      'b needs itself, directly or through other steps',
      'c needs itself, directly or through other steps',
    ],
  ],
  [
    'a slot of a step that need not have succeeded',
    [
      step('make', { provides: [token.slot] }),
      step('use', { needs: after('finished', 'make'), actions: using([token, token]) }),
    ],
    ['use uses token, but none of its needed steps provides it'],
  ],
  [
    'a slot of its own',
    [step('a', { provides: [token.slot], actions: using([token]) })],
    ['a uses token, but none of its needed steps provides it'],
  ],
  [
    'a slot provided twice',
    [step('a', { provides: [token.slot] }), step('b', { provides: [token.slot] })],
    ['b provides token, but so does a'],
  ],
  [
    'a text that is not there',
    [step('a', { actions: using([{ text: 'abc' }]) })],
    ['a refers to text abc, which is not in the plan'],
  ],
])('%s', (_words, steps, problems) => {
  expect(problemsOf(steps)).toEqual(problems);
});

it('takes a slot that the run brings along', () => {
  const steps = [step('a', { actions: using([token]) })];
  const given = (...slots: readonly Slot[]) =>
    checkPlan({ desired: '', basis: [], steps, texts: {} }, references, new Set(slots.map(({ slot }) => slot)));
  expect(given(token)).toEqual([]);
  expect(given()).toEqual([{ step: 'a', problem: 'uses token, but none of its needed steps provides it' }]);
});

it('finds a cycle exactly if there is one', async () => {
  const graph = fc.array(fc.array(fc.nat(7), { maxLength: 3 }), { minLength: 8, maxLength: 8 });
  const reaches = (edges: readonly number[][], from: number, to: number, seen = new Set<number>()): boolean =>
    (edges[from] ?? []).some(
      (next) => next === to || (!seen.has(next) && (seen.add(next), reaches(edges, next, to, seen))),
    );
  await fc.assert(
    fc.property(graph, (edges) => {
      const problems = problemsOf(
        edges.map((needs, index) => step(`${index}`, { needs: after('succeeded', ...needs.map(String)) })),
      );
      expect(problems.length > 0).toBe(edges.some((_needs, index) => reaches(edges, index, index)));
    }),
  );
});

it('keeps each text once and joins neighbours', () => {
  const texts = collectTexts();
  const content = texts.contentOf('token: ', token, '\n', 'end\n', '');
  expect(content).toHaveLength(3);
  expect(texts.contentOf('\nend\n')).toEqual(content.slice(2));
  expect(Object.values(texts.all()).sort()).toEqual(['\nend\n', 'token: ']);
  expect(texts.contentOf()).toEqual([]);
});
