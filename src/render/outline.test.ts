import { expect, it } from 'vitest';
import type { PlanJson } from '../contract/plan.ts';
import { paintFor } from './paint.ts';
import { renderOutline } from './summary.ts';

it('an outline shows proofs, but no barriers', () => {
  const step = (title: string, gates: readonly string[]) => ({ title, on: { lane: 'w-1' }, actions: [], gates });
  const steps = [step('verify its identity', ['it has its own identity']), step('wait for 40 earlier steps', [])];
  const outline = renderOutline({ cluster: 'demo', steps } as unknown as PlanJson, paintFor(false));
  expect(outline).toContain('verify its identity');
  expect(outline).not.toContain('wait for');
});
