import { expect } from 'vitest';
import { compareVersions } from '../../../src/model/kubernetes-version.ts';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { breakEtcdImage, etcdctl } from '../../lab-support/etcd.ts';
import { complaintOf } from '../../lab-support/kubewright.ts';
import { live } from '../../lab-support/lives/live.ts';
import type { LivingCluster } from '../../lab-support/lives/living-cluster.ts';
import type { Operation } from '../../lab-support/lives/operation.ts';
import { create } from '../../lab-support/lives/operations/nodes.ts';
import { eventsOf } from '../../lab-support/run-events.ts';

const USUAL = release(defaultVersion).versions['etcd-patch'];
/** The first plan builds it. */
const OTHER = '3.6.18';
const longestPauseSeconds = 5;

async function expectMembers(cluster: LivingCluster, version: string): Promise<void> {
  const status = await etcdctl(cluster.machine('cp-1'), 'endpoint status --cluster -w json');
  expect(status.match(/(?<="version":")[^"]+/g)).toEqual([version, version, version]);
}

const change = (from: string, version: string): Operation => ({
  name: `etcd goes from ${from} to ${version}`,
  command: 'apply',
  prepare: async (cluster) => {
    await expectMembers(cluster, from);
    cluster.set({ controlPlane: { etcd: { version } } });
    const check = async (): Promise<void> => {
      await expectMembers(cluster, version);
      const snapshots = await cluster.onEach(cluster.controlPlanes, 'ls /var/lib/kubewright/snapshots || :');
      expect(snapshots.join()).toContain(`before-${version}-patch-etcd-${from}.db`);
    };
    const allowed = compareVersions(version, from) < 0 ? ['--allow', 'downgrade'] : [];
    return { words: ['--yes', ...allowed], longestPauseSeconds, check };
  },
});

const broken: Operation = {
  name: 'a broken image stops at one member, which comes back',
  command: 'apply',
  prepare: async (cluster) => {
    const others = () => cluster.onEach(cluster.controlPlanes.slice(1), 'pidof etcd');
    const [before, undo] = [await others(), cluster.set({ controlPlane: { etcd: { version: OTHER } } })];
    const breaking = breakEtcdImage(cluster.machine('cp-1'), OTHER);
    const end = await cluster.start(['apply', '--yes'], breaking.onLine).ended;
    await breaking.done();
    const failed = eventsOf(end.stdout).flatMap((event) => (event.type === 'step.failed' ? event.step : []));
    expect([end.exitCode, failed], complaintOf('apply', end)).toEqual([6, ['cp-1/upgrade-etcd']]);
    await expectMembers(cluster, USUAL);
    undo();
    return { words: ['--yes'], longestPauseSeconds, check: async () => expect(await others()).toEqual(before) };
  },
};

const operations = [create(['cp-1', 'cp-2', 'cp-3', 'w-1']), change(USUAL, OTHER), change(OTHER, USUAL), broken];

live({
  name: 'etcd-patch',
  lab: { name: 'kwetcd', subnet: '10.88.197.0/24', controlPlanes: 3, workers: 1 },
  stages: operations.map((operation) => [{ ...operation, isInterruptible: false }]),
});
