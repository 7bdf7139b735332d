import type { JoinState } from '../../../facts/join-state.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { planInit } from '../../nodes/init.ts';
import { joinStateOf } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Creates the cluster if there is none, and sorts the other nodes by their membership. */
export function create(
  { planning, staying, creator, hosts }: Deployment,
  { prepared }: Reached<'prepared'>,
): Reached<'creation' | 'members' | 'joining' | 'unseen'> {
  const creation = creator && planInit(planning, creator, hosts, prepared.get(creator.node.name)?.images);
  const states = staying
    .filter((context) => context !== creator)
    .map((context) => ({ context, state: joinStateOf(planning, context) }));
  const of = (...wanted: readonly JoinState[]): readonly NodeContext[] =>
    states.filter(({ state }) => wanted.includes(state)).map(({ context }) => context);
  return { creation, members: of('joined'), joining: of('absent', 'partial'), unseen: of('unknown', 'foreign') };
}
