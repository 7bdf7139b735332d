import { expect, it } from 'vitest';
import { toHostId } from '../../plan/plan.ts';
import { CONTROL_PLANES, controlPlanesBut, goal } from '../../planners/board/step-types.ts';
import { StepPools } from './step-pools.ts';

it('gives a half-joined control plane no step of the cluster until it is cleaned', () => {
  const forget = { actions: [goal({ kind: 'member-absent', node: 'cp-2', peerURL: 'https://10.0.0.12:2380' })] };
  const clean = { actions: [goal({ kind: 'kubeadm-reset', node: 'cp-2', endsCluster: false })] };
  const pools = new StepPools(['cp-1', 'cp-2', 'cp-3'].map(toHostId), [forget, clean]);
  pools.noteStart(forget);
  expect(pools.hostsOf(CONTROL_PLANES)).toEqual(['cp-1', 'cp-3']);
  expect(pools.hostsOf(controlPlanesBut('cp-3'))).toEqual(['cp-1']);
  pools.noteStart(clean);
  expect(pools.hostsOf(CONTROL_PLANES)).toEqual(['cp-1', 'cp-2', 'cp-3']);
});
