import { expect, it } from 'vitest';
import { expectedConflicts } from './expected-conflicts.ts';

it('names the fields of other managers that get another value', () => {
  const item = { '.': {}, 'f:name': {}, 'f:size': {} };
  const items = { 'k:{"name":"a"}': item, 'k:{"name":"b"}': item };
  const managedFields = [
    { manager: 'helm', fieldsV1: { 'f:own': {} } },
    { manager: 'operator', fieldsV1: { 'f:same': {}, 'f:gone': {}, 'f:whole': {}, 'f:items': items } },
  ];
  const [a, b] = ['a', 'b'].map((name) => ({ name, size: 1 }));
  const live = { metadata: { managedFields }, own: 1, same: 1, gone: 1, whole: [1], items: [a, b] };
  const merged = { own: 2, same: 1, added: 1, whole: [1, 2], items: [{ ...b, size: 2 }, a] };
  expect(expectedConflicts(live, merged, 'helm')).toEqual([
    { field: '.whole', manager: 'operator' },
    { field: '.items[name="b"].size', manager: 'operator' },
  ]);
});
