import type { Action } from '../../action.ts';

const node = 'w-1';
const taint = (key: string, value = '') => ({ key, value, effect: 'NoSchedule' });
const MANY_NODES = Array.from({ length: 3000 }, (_, index) => `worker-of-a-large-cluster-${index}`);
const NO_SETTINGS = { kind: 'node-settings', node, labels: {}, taints: [], dropLabels: [], dropTaints: [] } as const;

/**
 * Every form of an edit, in an order in which each action changes something. At the start, the nodes `w-1` and `w-2`,
 * kubewright's ConfigMap and the bootstrap token `abcdef` exist.
 */
export const editExamples: readonly Action[] = [
  { kind: 'entry-recorded', entry: 'highest-version', text: '1.37.2' },
  { kind: 'entry-recorded', entry: 'highest-version', text: '' },
  { kind: 'departed-nodes', nodes: { 'w-7': '10.0.0.27', 'w-8': '10.0.0.28' } },
  { kind: 'departed-nodes', nodes: { 'w-8': '10.0.0.28' } },
  { kind: 'kubelet-addresses', addresses: { [node]: '10.0.0.21', 'w-2': '10.0.0.22' }, approver: 'approver.service' },
  { kind: 'kubelet-addresses', addresses: { [node]: '10.0.0.21' }, former: ['w-2'] },
  // Too long for an argument.
  { kind: 'kubelet-addresses', addresses: Object.fromEntries(MANY_NODES.map((name) => [name, '10.0.0.29'])) },
  { kind: 'settings-back', node, labels: {}, taints: [taint('first')] },
  { kind: 'settings-kept', node, labels: { rack: 'a' }, taints: [taint('gpu', 'yes')] },
  { kind: 'settings-kept', node: 'w-2', labels: { rack: 'b' }, taints: [] },
  { kind: 'settings-back', node, labels: { rack: 'a' }, taints: [taint('gpu', 'yes')] },
  { ...NO_SETTINGS, labels: { disk: 'ssd', old: '' }, taints: [taint('team', 'a')] },
  { ...NO_SETTINGS, labels: { disk: 'hdd' }, taints: [taint('team')], dropLabels: ['old'] },
  { ...NO_SETTINGS, dropLabels: ['disk'], dropTaints: ['team:NoSchedule'], dropsAnnotations: true },
  { kind: 'control-plane-marked', node },
  { kind: 'control-plane-schedulable', node, isSchedulable: true },
  { kind: 'control-plane-schedulable', node, isSchedulable: false },
  { kind: 'commands-due', node, isDue: true },
  { kind: 'commands-due', node, isDue: true, isPartly: true },
  { kind: 'commands-due', node, isDue: false },
  { kind: 'kube-proxy-due', mode: 'nftables' },
  { kind: 'kube-proxy-switched', node },
  { kind: 'node-cordon', node, isCordoned: true },
  { kind: 'node-cordon', node, isCordoned: false },
  { kind: 'tokens-absent', ids: ['abcdef', 'ghijkl'] },
  { kind: 'node-absent', node: 'w-2', isForGood: true },
  { kind: 'adoption-state', state: 'finished' },
  { kind: 'adoption-state', state: 'none' },
];
