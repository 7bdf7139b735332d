import { describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { breakEtcdImage } from '../../lab-support/etcd.ts';
import { startKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwetcdone', subnet: '10.88.192.0/24', controlPlanes: 1, workers: 0 };
const [FROM, TO] = [defaultVersion, '1.37.3'] as const;
const [OLD, NEW] = [release(FROM).versions['etcd-patch'], release('1.37.2').versions['etcd-patch']];
const FOLDER = '/srv/etcd';

describe('one node with etcd.dataDir', () => {
  const cluster: UpgradedCluster = new UpgradedCluster(LAB, {
    versions: [FROM, TO],
    prepare: async () => {
      // Lab machines have a mount point there.
      await read(cluster.machine('cp-1'), 'umount /var/lib/etcd');
      cluster.set('controlPlane.etcd.dataDir', FOLDER);
    },
  });
  const onNode = async (shell: string): Promise<string> => (await read(cluster.machine('cp-1'), shell)).trim();

  it('gets the old etcd back if the next minor version does not start', async () => {
    expect([await onNode('readlink /var/lib/etcd'), await cluster.etcds()]).toEqual([FOLDER, [OLD]]);
    cluster.set('kubernetes.version', TO);
    const { onLine, done } = breakEtcdImage(cluster.machine('cp-1'), NEW);
    const words = ['apply', '-f', cluster.file, '--yes', '--source', 'go', '-o', 'json'];
    const { exitCode, stdout } = await startKubewright(words, { onLine }).ended;
    await done();
    expect([exitCode, /.*"step.failed".*/.exec(stdout)?.[0]]).toEqual([
      6,
      expect.stringContaining('cp-1/upgrade-etcd'),
    ]);
    expect(await cluster.etcds()).toEqual([OLD]);
  });

  it('goes to 1.37 and back', async () => {
    await cluster.apply(TO);
    expect([await cluster.etcds(), await cluster.apiServers()]).toEqual([[NEW], [TO]]);
    await cluster.apply(FROM, 'downgrade');
    expect([await cluster.etcds(), await cluster.complaints(FROM)]).toEqual([[OLD], []]);
    expect(await onNode(`readlink /var/lib/etcd; ls ${FOLDER}`)).toBe(`${FOLDER}\nmember`);
  });
});
