import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { recordWith, recordWithout } from './record-with.ts';

type Entries = Readonly<Record<string, object>>;

const anyKey = fc.constantFrom('a', 'b', 'c', '7', 'state', 'constructor', '__proto__');

it('reads like a copy, in whatever order versions are changed and read', async () => {
  await fc.assert(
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

it('reads like a copy after removals too, and keeps the order of each version', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(), anyKey, fc.boolean()), { size: 'medium' }), (changes) => {
      const first = { a: {}, b: {}, c: {} };
      const made: { record: Entries; copy: Entries; keys: string[] }[] = [
        { record: first, copy: first, keys: Object.keys(first) },
      ];
      for (const [changed, key, isRemoved] of changes) {
        const before = made[changed % made.length]!;
        const value = { number: made.length };
        const others = Object.fromEntries(Object.entries(before.copy).filter(([other]) => other !== key));
        const record = isRemoved ? recordWithout(before.record, key) : recordWith(before.record, key, value);
        const copy: Entries = isRemoved ? others : { ...others, [key]: value };
        expect([key in record, record[key]]).toEqual([key in copy, copy[key]]);
        made.push({ record, copy, keys: Object.keys(record) });
      }
      for (const { record, copy, keys } of made) {
        expect(new Map(Object.entries(record))).toEqual(new Map(Object.entries(copy)));
        expect(Reflect.ownKeys(record)).toEqual(keys);
      }
    }),
  );
});

it('rejects writes, which would change other versions too', () => {
  const record = recordWith({ a: {} }, 'b', {});
  const accepted = [Reflect.set(record, 'a', {}), Reflect.set(record, 'c', {}), Reflect.deleteProperty(record, 'a')];
  expect(accepted).toEqual([false, false, false]);
});
