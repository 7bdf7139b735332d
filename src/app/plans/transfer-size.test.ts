import { expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import { toHostId } from '../../plan/plan.ts';
import { goal, type DeployStep } from '../../planners/board/step-types.ts';
import { sha256 } from '../../util/sha256.ts';
import { transferSize } from './transfer-size.ts';

const program = (name: string): Action => ({
  kind: 'program',
  path: `/bin/${name}`,
  version: '1',
  blob: { artifact: name, sha256: sha256(name), sizeBytes: 100 },
});

function step(node: string, ...names: readonly string[]): DeployStep {
  return {
    id: `${node}/x`,
    title: 'x',
    why: 'x',
    on: { hostId: toHostId(node) },
    needs: [],
    provides: [],
    gates: [],

    actions: names.map((name) => goal(program(name))),
  };
}

it('counts each file once for the workstation, and once for each further node', async () => {
  const steps = [step('cp-1', 'a', 'b'), step('cp-1', 'a'), step('w-1', 'a')];
  expect(await transferSize({ steps }, async ({ sizeBytes }) => sizeBytes)).toEqual({
    sendsBytes: 200,
    sharesBytes: 100,
  });
  expect(await transferSize({ steps: [step('cp-1')] }, async () => 1)).toEqual({ sendsBytes: 0, sharesBytes: 0 });
});
