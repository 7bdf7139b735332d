import { fileAction } from '../../actions/kinds/file.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import {
  isRefused,
  after,
  byNode,
  isPlanned,
  type SomeStep,
  type DraftNeed,
  type StepHandle,
  type StepsByNode,
} from '../board/step-handle.ts';
import { fileOfNode } from '../machine/file-of-node.ts';
import { API_PROXY_CA, API_PROXY_INPUTS, API_PROXY_UNIT, apiProxyFiles, apiProxyOf } from '../files/api-proxy.ts';
import type { Preparation } from '../machine/prepare.ts';
import { CA_SLOT, hostIdOfNode, isControlPlane, joinStateOf, type Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';
import { chainActions } from './company-ca.ts';

/**
 * Drafts the node's own API proxy, and the CA with which it checks the control planes.
 * A new machine already has the other files from its preparation.
 */
export function planProxy(
  planning: Planning,
  context: NodeContext,
  prepared: SomeStep,
  needs: readonly DraftNeed[],
): StepHandle {
  const { board } = planning;
  const { name } = context.node;
  const hostId = hostIdOfNode(context);
  const authority = board.texts.contentOf(planning.chain ?? planning.ca ?? CA_SLOT);
  // Steps that use the API wait for the proxies. A node that is left out must not block them.
  const files = isRefused(prepared) ? [] : apiProxyFiles(apiProxyOf(context));
  // Other nodes get the chain in the step in which they join.
  const hasChain = planning.chain !== undefined && joinStateOf(planning, context) === 'joined';
  return board.add({
    id: `${name}/proxy`,
    title:
      board.read(hostId, unitKey(API_PROXY_UNIT))?.active === 'active' ? 'update the API proxy' : 'start the API proxy',
    on: { hostId },
    needs: [...after(prepared), ...needs],
    actions: [
      ...files.map((file) => goal(fileOfNode(planning, context, file))),
      goal(
        fileAction(
          { path: API_PROXY_CA, mode: '644', owner: 'root:root', content: authority },
          board.read(hostId, fileKey(API_PROXY_CA)),
        ),
      ),
      goal({ kind: 'unit', unit: API_PROXY_UNIT, want: 'running', inputs: API_PROXY_INPUTS, onChange: 'reload' }),
      ...(hasChain ? chainActions(planning, context) : []),
    ],
  });
}

/**
 * Drafts the proxies of existing nodes. A drain needs a free control plane, so these go first.
 * The workers then update theirs while the pods move.
 */
export function planMemberProxies(
  planning: Planning,
  members: readonly NodeContext[],
  prepared: ReadonlyMap<string, Preparation>,
  { hasDrains }: { readonly hasDrains: boolean },
): StepsByNode {
  const plan = (needs: readonly DraftNeed[]) => (context: NodeContext) =>
    planProxy(planning, context, prepared.get(context.node.name)?.machine, needs);
  const first = byNode(hasDrains ? members.filter(isControlPlane) : [], plan([]));
  const others = members.filter(({ node }) => !first.has(node.name));
  return new Map([...first, ...byNode(others, plan(after(...[...first.values()].filter(isPlanned))))]);
}
