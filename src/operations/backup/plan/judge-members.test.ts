import { expect, it } from 'vitest';
import { judgeMembers, type RecoveryObstacle, type SeenControlPlane } from './judge-members.ts';
import { parseOwnEtcd, type ListedMember, type OwnEtcdFacts } from '../../../facts/own-etcd/own-etcd.ts';

const member = (name: string, isLearner = false): ListedMember => ({ id: `id-${name}`, name, isLearner });
const THREE = ['cp-1', 'cp-2', 'cp-3'].map((name) => member(name));
const FIVE = [...THREE, member('cp-4'), member('cp-5')];
const NO_DATA: OwnEtcdFacts = {
  sizeBytes: 0,
  freeBytes: 0,
  isAnswering: false,
  hasLeader: false,
  members: [],
  upstreams: [],
};

/** A control plane with data up to `term.index`. */
const holds = (name: string, data: string, members: readonly ListedMember[] = THREE): SeenControlPlane => {
  const [term = 0, committed = 0] = data.split('.').map(Number);
  return {
    name,
    etcd: {
      ...NO_DATA,
      log: { memberId: `id-${name}`, clusterId: 'c', term, committed, last: committed },
      isAnswering: members.length > 0,
      members,
    },
  };
};
const bare = (name: string): SeenControlPlane => ({ name, etcd: NO_DATA });
/** The reader of the log printed nothing, as without Perl. */
const unread = (name: string): SeenControlPlane => ({
  name,
  etcd: parseOwnEtcd('size|125000\nlog|\nstatus|\nfree|9000000\n'),
});
const silent = (name: string): SeenControlPlane => ({ name, etcd: undefined });

it.each<readonly [what: string, planes: readonly SeenControlPlane[], dead: readonly string[], chosen: string]>([
  ['the last one', [holds('cp-1', '2.40'), silent('cp-2'), silent('cp-3')], ['cp-2', 'cp-3'], 'cp-1'],
  [
    'the last one, while the others were installed again',
    [bare('cp-1'), bare('cp-2'), holds('cp-3', '2.40')],
    [],
    'cp-3',
  ],
  [
    'the one with the highest index of five',
    [holds('cp-1', '3.40', FIVE), holds('cp-2', '3.41', FIVE), silent('cp-3'), silent('cp-4'), silent('cp-5')],
    ['cp-3', 'cp-4', 'cp-5'],
    'cp-2',
  ],
  [
    'the one with the higher term, which an earlier recovery has begun',
    [holds('cp-1', '4.40', FIVE), holds('cp-2', '3.90', FIVE), silent('cp-3'), silent('cp-4'), silent('cp-5')],
    ['cp-3', 'cp-4', 'cp-5'],
    'cp-1',
  ],
  [
    'none that another one has removed, whatever it has',
    [
      holds('cp-1', '2.40', [member('cp-1'), member('cp-4'), member('cp-5')]),
      holds('cp-2', '9.99'),
      silent('cp-4'),
      silent('cp-5'),
    ],
    ['cp-4', 'cp-5'],
    'cp-1',
  ],
  [
    'the last one, if the user gives up unreadable data',
    [holds('cp-1', '2.40'), unread('cp-2'), bare('cp-3')],
    ['cp-2'],
    'cp-1',
  ],
  ['one that does not run', [holds('cp-1', '2.40', []), silent('cp-2'), silent('cp-3')], ['cp-2', 'cp-3'], 'cp-1'],
])('etcd continues from %s', (_what, planes, dead, chosen) => {
  expect(judgeMembers(planes, new Set(dead))).toMatchObject({ name: chosen });
});

it.each<
  readonly [
    planes: readonly SeenControlPlane[],
    dead: readonly string[],
    why: string,
    named: readonly string[] | undefined,
  ]
>([
  [
    [holds('cp-1', '2.40'), silent('cp-2'), silent('cp-3')],
    [],
    'It is enough to start one of cp-2 and cp-3',
    ['cp-2', 'cp-3'],
  ],
  [[holds('cp-1', '2.40'), silent('cp-2'), silent('cp-3')], ['cp-2'], 'It is enough to start cp-3', ['cp-2', 'cp-3']],
  [[holds('cp-1', '2.40'), bare('cp-2'), silent('cp-3')], [], 'It is enough to start cp-3', ['cp-3']],
  [
    [holds('cp-1', '2.40'), holds('cp-2', '2.40'), silent('cp-3')],
    ['cp-3'],
    'cp-1 and cp-2 have their data. Nothing is lost',
    undefined,
  ],
  [
    [holds('cp-1', '2.40', FIVE), ...['cp-2', 'cp-3', 'cp-4', 'cp-5'].map(silent)],
    ['cp-2', 'cp-3', 'cp-4'],
    'cp-5 cannot be reached, and may have more recent data than cp-1',
    ['cp-2', 'cp-3', 'cp-4', 'cp-5'],
  ],
  [
    [unread('cp-1'), silent('cp-2'), silent('cp-3')],
    ['cp-2', 'cp-3'],
    'etcd has data on cp-1, but',
    ['cp-2', 'cp-3', 'cp-1'],
  ],
  [[holds('cp-1', '2.40'), unread('cp-2'), bare('cp-3')], [], 'could not read its log', ['cp-2']],
  [
    [bare('cp-1'), silent('cp-2'), silent('cp-3')],
    ['cp-2'],
    'no control plane that can be reached has usable data',
    undefined,
  ],
  [[holds('cp-1', '2.40'), silent('cp-2')], ['cp-1', 'cp-2'], '--dead names cp-1, but the machine answers', undefined],
  [
    [holds('cp-1', '2.40', [member('cp-1', true), member('cp-2')]), silent('cp-2')],
    ['cp-2'],
    'never got a vote',
    undefined,
  ],
  [
    [holds('cp-1', '2.40'), silent('cp-2'), silent('cp-3')],
    ['cp-9'],
    '--dead names cp-9, which is no control plane',
    undefined,
  ],
  [
    [holds('cp-1', '2.40', [member('cp-3'), member('cp-1'), member('cp-2')]), silent('cp-2'), silent('cp-3')],
    [],
    'one of cp-2 and cp-3',
    ['cp-2', 'cp-3'],
  ],
  // The file lacks a member. It counts, and may come back too.
  [[holds('cp-1', '2.40', [member('cp-1'), member('old')])], [], 'It is enough to start old', ['old']],
])('%j with %j dead is not recovered: %s', (planes, dead, why, named) => {
  const { obstacle } = judgeMembers(planes, new Set(dead)) as { readonly obstacle: RecoveryObstacle };
  expect(obstacle.why).toContain(why);
  expect(obstacle.dead).toEqual(named);
});

it('members of two clusters are no choice', () => {
  const other = holds('cp-2', '2.40');
  const foreign = { ...other, etcd: { ...other.etcd!, log: { ...other.etcd!.log!, clusterId: 'd' } } };
  expect(judgeMembers([holds('cp-1', '2.40'), foreign], new Set())).toMatchObject({
    obstacle: { why: 'cp-1 and cp-2 have data of different etcd clusters' },
  });
});
