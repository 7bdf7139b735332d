import { beforeAll, describe, expect, it } from 'vitest';
import { listDamages, type Damage } from '../../lab-support/damage/list-damages.ts';
import { leaveKeepsakes, tryDamage, type Ward } from '../../lab-support/damage/try-damage.ts';
import { sharedCluster } from '../../lab-support/shared-cluster.ts';

describe('a driver that follows next: without knowing the damage', () => {
  let ward: Ward;
  let damages: readonly Damage[];

  beforeAll(async () => {
    const { clusterFile, machines } = sharedCluster();
    ward = { clusterFile, machines };
    damages = await listDamages(ward.machines);
    await leaveKeepsakes(ward);
  });

  it.each([
    ['change the selector of Service kube-dns', 'has no endpoints'],
    ['w-1: garble /var/lib/kubelet/cpu_manager_state', 'kubelet is crash-looping on w-1'],
    ['delete /var/lib/etcd/member', 'etcd '],
  ])('repairs: %s', async (wanted, cause) => {
    let output = '';
    const tried = await tryDamage(
      damages.find(({ name }) => name.endsWith(wanted))!,
      ward,
      (text) => (output = text),
    );
    expect(tried, output).toMatchObject({
      result: 'repaired',
      faults: [],
      cause: expect.stringContaining(cause) as string,
    });
  });
});
