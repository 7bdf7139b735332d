import type { NodeContext } from '../../../model/cluster.ts';
import { byNode, after, type SomeStep } from '../../board/step-handle.ts';
import { Turns } from '../../board/turns.ts';
import { planProxy } from '../../nodes/plan-proxy.ts';
import { planToken, planSharedKeys } from '../../nodes/init.ts';
import {
  joinId,
  planJoin,
  refuseJoin,
  identityProof,
  hasVotingRemains,
  planForgottenJoin,
  type Join,
} from '../../nodes/join.ts';
import { planTidy } from '../../nodes/plan-tidy.ts';
import { hostIdOfNode, isControlPlane, type Planning } from '../../planning/planning.ts';
import { joinSettingsOf } from '../../settings/plan-kubelets.ts';
import type { Deployment } from '../deployment.ts';
import { withSteps, type Reached } from '../milestones.ts';

type Before = Reached<
  | 'unstarted'
  | 'forgottenJoins'
  | 'prepared'
  | 'creation'
  | 'members'
  | 'joining'
  | 'unseen'
  | 'authority'
  | 'proxies'
  | 'api'
  | 'addresses'
  | 'proofs'
  | 'settings'
  | 'moves'
  | 'upgraded'
>;

/**
 * Control planes join one after another, because etcd takes one learner at a time.
 * Workers join in parallel as soon as the API answers.
 */
export function join(
  { planning, creators: [creator], leaving }: Deployment,
  reached: Before,
): Reached<'proxies' | 'secrets' | 'joins' | 'proofs' | 'etcdSettled'> {
  const { prepared, members, joining, unseen, authority, api, settings, moves, upgraded } = reached;
  const proxies = byNode(joining, (context) =>
    planProxy(planning, context, prepared.get(context.node.name)?.machine, after(authority)),
  );
  const coming = [...joining, ...leaving.rejoins.map(({ context }) => context)];
  const token = creator === undefined && coming.length > 0 ? planToken(planning, api) : reached.creation.token;
  // New settings may bring a file that joining control planes need too.
  const keys = coming.some(isControlPlane)
    ? planSharedKeys(planning, creator, [...api, ...after(...settings.restarts)])
    : undefined;
  const memberProofs = byNode(keys === undefined ? [] : members.filter(isControlPlane), (context) =>
    proveMember(planning, context, reached),
  );
  const proofs = withSteps(reached.proofs, memberProofs);
  const shared = [...after(...upgraded), ...api, ...after(reached.addresses, ...settings.shared)];
  const etcd = after(
    ...moves.bothAddresses,
    ...reached.unstarted.map(({ step }) => step),
    ...settings.restarts,
    ...proofs.values(),
  );
  // Members of interrupted joins that were left for the quorum leave now, before the first join.
  const voting = joining.filter((context) => hasVotingRemains(planning, context));
  const forgotten = withSteps(
    reached.forgottenJoins,
    byNode(voting, (context) => planForgottenJoin(planning, context, [...api, ...after(...settings.restarts)])),
  );
  const turns = new Turns(planning.board, { needs: [...shared, ...etcd] });
  const plan = (context: NodeContext, own: Turns, secrets: readonly SomeStep[]): Join => {
    const { name } = context.node;
    const why = planning.board.rule.whyNotForNew(name, 'kubelet', () => joinSettingsOf(planning, context));
    if (why !== undefined) return { join: own.refuse(joinId(context), hostIdOfNode(context), why) };
    const needs = after(proxies.get(name), ...secrets);
    return planJoin(planning, context, own, {
      prepared: prepared.get(name),
      forgotten: forgotten.get(name),
      needs,
      areMoving: moves.areMoving,
    });
  };
  const workers = joining.filter((context) => !isControlPlane(context));
  const ofWorkers = workers.length > 1 ? planning.board.shared(shared) : shared;
  const joins = [
    ...byNode(joining.filter(isControlPlane), (context) => plan(context, turns, [token, authority, keys])),
    ...byNode(workers, (context) => plan(context, new Turns(planning.board, { needs: ofWorkers }), [token, authority])),
    ...byNode(unseen, (context) => refuseJoin(planning, context, prepared.get(context.node.name)?.machine)),
  ];
  return {
    proxies: withSteps(reached.proxies, proxies),
    secrets: { token, keys },
    joins: new Map(joins.map(([name, steps]) => [name, steps.join])),
    proofs: withSteps(proofs, new Map(joins.map(([name, { proof }]) => [name, proof]))),
    etcdSettled: turns.needs(),
  };
}

/**
 * An earlier run may have died between a join and its proof. Then nothing more joins etcd before that proof.
 * New settings bring a proof of their own.
 */
function proveMember(
  planning: Planning,
  context: NodeContext,
  { proxies, proofs }: Reached<'proxies' | 'proofs'>,
): SomeStep {
  const { name } = context.node;
  // The proof occupies the node, and would wait for the files that this step removes.
  const tidy = planTidy(planning, context);
  return (
    proofs.get(name) ?? planning.board.addMeans({ ...identityProof(context), needs: after(proxies.get(name), tidy) })
  );
}
