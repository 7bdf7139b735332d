import { expect, it } from 'vitest';
import type { HeldCas } from '../../../facts/ca-rotation.ts';
import { contextOf } from '../../../model/cluster.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { standingsOf } from './ca-standing.ts';

const cluster = clusterOf(plainEntry);

const wordsOf = (text: string): readonly string[] => text.split(' ').filter((word) => word !== '');

/**
 * Judges nodes that trust these CAs, written as `a b`. After a slash: those in the file of the proxy, if they differ.
 * `+`: the node has the files of the new CA `n`.
 */
function judge(...nodes: readonly string[]): readonly string[] | string {
  const members = nodes.map((text, index) => {
    const [trusted = '', proxied = trusted] = text.replace('+', '').split('/');
    const held: HeldCas = {
      trusted: wordsOf(trusted),
      proxied: wordsOf(proxied),
      next: text.includes('+') ? 'n' : undefined,
      isRestarting: false,
      isKubeletIssued: false,
      hasLogin: false,
    };
    return { context: contextOf(cluster, cluster.nodes[index]!), held };
  });
  const answer = standingsOf(members);
  return 'obstacle' in answer ? answer.obstacle.why : answer.standings.map(({ state }) => state);
}

it.each([
  ['no rotation', ['o', 'o', 'o'], ['old', 'old', 'old']],
  ['the new CA is made, and nobody trusts it yet', ['o+', 'o', 'o'], ['old', 'old', 'old']],
  ['the first round is half done', ['o n+', 'o', 'o'], ['both', 'old', 'old']],
  ['the second round is half done', ['n o+', 'o n+', 'o n+'], ['issued', 'both', 'both']],
  ['the third round is half done', ['n+', 'n o+', 'n o+'], ['new', 'issued', 'issued']],
  ['everything is done but for the files of the rotation', ['n', 'n+', 'n+'], ['new', 'new', 'new']],
  [
    'apply has given a proxy the CA of another node, which lacks the new one',
    ['o n/o+', 'o+', 'o'],
    ['old', 'old', 'old'],
  ],
  ['apply has given a proxy the old CA once more', ['n/n o+', 'n o+', 'n o+'], ['issued', 'issued', 'issued']],
])('%s', (_what, nodes, states) => expect(judge(...nodes)).toEqual(states));

it.each([
  ['a CA that a person added', ['o x', 'o x', 'o x']],
  ['a node of another cluster', ['o', 'x', 'o']],
  ['a third CA during a rotation', ['o n+', 'x', 'o']],
])('refuses %s', (_what, nodes) => expect(judge(...nodes)).toContain('not because of a rotation by kubewright'));

it('refuses a node whose file nobody can read', () =>
  expect(judge('o', '', 'o')).toContain('cp-2 does not have the CA of the other nodes'));
