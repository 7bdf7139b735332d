import { describe, expect, it } from 'vitest';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwbackone', subnet: '10.88.234.0/24', controlPlanes: 1, workers: 0 };

describe('a default cluster of one node', () => {
  const cluster = new UpgradedCluster(LAB, { versions: ['1.36.3', '1.37.3'] });

  it('goes to 1.37', async () => {
    await cluster.apply('1.37.3');
    expect(await cluster.etcds()).toEqual(['3.7.5']);
  });

  it('goes back while its API server crashes, and keeps a write from after the upgrade', async () => {
    await kubectl(cluster.operator, 'create', 'configmap', 'late', '--from-literal=written=by-1.37');
    await cluster.crash('cp-1', 'kube-apiserver');
    await expect.poll(async () => (await cluster.run('status')).exitCode, { timeout: 120_000 }).not.toBe(0);
    cluster.set('kubernetes.version', '1.36.3');
    const refused = await cluster.run('apply', '--yes', '--source', 'go');
    expect([refused.exitCode, refused.stderr]).toEqual([5, expect.stringContaining('--allow downgrade=objects')]);

    await cluster.apply('1.36.3', 'downgrade=objects');
    expect(await kubectl(cluster.operator, 'get', 'configmap', 'late', '-o', 'jsonpath={.data.written}')).toBe(
      'by-1.37',
    );
    expect([await cluster.etcds(), await cluster.complaints('1.36.3')]).toEqual([['3.6.18'], []]);
  });
});
