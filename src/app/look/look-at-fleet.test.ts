import { expect, it } from 'vitest';
import { bareHost } from '../../facts/bare-host.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { FORMER_IDS_FILE } from '../../facts/decisions/replaced-etcd.ts';
import type { FileFact, HostFacts } from '../../facts/host-facts.ts';
import { ADMIN_CONF, manifestPath } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { known } from '../../plan/fact.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { refuseDisputed } from '../refusals/refuse-disputed.ts';
import { readingHost } from '../testing/reading-host.ts';
import { lookAtFleet } from './look-at-fleet.ts';

const file = (text = ''): FileFact => ({
  type: 'file',
  sha256: '',
  sizeBytes: 1,
  mode: '600',
  owner: 'root:root',
  text,
});

const controlPlane = (name: string, formerId: string | undefined): HostFacts => ({
  ...bareHost(name),
  hasEtcdData: true,
  files: {
    [ADMIN_CONF]: file(),
    [manifestPath('kube-apiserver')]: file(),
    ...(name === 'cp-3' && formerId !== undefined && { [FORMER_IDS_FILE]: file(`${formerId}\n`) }),
  },
});

const member = (id: string, name: string) => ({
  id,
  name,
  peerURLs: [],
  clientURLs: [],
  isLearner: false,
  isHealthy: true,
  isLeader: false,
});
const OLD = [member('a1', 'cp-1'), member('a2', 'cp-2'), member('a3', 'cp-3')];

/** cp-3 has continued alone, and answers last. The others have the old members. */
function look(names: readonly string[], formerId?: string) {
  const viewOf = (via: HostId): Pick<ClusterFacts, 'via' | 'etcdMembers'> => ({
    via,
    etcdMembers: known(via === 'cp-3' ? [member('b3', 'cp-3')] : OLD),
  });
  return lookAtFleet({
    fleet: new Map(names.map((name) => [toHostId(name), readingHost(name, () => '')])),
    controlPlanes: names.map(toHostId),
    readHost: (hostId) => Promise.resolve(known(controlPlane(hostId, formerId))),
    readCluster: (hostId) => Promise.resolve(known(viewOf(hostId))),
    signal: new AbortController().signal,
  });
}

const ALL = ['cp-1', 'cp-2', 'cp-3'];

it.each([
  ['has replaced that etcd cluster', 'a3', 'cp-3'],
  ['has replaced none', undefined, 'cp-1'],
  ['has replaced another one', 'c3', 'cp-1'],
  ['claims the ID of another member', 'a2', 'cp-1'],
])('asks the right control plane if one %s', async (_name, formerId, via) => {
  expect((await look(ALL, formerId)).cluster).toMatchObject({ value: { via } });
});

it('has no spare that a recovery has left behind', async () => {
  expect([(await look(ALL)).spares, (await look(ALL, 'a3')).spares]).toEqual([['cp-2', 'cp-3'], []]);
});

async function refusalOf(names: readonly string[], formerId?: string): Promise<() => void> {
  const { hosts } = await look(names, formerId);
  const snapshot = { hosts, cluster: (await look(['cp-3'])).cluster } as Snapshot;
  return () =>
    refuseDisputed(
      names.map((name) => ({ name, role: 'control-plane' })),
      snapshot,
    );
}

it('rejects changes while lost members may have a quorum next to a restored etcd cluster', async () => {
  expect(await refusalOf(ALL, 'a3')).toThrow(
    expect.objectContaining({ code: 'refused', hint: expect.stringContaining('reset --node cp-1 --node cp-2') }),
  );
});

it('lets one such member join again, and all after a forced start, which ends them', async () => {
  expect(await refusalOf(['cp-2', 'cp-3'], 'a3')).not.toThrow();
  expect(await refusalOf(ALL)).not.toThrow();
});
