import { describe, expect, it } from 'vitest';
import { SET_ASIDE } from '../../../../actions/kinds/node-set-aside.ts';
import type { FileFact, HostFacts } from '../../../../facts/host-facts.ts';
import { CLUSTER_CA, KUBELET_CONF } from '../../../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../../../facts/snapshot.ts';
import { known, unknown } from '../../../../plan/fact.ts';
import { toHostId } from '../../../../plan/plan.ts';
import { bareMachines } from '../../../../planners/testing/deploy-input.ts';
import { clusterOf, plainEntry } from '../../../../planners/testing/any-cluster.ts';
import { JOIN_MARK, RESTORE_MARK } from '../../../../shell/remote-paths.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import { judgeMachines } from './judge-machines.ts';

const [CA, ANOTHER, ID] = ['a', 'b', 'c'].map((letter) => letter.repeat(64)) as [string, string, string];
const cluster = clusterOf(plainEntry);
const loaded = { path: 'cluster.yaml', cluster } as LoadedCluster;
const backup = { id: ID, objects: { uid: 'u1' }, manifest: { authority: CA, etcd: { clusterId: 'c1' } } };
const bare = bareMachines(cluster);

const file = (sha256: string, text = ''): FileFact => ({
  type: 'file',
  sha256,
  sizeBytes: 1,
  mode: '644',
  owner: 'root:root',
  text,
});
const member = (name: string) => ({ id: name, name, isLearner: false });

/** Bare machines with these additional facts. */
function seen(hosts: Readonly<Record<string, Partial<HostFacts>>>): Snapshot {
  const changed = Object.entries(hosts).map(([name, facts]) => {
    const host = bare.hosts[toHostId(name)];
    if (host?.state !== 'known') throw new Error(`there is no ${name}`);
    return [name, known({ ...host.value, ...facts, files: { ...host.value.files, ...facts.files } })] as const;
  });
  return { hosts: { ...bare.hosts, ...Object.fromEntries(changed) }, cluster: unknown('no answer') };
}

const node = (authority: string, more: Partial<HostFacts> = {}): Partial<HostFacts> => ({
  ...more,
  files: { [KUBELET_CONF]: file('k'), [CLUSTER_CA]: file(authority), ...more.files },
});
const etcd = (hasLeader: boolean, ...members: readonly string[]): Partial<HostFacts> => ({
  hasEtcdData: true,
  ownEtcd: { sizeBytes: 1, freeBytes: 1, isAnswering: true, hasLeader, members: members.map(member), upstreams: [] },
});
const judge = (hosts: Parameters<typeof seen>[0], dead?: readonly string[]) =>
  judgeMachines(loaded, backup, seen(hosts), dead);

describe('a backup meets', () => {
  it('bare machines, or those where it was begun', () => {
    expect(judge({})).toBe('bare');
    expect(judge({ 'cp-1': { files: { [RESTORE_MARK]: file('m', ID) } }, 'cp-2': node(CA) })).toBe('begun');
  });

  it('its own cluster, and saves etcd where it has a leader', () => {
    expect(
      judge({ 'cp-1': node(CA, etcd(false, 'cp-1')), 'cp-2': node(CA, etcd(true, 'cp-1', 'cp-2')), 'w-1': node(CA) }),
    ).toEqual({
      nodes: ['cp-1', 'cp-2', 'w-1'],
      savedOn: 'cp-2',
      outside: [],
      hasOtherCa: false,
    });
  });

  it.each([
    ['a rotation has replaced the CA', [ANOTHER, ANOTHER], true],
    ['the CA file of one control plane is damaged', [ANOTHER, CA], false],
  ] as const)('its own cluster, in which %s', (_what, [first, second], hasOtherCa) => {
    const { ownEtcd } = etcd(true, 'cp-1', 'cp-2');
    const same = { hasEtcdData: true, ownEtcd: { ...ownEtcd, log: { clusterId: 'c1' } } } as Partial<HostFacts>;
    expect(judge({ 'cp-1': node(first, same), 'cp-2': node(second, same) })).toMatchObject({ hasOtherCa });
  });

  it('a cluster that another run has begun to set aside', () => {
    const half = { [KUBELET_CONF]: file('k'), [JOIN_MARK]: file('') };
    expect(
      judge({ 'cp-1': { files: { [RESTORE_MARK]: file('m', SET_ASIDE) } }, 'cp-2': { files: half } }),
    ).toMatchObject({ nodes: ['cp-2'], savedOn: undefined, hasOtherCa: false });
  });

  it.each([
    ['another cluster', { 'cp-1': node(ANOTHER), 'w-1': node(ANOTHER) }, 'cp-1, w-1 are nodes of another cluster'],
    ['one machine of another cluster', { 'cp-1': node(CA), 'w-1': node(ANOTHER) }, 'w-1 is a node of another cluster'],
  ])('%s, and is refused', (_what, hosts, message) => expect(() => judge(hosts)).toThrow(message));

  it('members elsewhere that could continue, until the user says that they are dead', () => {
    const hosts = { 'cp-1': node(CA, etcd(false, 'cp-1', 'old-2', 'old-3')) };
    expect(() => judge(hosts)).toThrow('old-2, old-3 could continue the old cluster');
    expect(judge(hosts, ['old-2', 'old-3'])).toMatchObject({ nodes: ['cp-1'], outside: [] });
    expect(judge(hosts, ['old-2'])).toMatchObject({ outside: ['old-3'] });
  });
});
