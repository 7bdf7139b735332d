import { expect, it } from 'vitest';
import { shareEqual } from './share-equal.ts';

it('gives the model for an equal value, and its equal parts for another one', () => {
  const model = { name: 'a', files: [{ mode: '644' }, { mode: '600' }] };
  expect(shareEqual(structuredClone(model), model)).toBe(model);
  const value = { name: 'b', files: [{ mode: '644' }, { mode: '755' }] };
  const shared = shareEqual(value, model);
  expect(shared).toEqual(value);
  expect(shared.files[0]).toBe(model.files[0]);
  expect(value.files[0]).not.toBe(model.files[0]);
});

it.each<[unknown, unknown]>([
  [{ a: 1 }, { a: 1, b: 2 }],
  [{ a: undefined }, { b: undefined }],
  [
    { a: 1, b: 1 },
    { b: 1, a: 1 },
  ],
  [[1], [1, undefined]],
  [[], {}],
  [{}, null],
  [new Set([1]), new Set([2])],
  [JSON.parse('{"__proto__":{}}'), {}],
])('keeps %j and %j apart', (a, b) => {
  for (const [value, model] of [
    [a, b],
    [b, a],
  ]) {
    const shared = shareEqual(value, model);
    expect(shared).not.toBe(model);
    expect(shared).toStrictEqual(value);
    expect(JSON.stringify(shared)).toBe(JSON.stringify(value));
  }
});
