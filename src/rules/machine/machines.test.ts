import { expect, it } from 'vitest';
import { withNode } from '../testing/broken-inputs.ts';
import { nodePressure } from './machines.ts';

it.each([
  ['DiskPressure', 'df -h'],
  ['MemoryPressure', 'add memory'],
  ['PIDPressure', 'kernel.pid_max'],
  ['NetworkUnavailable', 'kubectl patch node w-1 '],
] as const)('%s has its own advice', (pressure, words) =>
  expect(nodePressure.check(withNode('w-1', { pressures: [pressure] })).findings[0]?.fix).toContain(words),
);
