import { expect, it } from 'vitest';
import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import { applyWording } from './apply-wording.ts';

function notesFor(node: object, isReady: boolean) {
  const planned = {
    loaded: { cluster: { nodes: [{ name: 'n-1', role: 'worker', ...node }] } },
    refused: [{ id: 'n-1/prepare', why: 'the machine could not be checked' }],
    snapshot: {
      hosts: { 'n-1': { state: 'unreachable' } },
      cluster: { state: 'known', value: { nodes: { 'n-1': { isReady } } } },
    },
  } as unknown as PlannedCluster;
  return applyWording({}).notes!(planned);
}

it('names the hold only for a worker that is down', () => {
  expect(notesFor({}, false)).toEqual([expect.stringMatching(/without n-1, set hold: true/)]);
  expect([notesFor({}, true), notesFor({ isHeld: true }, false), notesFor({ role: 'control-plane' }, false)]).toEqual([
    [],
    [],
    [],
  ]);
});
