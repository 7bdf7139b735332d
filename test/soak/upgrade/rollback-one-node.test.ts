import { describe, expect, it } from 'vitest';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwbackone', subnet: '10.88.234.0/24', controlPlanes: 1, workers: 0 };

describe('a default cluster of one node', () => {
  const cluster = new UpgradedCluster(LAB, { versions: ['1.36.3', '1.37.3'] });

  it('goes to 1.37 and back', async () => {
    await cluster.apply('1.37.3');
    expect(await cluster.etcds()).toEqual(['3.7.3']);
    await cluster.apply('1.36.3', 'downgrade');
    expect([await cluster.etcds(), await cluster.complaints('1.36.3')]).toEqual([['3.6.16'], []]);
  });
});
