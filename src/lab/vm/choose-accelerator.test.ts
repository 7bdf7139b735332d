import { expect, it } from 'vitest';
import { hasVirtualization } from './choose-accelerator.ts';

it.each([
  ['flags\t\t: fpu vmx sse2\n', true],
  ['flags\t\t: fpu sse2 svm\n', true],
  ['flags\t\t: fpu svm_lock hypervisor\nvmx flags\t: vnmi\n', false],
])('finds the instructions for virtual machines in %j: %s', (cpuinfo, expected) => {
  expect(hasVirtualization(cpuinfo)).toBe(expected);
});
