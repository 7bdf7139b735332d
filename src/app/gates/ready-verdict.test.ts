import { expect, it } from 'vitest';
import { nodeFact } from '../../facts/testing/fact-arbitraries.ts';
import { readyVerdict } from './ready-verdict.ts';

it('opens for a node that is Ready', () =>
  expect(readyVerdict('w-3', nodeFact('w-3', { isReady: true }))).toEqual({ open: true }));

it.each([
  [nodeFact('w-3', { isReady: false, lacksNetwork: true }), 'its network plugin is not ready'],
  [nodeFact('w-3', { isReady: false, isSilent: true }), 'its kubelet has stopped reporting'],
  [nodeFact('w-3', { isReady: false }), 'its kubelet reports a problem'],
  [undefined, 'the cluster has no such node'],
])('waits, and names the node and the reason: %#', (fact, reason) =>
  expect(readyVerdict('w-3', fact)).toMatchObject({
    open: false,
    mayOpen: true,
    why: `the new node w-3 cannot take pods: ${reason}`,
  }),
);
