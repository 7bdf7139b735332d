import { expect, it } from 'vitest';
import type { EtcdMemberFact, NodeFact } from '../cluster-facts.ts';
import { nodeFact } from '../testing/fact-arbitraries.ts';
import { known, unknown } from '../../plan/fact.ts';
import { whyAlive } from './node-death.ts';

const SILENT = { isReady: false, isSilent: true } as const;
const member = (rest: Partial<EtcdMemberFact>): readonly EtcdMemberFact[] => [
  {
    id: 'a1',
    name: 'cp-2',
    peerURLs: [],
    clientURLs: [],
    isLearner: false,
    isHealthy: false,
    isLeader: false,
    ...rest,
  },
];

it.each<readonly [what: string, node: Partial<NodeFact>, members: readonly EtcdMemberFact[], why: RegExp]>([
  ['a node that reports', {}, [], /hears from its kubelet/],
  ['a node that reports a fault', { isReady: false }, [], /hears from its kubelet/],
  ['a silent worker', SILENT, [], /^dead$/],
  ['a silent control plane whose member is healthy', SILENT, member({ isHealthy: true }), /etcd member still answers/],
  ['a silent control plane whose member leads', SILENT, member({ isLeader: true }), /etcd member still answers/],
  ['a silent control plane whose member is down', SILENT, member({}), /^dead$/],
  ['a node that reported before etcd was full', {}, member({ alarms: ['NOSPACE'] }), /NOSPACE.*etcd defrag/],
  ['a worker that was silent by then', SILENT, member({ name: 'cp-1', alarms: ['NOSPACE'] }), /NOSPACE.*etcd defrag/],
  ['a control plane that was silent by then, whose member is down', SILENT, member({ alarms: ['NOSPACE'] }), /^dead$/],
])('%s', (_what, rest, members, why) => {
  const found = whyAlive({ nodes: { 'cp-2': nodeFact('cp-2', rest) }, etcdMembers: known(members) }, 'cp-2');
  expect(found ?? 'dead').toMatch(why);
});

it('of a control plane whose member nobody could ask about is not taken for dead', () =>
  expect(
    whyAlive(
      {
        nodes: { 'cp-2': nodeFact('cp-2', { ...SILENT, isControlPlane: true }) },
        etcdMembers: unknown('etcdctl failed'),
      },
      'cp-2',
    ),
  ).toMatch(/etcdctl failed/));

it('nothing is left of a node that the cluster does not have', () =>
  expect(whyAlive({ nodes: {}, etcdMembers: known([]) }, 'cp-2')).toBeUndefined());
