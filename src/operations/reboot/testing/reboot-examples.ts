import type { Action } from '../../../actions/action.ts';

export const rebootExamples: readonly Action[] = [
  { kind: 'kubelet-back', node: 'w-1', deadlineSeconds: 300 },
  { kind: 'node-cordon', node: 'w-1', isCordoned: true },
  { kind: 'reboot', bootId: '0f6a1c52-8f0c-4d7a-9b63-0c1d2e3f4a5b', isOptional: true },
  { kind: 'reboots-noted', nodes: [{ node: 'w-1', bootId: '0f6a1c52-8f0c-4d7a-9b63-0c1d2e3f4a5b' }] },
  {
    kind: 'updates-downloaded',
    manager: 'dnf',
    packages: [{ name: 'glibc.x86_64', from: '2.34-1.el9', to: '2.34-2.el9' }],
  },
  { kind: 'updates-installed', manager: 'apt', packages: [{ name: 'libc6', from: '2.36-9', to: '2.36-10' }] },
];
