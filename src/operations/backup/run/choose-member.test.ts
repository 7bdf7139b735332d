import { describe, expect, it } from 'vitest';
import { chooseMember, evictionWarning, type SeenMember } from './choose-member.ts';

const GIB = 1024 ** 3;

function member(node: string, more: Partial<SeenMember> = {}): SeenMember {
  const data = { revision: 9, appliedIndex: 5000, sizeBytes: GIB, freeBytes: 9 * GIB, evictionBytes: 0 };
  return {
    node,
    version: '3.6.8',
    clusterId: 'c',
    authority: 'a',
    kubernetes: '1.36.3',
    isLeader: false,
    isHealthy: true,
    ...data,
    ...more,
  };
}

describe('a snapshot comes from', () => {
  it.each([
    ['a follower', [member('cp-1', { isLeader: true }), member('cp-2')], 'cp-2'],
    [
      'the leader if there is no other',
      [member('cp-1', { isLeader: true }), member('cp-2', { isHealthy: false })],
      'cp-1',
    ],
    [
      'a member that is not far behind',
      [
        member('cp-1', { appliedIndex: 3000 }),
        member('cp-2', { appliedIndex: 4999 }),
        member('cp-3', { isLeader: true }),
      ],
      'cp-2',
    ],
    ['a node with free space', [member('cp-1', { freeBytes: GIB }), member('cp-2', { isLeader: true })], 'cp-2'],
    [
      'a node whose kubelet evicts no pods because of it',
      [member('cp-1', { evictionBytes: 8.5 * GIB }), member('cp-2', { isLeader: true, evictionBytes: 8 * GIB })],
      'cp-2',
    ],
  ])('%s', (_, members, node) => {
    expect(chooseMember(members).node).toBe(node);
    expect(evictionWarning(chooseMember(members))).toBeUndefined();
  });

  it('any other node with space, and with a warning', () => {
    expect(evictionWarning(chooseMember([member('cp-1', { evictionBytes: 10 * GIB })]))).toContain(
      'leaves 8192 MiB free on cp-1, and its kubelet evicts pods below 10240 MiB',
    );
  });
});

describe('there is no snapshot', () => {
  it('without a healthy member, and the error says why of each', () => {
    expect(() => chooseMember([member('cp-1', { isHealthy: false })], ['cp-2: no route'])).toThrow(
      expect.objectContaining({
        code: 'cluster-unreachable',
        details: ['cp-2: no route', 'the etcd member on cp-1 has no leader, no vote, or corrupt data'],
      }) as Error,
    );
  });

  it.each([{ clusterId: 'other' }, { authority: 'other' }])(
    'of control planes that belong to different clusters: %j',
    (other) => {
      expect(() => chooseMember([member('cp-1'), member('cp-2'), member('cp-3', other)])).toThrow(
        'cp-1 and cp-3 have etcd members of different clusters',
      );
    },
  );

  it('on nodes that it would fill', () => {
    expect(() => chooseMember([member('cp-1', { freeBytes: GIB })])).toThrow(
      expect.objectContaining({ code: 'refused', details: ['cp-1: 1024 MiB free, 1536 MiB needed'] }) as Error,
    );
  });
});
