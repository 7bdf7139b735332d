import { expect, it, vi } from 'vitest';
import { SILENT } from '../../../app/consents/consents.ts';
import { pollClockOf } from '../../../app/run/poll-clock.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import type { Flaws } from '../../../facts/damage/flaws.ts';
import { printOwnEtcd, type OwnEtcdFacts } from '../../../facts/own-etcd/own-etcd.ts';
import { printFileHealth } from '../../../facts/testing/damage-answers.ts';
import { encoded } from '../../../facts/testing/recorded-answers.ts';
import { topicIn } from '../../../facts/testing/topic-in.ts';
import type { Host } from '../../../hosts/host.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { applyOn, carryOut, loadedOf, never } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import { ownEtcdOf } from '../../../sim/sim-own-etcd.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { goOn } from '../../../sim/testing/go-on.ts';
import { planClusterRecovery } from './plan-cluster-recovery.ts';

vi.setConfig({ testTimeout: 300_000 });
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** What a machine answers beyond the simulation. */
interface Illness {
  readonly inspection?: Readonly<Record<string, string>>;
  readonly etcd?: Partial<OwnEtcdFacts>;
  readonly flaws?: Flaws;
}

const nodeWith = (line: string, age = 900): string => `age|kubelet.service|${age}\n${line}\nnow|1000`;
const CRASH = 'container|etcd|CONTAINER_EXITED|2|Error|1970-01-01T00:16:00Z|1970-01-01T00:16:01Z|panic: bad page';
const WAITS = nodeWith('age|etcd|90\ncontainer|etcd|CONTAINER_RUNNING|0||1970-01-01T00:15:00Z||no leader');
const WORKS = nodeWith('works|etcd\nworks|kube-apiserver\nworks|kube-controller-manager\nworks|kube-scheduler');
const ENDING: Illness = {
  inspection: { node: nodeWith(CRASH), snapshots: '/var/lib/kubewright/snapshots/etcd-one.db 9 500' },
};
const EMPTY: Illness = {
  inspection: { node: WORKS, bindings: 'cluster-admin', login: '403' },
  etcd: {
    log: { memberId: 'e1', clusterId: 'e2', term: 9, committed: 9999, last: 9999 },
    ...{ isAnswering: true, hasLeader: true, members: [{ id: 'e1', name: 'cp-1', isLearner: false }] },
    upstreams: [{ name: 'cp-1', isReady: true, seconds: 60 }],
  },
};

/** The simulation has no inspection. A stopped kubelet stands for a member that does not take part. */
function damage(ill: Readonly<Record<string, Illness>>) {
  const world = copyWorld(deployed, cluster);
  world.deeds.push(...deployed.deeds);
  for (const name of Object.keys(ill)) world.machine(name).stop('kubelet.service');
  settleWorld(world);
  const answering = (name: string, host: Host): Host => ({
    ...host,
    read: async (script, options) => {
      const { inspection = { node: WAITS }, etcd, flaws = {} } = ill[name] ?? {};
      if (topicIn(options).id === 'inspection') return encoded(inspection);
      const more = encoded({
        filehealth: printFileHealth({ flaws, marks: ['installed'] }),
        ownetcd: printOwnEtcd({ ...ownEtcdOf(world, world.machine(name)), ...etcd }),
      });
      const answer = await host.read(script, options);
      return answer.startsWith('{') ? JSON.stringify({ ...JSON.parse(answer), ...JSON.parse(more) }) : answer;
    },
  });
  const onProgress = (line: string): number => world.said.push(line);
  const context = { signal: never(), onProgress, purpose: SILENT, dead: [], clock: pollClockOf(world.clock) };
  const recover = () =>
    carryOut(world, ({ fleet }) => {
      const hosts = new Map([...fleet].map(([name, host]) => [name, answering(name, host)]));
      return world.clock.drive(planClusterRecovery(loaded, { ...context, fleet: hosts }));
    });
  return { world, recover };
}

it.each([
  ['is crash-looping', ENDING],
  ['has started without the data of the cluster', EMPTY],
])('continues without a member that %s, and apply joins both damaged ones again', async (words, illness) => {
  const { world, recover } = damage({ 'cp-1': illness, 'cp-2': ENDING });
  const { outcome, planned } = await recover();
  expect(outcome).toMatchObject({ exitCode: 0 });
  expect(planned).toMatchObject({ survival: { survivor: { name: 'cp-3' }, others: ['cp-1', 'cp-2'], lost: [] } });
  expect(world.said).toEqual(expect.arrayContaining([`cp-1: etcd ${words}`, 'cp-2: etcd says: panic: bad page']));
  expect(await goOn(world, loaded)).toEqual([]);
  expect(world.cluster!.members.map(({ name }) => name).toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3']);
});

it('advises the newest snapshot if no member has usable data', async () => {
  await expect(
    damage({ 'cp-1': EMPTY, 'cp-2': { inspection: { node: nodeWith(CRASH) } }, 'cp-3': ENDING }).recover(),
  ).rejects.toMatchObject({
    message: 'no control plane that can be reached has usable data of etcd; nothing was changed',
    hint: expect.stringMatching(/^run kubewright restore cp-3:etcd-one --allow restore=.* -f cluster.yaml, /) as string,
  });
});

it('keeps the data of a member that ends because of a damaged file', async () => {
  const withoutKey = { ...ENDING, flaws: { '/etc/kubernetes/pki/etcd/peer.key': 'empty' } } as const;
  await expect(damage({ 'cp-1': withoutKey, 'cp-2': ENDING }).recover()).rejects.toMatchObject({
    message: 'etcd is crash-looping on cp-1; nothing was changed',
    details: expect.arrayContaining(['/etc/kubernetes/pki/etcd/peer.key is empty']) as unknown,
  });
});

it('does not count a member as good before it has started', async () => {
  const justBooted = { inspection: { node: nodeWith(CRASH, 5) } };
  await expect(damage({ 'cp-1': justBooted, 'cp-2': ENDING }).recover()).rejects.toThrow(
    'etcd does not answer on cp-1, and kubewright cannot tell whether its data is usable',
  );
});

it('says at once that the API rejects admin.conf', async () => {
  const inspection = { node: WORKS, bindings: 'cluster-admin\nkubeadm:node-proxier', login: '403' };
  const rejecting = { inspection, etcd: { isAnswering: true, hasLeader: true } };
  const { world, recover } = damage({ 'cp-1': rejecting, 'cp-2': rejecting, 'cp-3': rejecting });
  await expect(recover()).rejects.toMatchObject({
    message: 'the API works, but administrators have lost their rights; nothing was changed',
    hint: expect.stringContaining('kubewright apply --allow admin-binding=') as string,
  });
  expect(world.said.join()).not.toContain('Looking again');
});
