import type { NodeContext } from '../../../model/cluster.ts';
import { byNode, after, finished, ofNodes, isPlanned, unrefused, type SomeStep } from '../../board/step-handle.ts';
import { planMemberProxies, planProxy } from '../../nodes/plan-proxy.ts';
import { planAuthority } from '../../nodes/init.ts';
import { identityProof } from '../../nodes/join.ts';
import { planMemberRepair } from '../../nodes/repair-member.ts';
import { isControlPlane } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import { withSteps, type Reached } from '../milestones.ts';
import { planClusterInfo } from '../../nodes/cluster-info.ts';

/**
 * Gives the members their proxies, and repairs what they have lost.
 * Steps that use the API need the endpoint on the control plane where they run.
 */
export function serveApi(
  { planning, creators, leaving }: Deployment,
  { prepared, creation, members, joining }: Reached<'prepared' | 'creation' | 'members' | 'joining'>,
): Reached<'authority' | 'proxies' | 'api' | 'repairs'> {
  const machineOf = ({ node }: NodeContext): SomeStep => prepared.get(node.name)?.machine;
  const { inits } = creation;
  const isCaNeeded = creators.length + joining.length + leaving.rejoins.length > 0;
  const authority = creation.authority ?? (isCaNeeded ? planAuthority(planning, inits) : undefined);
  const ofMembers = planMemberProxies(planning, members, prepared, { hasDrains: leaving.forGood.length > 0 });
  const repairs = byNode(members, (context) =>
    planMemberRepair(planning, context, { prepared: machineOf(context), proxy: ofMembers.get(context.node.name) }),
  );
  const ofCreators =
    creation.proxies ??
    byNode(creators, (context) => planProxy(planning, context, machineOf(context), after(authority, ...inits)));
  const proxies = withSteps(ofMembers, ofCreators);
  const served = after(...inits, ...ofNodes(proxies, [...creators, ...members].filter(isControlPlane)));
  const api = [...served, ...after(planClusterInfo(planning, served))];
  return { authority, proxies, api, repairs };
}

/**
 * A proof occupies its control plane. So it follows the list of the nodes, for which joins wait.
 * In a founding, it also follows the built-ins. Their pods then start meanwhile, and no control plane waits for it.
 */
export function proveCreators(
  { planning, creators }: Deployment,
  { creation, api, addresses, builtIns }: Reached<'creation' | 'api' | 'addresses' | 'builtIns'>,
): Reached<'proofs'> {
  const ofAddons = planning.restoration === undefined ? finished(...unrefused(builtIns.all)) : [];
  const needs = [...api, ...after(...unrefused([addresses])), ...ofAddons];
  const proven = creation.inits.every(isPlanned) ? creators : [];
  return { proofs: byNode(proven, (context) => planning.board.addMeans({ ...identityProof(context), needs })) };
}
