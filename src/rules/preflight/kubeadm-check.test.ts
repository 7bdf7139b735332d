import { expect, it } from 'vitest';
import { known } from '../../plan/fact.ts';
import { healthyClusterFacts } from '../testing/healthy-snapshot.ts';
import { readyInput } from '../testing/preflight-bare.ts';
import { failedKubeadmChecks } from './kubeadm-check.ts';

it.each([
  ['1.7.27', '1.38.0-rc.0', [{ check: 'ContainerRuntimeVersion', node: 'w-1' }]],
  ['1.7.27', '1.37.3', []],
  ['2.1.4', '1.38.0', []],
])('judges containerd %s for Kubernetes %s', (runtime, to, failed) => {
  const node = { ...healthyClusterFacts.nodes['w-1']!, runtimeVersion: `containerd://${runtime}` };
  const snapshot = { ...readyInput.snapshot, cluster: known({ ...healthyClusterFacts, nodes: { 'w-1': node } }) };
  expect(failedKubeadmChecks({ ...readyInput, snapshot, upgrade: { from: '1.37.2', to, facts: {} } })).toMatchObject(
    failed,
  );
});
