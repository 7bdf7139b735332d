import { expect, it } from 'vitest';
import { servingRequestsSection, withServingRequests } from './serving-requests.ts';
import { nodeFact } from './testing/fact-arbitraries.ts';

const nodes = { 'w-1': nodeFact('w-1', {}), 'w-2': nodeFact('w-2', {}) };
const lineOf = (user: string, name: string, conditions = '', second = '1'): string =>
  `system%3Anode%3A${user}|2026-01-01T00:00:0${second}Z|${name}|${conditions}`;
const stateOf = (...lines: readonly string[]) =>
  withServingRequests(nodes, lines.join('\n'))['w-1']?.servingRequest?.state;

it.each([
  ['pending', lineOf('w-1', 'csr-a')],
  ['denied', lineOf('w-1', 'csr-a', 'Denied')],
  [undefined, lineOf('w-1', 'csr-a', 'Approved')],
  [undefined, lineOf('w-2', 'csr-a')],
  [undefined, 'system%3Aserviceaccount%3Aa%3Aw-1|2026-01-01T00:00:01Z|csr-a|'],
  [undefined, ''],
])('finds the request of w-1 %s: %s', (state, line) => expect(stateOf(line)).toBe(state));

it('leaves requests of nodes that the cluster does not have', () =>
  expect(withServingRequests(nodes, lineOf('w-9', 'csr-a'))).toEqual(nodes));

it('prints the newest request of each node only', () => {
  const lines = [lineOf('w-1', 'csr-a', 'Approved', '9'), lineOf('w-1', 'csr-z'), lineOf('w-2', 'csr-b')];
  const printed = servingRequestsSection.print(lines);
  expect(printed.trim().split('\n').toSorted()).toEqual([lines[0], lines[2]]);
});
