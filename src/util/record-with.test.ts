import fc from 'fast-check';
import { expect, it } from 'vitest';
import { recordWith } from './record-with.ts';

type Entries = Readonly<Record<string, object>>;

const anyKey = fc.constantFrom('a', 'b', 'c', '7', 'state', 'constructor', '__proto__');

it('reads like a copy, in whatever order versions are changed and read', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(), anyKey, fc.nat()), { size: 'medium' }), (changes) => {
      const pairs: (readonly [Entries, Entries])[] = [[{ b: {} }, { b: {} }]];
      for (const [changed, key, read] of changes) {
        const [record, copy] = pairs[changed % pairs.length]!;
        const value = { number: pairs.length };
        pairs.push([recordWith(record, key, value), { ...copy, [key]: value }]);
        const [actual, wanted] = pairs[read % pairs.length]!;
        expect([key in actual, actual[key]]).toEqual([key in wanted, wanted[key]]);
        expect(JSON.stringify(actual)).toBe(JSON.stringify(wanted));
      }
    }),
  );
});

it('rejects writes, which would change other versions too', () => {
  const record = recordWith({ a: {} }, 'b', {});
  const accepted = [Reflect.set(record, 'a', {}), Reflect.set(record, 'c', {}), Reflect.deleteProperty(record, 'a')];
  expect(accepted).toEqual([false, false, false]);
});
