import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { wakePodShell } from './wake-pod-shell.ts';

it.each([
  ['wakes the kubelet while no scheduler runs', '', 'annotated\n'],
  ['leaves the mirror pod of a running scheduler as it is', '4711', ''],
])('%s', (_, pids, expected) => {
  const input = `exec 3>&1; kw_pids() { echo ${pids}; }; kubectl() { echo annotated >&3; }
${wakePodShell('kube-scheduler', 'kube-scheduler-cp-1')}`;
  expect(execFileSync('sh', { input, encoding: 'utf8' })).toBe(expected);
});
