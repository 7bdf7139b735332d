import { expect, it } from 'vitest';
import { known } from '../../plan/fact.ts';
import { healthyClusterFacts } from '../testing/healthy-snapshot.ts';
import { readyInput, withMachine } from '../testing/preflight-bare.ts';
import { failedKubeadmChecks } from './kubeadm-check.ts';

it.each([
  ['1.7.27', '1.39.0-rc.0', [{ check: 'ContainerRuntimeVersion', node: 'w-1' }]],
  ['1.7.27', '1.38.0', []],
  ['2.1.4', '1.39.0', []],
])('judges containerd %s for Kubernetes %s', (runtime, to, failed) => {
  const node = { ...healthyClusterFacts.nodes['w-1']!, runtimeVersion: `containerd://${runtime}` };
  const snapshot = { ...readyInput.snapshot, cluster: known({ ...healthyClusterFacts, nodes: { 'w-1': node } }) };
  expect(failedKubeadmChecks({ ...readyInput, snapshot, upgrade: { from: '1.37.2', to, facts: {} } })).toMatchObject(
    failed,
  );
});

it.each([
  ['none', 1],
  ['lxc', 0],
])('counts a failed check of the system only outside of containers: %s', (container, failures) => {
  const input = withMachine('w-1', ({ platform }) => ({ platform: { ...platform, container } }));
  const snapshot = { ...input.snapshot, cluster: known({ ...healthyClusterFacts, nodes: {} }) };
  const kubeadm = known([{ check: 'SystemVerification', why: 'failed to parse kernel config' } as const]);
  const upgrade = { from: '1.36.3', to: '1.37.2', facts: { 'w-1': known({ spaces: [], kubeadm }) } };
  expect(failedKubeadmChecks({ ...input, snapshot, upgrade })).toHaveLength(failures);
});
