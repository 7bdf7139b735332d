import { expect, it } from 'vitest';
import { SNAPSHOT_DIR, SNAPSHOT_STATE } from '../../src/shell/remote-paths.ts';
import { ask, askEach } from '../lab-support/on-machine.ts';
import { isControlPlane, sharedCluster } from '../lab-support/shared-cluster.ts';

it('each control plane of a new cluster takes a snapshot by itself', async () => {
  const controlPlanes = sharedCluster().machines.filter(isControlPlane);
  const shell = `cat ${SNAPSHOT_STATE}; ls ${SNAPSHOT_DIR} | grep -c '^etcd-.*[.]db$'`;
  const states = async () => [
    ...(await askEach(controlPlanes, async (each) => (await ask(each, shell)).stdout)).values(),
  ];
  await expect.poll(states, { timeout: 180_000, interval: 2000 }).toEqual(controlPlanes.map(() => 'ok\n1\n'));
});
