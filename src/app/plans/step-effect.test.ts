import { expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { goal } from '../../planners/board/step-types.ts';
import { effectOf } from './step-effect.ts';

const data = {
  path: ETCD_DATA,
  what: 'tree',
  existed: false,
  backup: '',
  was: '',
  written: [],
  now: '1',
  digest: '',
} as const;

it.each<[what: string, action: Action, effect: string]>([
  ['a package', { kind: 'packages', manager: 'apt', names: ['socat'], keepOff: [] }, 'none 0'],
  [
    'a unit that restarts',
    { kind: 'unit', unit: 'kubelet.service', want: 'running', inputs: [], onChange: 'restart' },
    'service 0',
  ],
  ['the first control plane', { kind: 'kubeadm-init', node: 'cp-1', config: [] }, 'none 1'],
  ['another control plane', { kind: 'kubeadm-join', node: 'cp-2', role: 'control-plane', config: [] }, 'none 1'],
  ['a worker', { kind: 'kubeadm-join', node: 'w-1', role: 'worker', config: [] }, 'none 0'],
  ['a member that leaves etcd', { kind: 'member-absent', node: 'cp-2', peerURL: 'https://10.0.0.12:2380' }, 'none -1'],
  ['the end of a control plane', { kind: 'node-stopped', units: [], items: [data], others: [] }, 'node -1'],
  ['the end of a worker', { kind: 'node-stopped', units: [], items: [], others: [] }, 'node 0'],
  ['a reboot', { kind: 'reboot', bootId: 'b' }, 'node 0'],
  ['a defragmentation', { kind: 'etcd-defragmented', node: 'cp-1' }, 'service 0'],
  [
    'a member that moves to a control plane',
    { kind: 'etcd-joined', node: 'cp-1', peerURL: 'https://10.0.0.11:2380', servers: [], image: 'etcd', config: [] },
    'none 1',
  ],
])('tells what a step does to the cluster: %s', (_what, action, effect) => {
  const { disruption, etcdMembers } = effectOf({ actions: [goal(action)] });
  expect(`${disruption} ${etcdMembers}`).toBe(effect);
});
