import { expect, it } from 'vitest';
import { EditedCluster } from '../../lab-support/edited-cluster.ts';

const cluster = new EditedCluster();

it('a kubelet changes to the static CPU policy and back', async () => {
  const policy = (): Promise<string> => cluster.on('w-1', 'cat /var/lib/kubelet/cpu_manager_state');
  const config = { cpuManagerPolicy: 'static', reservedSystemCPUs: '0' };
  await cluster.apply({ nodes: { 'w-1': { kubelet: { config } } } });
  expect(await policy()).toContain('"policyName":"static"');
  await cluster.apply({});
  expect(await policy()).toContain('"policyName":"none"');
});
