import { verifyAdvice } from '../../errors/advice.ts';
import { nodeEffectsOf } from '../../actions/kinds.ts';
import { registeredKey } from '../../actions/kinds/membership.ts';
import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { hostTraces } from '../../facts/join-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { judgeQuorum, type QuorumMember, type QuorumVerdict } from '../../model/quorum.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { hostIdOfNode, peerURLOf, type Planning } from '../planning/planning.ts';
import type { DeployStep } from '../board/step-types.ts';
import { type Unsupported, isAboutNode } from './change.ts';

const membersKey = clusterKey(
  'etcd members and their states',
  ({ etcdMembers }): readonly Pick<EtcdMemberFact, 'name' | 'peerURLs' | 'isLearner' | 'isHealthy'>[] =>
    etcdMembers.state === 'known'
      ? etcdMembers.value.map(({ name, peerURLs, isLearner, isHealthy }) => ({ name, peerURLs, isLearner, isHealthy }))
      : [],
  (members) =>
    members.map(({ name, isHealthy }) => `${name || '(not started)'}${isHealthy ? '' : ' (down)'}`).join(' '),
);

/** An etcd member in the best state that it can reach during the run. */
export interface ExpectedMember extends QuorumMember {
  readonly peerURLs: readonly string[];
  /** It is not healthy now, but may become so. */
  readonly isAwaited: boolean;
}

/**
 * The members after the steps so far. A member counts as down only if this run cannot work on its machine.
 * Any other may be restarting, or the plan may repair it. The gates decide about those on fresh facts.
 */
export function expectedMembers(planning: Planning, contexts: readonly NodeContext[]): readonly ExpectedMember[] {
  return (planning.board.read(undefined, membersKey) ?? []).flatMap((member): readonly ExpectedMember[] => {
    const isOwner = ({ node }: NodeContext): boolean =>
      member.name === ''
        ? member.peerURLs.includes(peerURLOf(node.address.openFor(node.name)))
        : member.name === node.name;
    const owner = member.isHealthy ? undefined : contexts.find(isOwner);
    if (!member.isHealthy && (owner === undefined || isOutOfReach(planning, owner)))
      return [{ ...member, name: owner?.node.name ?? (member.name || member.peerURLs.join(', ')), isAwaited: false }];
    // An interrupted join is finished or undone before the next one starts.
    return member.isLearner || member.name === '' ? [] : [{ ...member, isHealthy: true, isAwaited: !member.isHealthy }];
  });
}

/** An unreachable machine without a Node object has its own error. */
function isOutOfReach({ board }: Planning, context: NodeContext): boolean {
  const { name } = context.node;
  return (
    (hostTraces(board.reading(hostIdOfNode(context))) === 'unknown' || board.account.isLeftOut(name)) &&
    board.read(undefined, registeredKey(name)) === true
  );
}

export const judgeRestart = (members: readonly QuorumMember[], node: string): QuorumVerdict =>
  judgeQuorum(members, { change: 'stops', node, isOwn: ({ name }) => name === node });

/** A step that adds or stops the member of a node. */
interface Turn {
  readonly node: string;
  readonly title: string;
  readonly isJoin: boolean;
  readonly verdict: QuorumVerdict;
  readonly members: readonly ExpectedMember[];
}

/**
 * Asks now what the gates of joins and restarts will ask later, so that a plan that must fail changes nothing.
 * `first`: the members before all steps.
 */
export function checkQuorum(
  steps: readonly DeployStep[],
  first: readonly ExpectedMember[],
  { refused, risks }: QuorumNotes,
): void {
  if (first.length === 0) return;
  const turns = turnsOf(steps, first);
  for (const { node, title, isJoin, verdict, members } of turns) {
    if (verdict.isPermitted || refused.some((other) => isAboutNode(other, node))) continue;
    const down = members.filter(({ isHealthy }) => !isHealthy).map(({ name }) => name);
    const way = `Repair ${down.join(', ')}, or remove ${down.length === 1 ? 'it' : 'them'} from the cluster first`;
    refused.push({
      about: { node },
      why: `it cannot ${isJoin ? 'join etcd' : title}: ${verdict.why}. ${way}`,
      fix: verifyAdvice(down),
    });
  }
  risks.push(...risksOf(turns));
}

function turnsOf(steps: readonly DeployStep[], first: readonly ExpectedMember[]): readonly Turn[] {
  const turns: Turn[] = [];
  let members = first;
  for (const { on, title, gates, actions } of steps) {
    for (const gate of gates) {
      if (gate.gate === 'etcd-spared')
        turns.push({ node: gate.node, title, isJoin: false, members, verdict: judgeRestart(members, gate.node) });
      if (gate.gate !== 'etcd-joinable' || !('hostId' in on)) continue;
      turns.push({ node: on.hostId, title, isJoin: true, members, verdict: judgeQuorum(members, { change: 'joins' }) });
      if (turns.at(-1)?.verdict.isPermitted === true)
        members = [...members, { name: on.hostId, peerURLs: [], isLearner: false, isHealthy: true, isAwaited: false }];
    }
    for (const effect of nodeEffectsOf(actions)) {
      const peerURL = effect.does === 'leaves' ? effect.peerURL : undefined;
      if (peerURL !== undefined)
        members = members.filter(({ name, peerURLs }) => name !== effect.node && !peerURLs.includes(peerURL));
    }
  }
  return turns;
}

function risksOf(turns: readonly Turn[]): readonly string[] {
  const nodesWith = (isJoin: boolean, isSpare: (spare: number) => boolean): readonly string[] => [
    ...new Set(
      turns.flatMap((turn) =>
        turn.isJoin === isJoin && turn.verdict.isPermitted && isSpare(turn.verdict.spare) ? [turn.node] : [],
      ),
    ),
  ];
  const joining = nodesWith(true, (spare) => spare === 0);
  const tight = nodesWith(false, (spare) => spare === 0);
  const stopping = nodesWith(false, (spare) => spare < 0);
  const awaited = turns.flatMap(({ node, members }) =>
    members.flatMap(({ name, isAwaited }) => (isAwaited && name !== node ? [name] : [])),
  );
  const fails = 'the failure of one more control plane stops all writes';
  const restart = (nodes: readonly string[]): string =>
    `while etcd may restart on ${nameRanges(nodes)}${nodes.length > 1 ? ', one at a time' : ''}`;
  return [
    ...(joining.length === 0
      ? []
      : [`while ${nameRanges(joining)} ${joining.length === 1 ? 'joins' : 'join'} etcd, ${fails}`]),
    ...(tight.length === 0 ? [] : [`${restart(tight)}, ${fails}`]),
    ...(stopping.length === 0
      ? []
      : [`${restart(stopping)}, all writes wait, because two members have no majority without one of them`]),
    ...(awaited.length === 0
      ? []
      : [`etcd is not healthy on ${nameRanges(awaited)}. Steps that need it wait, and fail if it does not recover`]),
  ];
}

/** Effects on the quorum of etcd if nodes leave. */
export interface QuorumNotes {
  /** Nodes that may not leave. Nothing runs while there are any. */
  readonly refused: Unsupported[];
  /** Warnings that one more failure would stop writes. */
  readonly risks: string[];
}
