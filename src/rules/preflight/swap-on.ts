import { defineMachineRule } from './preflight-rule.ts';

export const swapOn = defineMachineRule({
  code: 'swap-on',
  severity: 'warning',
  title: 'swap is on',
  why:
    'pods do not use swap. But etcd, the API server and the kubelet answer late when they are swapped out, ' +
    'so the leader changes and nodes seem lost',
  fix: 'set spec.machines.swap: disable, so that kubewright turns it off. Or continue with --allow, and keep it',
  judgeMachine: ({ host: { platform } }, { wide }) => {
    if (platform.container !== 'none' || wide.machines?.swap === 'disable') return [];
    return platform.isSwapOn ? ['/proc/swaps lists a device'] : [];
  },
});
