import { describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwlate', subnet: '10.88.237.0/24', controlPlanes: 3, workers: 0 };
const ABORT_WITH_FLAG = `systemd-run -q sh -c 'while sleep 0.5; do pkill -ABRT -f "^kube-apiserver .*--event-ttl"; done'`;

describe('three control planes that crash after a rollout has ended', () => {
  const cluster = new UpgradedCluster(LAB, { versions: [defaultVersion] });
  async function fails(): Promise<void> {
    await expect.poll(async () => (await cluster.run('verify')).exitCode, { timeout: 120_000 }).not.toBe(0);
  }

  it('get the old flags back, although the last two API servers are down', async () => {
    cluster.set('controlPlane.apiServer.extraArgs.event-ttl', '2h');
    await cluster.apply(defaultVersion);
    for (const name of ['cp-2', 'cp-3']) await read(cluster.machine(name), ABORT_WITH_FLAG);
    await fails();
    await cluster.write(defaultVersion);
    await cluster.apply(defaultVersion);
    expect(await cluster.complaints(defaultVersion)).toEqual([]);
  });

  it('get another patch release of etcd, although all members are down, and keep their data', async () => {
    const { etcd } = release(defaultVersion).versions;
    await kubectl(cluster.operator, 'create', 'configmap', 'late', '--from-literal=is=kept');
    for (const { name } of cluster.controlPlanes) await cluster.crash(name, 'etcd');
    await fails();
    cluster.set('controlPlane.etcd.version', etcd);
    await cluster.apply(defaultVersion);
    expect(await kubectl(cluster.operator, 'get', 'configmap', 'late', '-o', 'jsonpath={.data.is}')).toBe('kept');
    expect([await cluster.etcds(), await cluster.complaints(defaultVersion)]).toEqual([[etcd, etcd, etcd], []]);
  });
});
