import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { tolerance } from '../../model/quorum.ts';
import { hasOtherVersion, runsOtherKubelet } from '../planning/other-versions.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

const sparesKey = clusterKey(
  'whether etcd can spare any member',
  ({ etcdMembers }) =>
    etcdMembers.state === 'known' &&
    tolerance(etcdMembers.value.length) > 0 &&
    etcdMembers.value.every(({ isHealthy, isLearner, alarms = [] }) => isHealthy && !isLearner && alarms.length === 0),
  String,
);

/**
 * Whether the etcd member of this node may restart for a change that the user has not asked for. Writes must go on
 * meanwhile, and no check may stop the run because of that restart. An upgrade or a rollback has enough risks of its own.
 */
export function canSpareMember(planning: Planning, context: NodeContext): boolean {
  const { board } = planning;
  const { manifestCopies = [] } = board.peekHost(hostIdOfNode(context)) ?? {};
  return (
    planning.isAdopting !== true &&
    board.account
      .entries()
      .every(({ role, standing, isDown }) => role === 'worker' || (standing.is === 'free' && !isDown)) &&
    !manifestCopies.some(({ component }) => component === 'etcd') &&
    !hasOtherVersion(planning) &&
    !runsOtherKubelet(planning, context) &&
    board.read(undefined, sparesKey) === true
  );
}
