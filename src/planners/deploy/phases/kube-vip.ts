import type { Action } from '../../../actions/action.ts';
import { kubeVipFor, kubeVipProbes } from '../../../facts/adoption/kube-vip.ts';
import { platformKey } from '../../../facts/keys.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import { holds } from '../../../facts/virtual-address.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import type { HostId, Planned } from '../../../plan/plan.ts';
import { after, unrefused, type DraftNeed, type StepHandle } from '../../board/step-handle.ts';
import { goal } from '../../board/step-types.ts';
import { planKubeVip } from '../../nodes/plan-kube-vip.ts';
import { hostIdOfNode, isControlPlane, type Planning } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

type Before = Reached<'creation' | 'joins' | 'proofs' | 'settings' | 'upgraded' | 'addressHeld'>;

/** kube-vip needs the `admin.conf` of its node, so it follows the joins. Control planes leave only afterwards. */
export function runKubeVip({ planning, concerned }: Deployment, reached: Before): Reached<'addressHeld'> {
  const settled = unrefused([...reached.creation.inits, ...reached.settings.restarts, ...reached.upgraded]);
  const steps = planKubeVip(planning, concerned.filter(isControlPlane), ({ node: { name } }) =>
    after(...settled, reached.joins.get(name), reached.proofs.get(name)),
  );
  return { addressHeld: [...reached.addressHeld, ...steps] };
}

/** The removal of a kube-vip that asks for this address. Empty if the node has none. */
export function kubeVipEnd({ board }: Planning, hostId: HostId, address: string): readonly Planned<Action>[] {
  const key = platformKey(`manifest of kube-vip for ${address}`, (host) => kubeVipFor(host, address)?.path ?? '');
  const path = board.read(hostId, key) ?? '';
  return path === '' ? [] : [goal({ kind: 'kube-vip-absent', path, address })];
}

interface KubeVipEnding {
  readonly ended: readonly StepHandle[];
  /** It keeps kube-vip until the step that starts its keepalived. */
  readonly last: NodeContext | undefined;
}

/**
 * Drafts the end of kube-vip on all control planes but its holder. The address then never has two holders, and has none
 * only for one election of keepalived. Undefined if no control plane has kube-vip for the address.
 */
export function endKubeVip(
  { planning, concerned, leaving }: Deployment,
  address: string,
  needs: readonly DraftNeed[],
): KubeVipEnding | undefined {
  const { board } = planning;
  board.look(...kubeVipProbes);
  const runsOn = (hostId: HostId): boolean => kubeVipEnd(planning, hostId, address).length > 0;
  const controlPlanes = concerned.filter(isControlPlane);
  const staying = controlPlanes.filter((context) => runsOn(hostIdOfNode(context)));
  const leavers = leaving.forGood.filter(({ role, hostId }) => role === 'control-plane' && runsOn(hostId));
  if (staying.length + leavers.length === 0) return undefined;
  // The plan does not rely on the holder. If it changes, the last kube-vip takes the address.
  const hostOf = ({ node }: NodeContext) => hostOfNode(board.predicted(), node.name);
  const isHolder = (context: NodeContext): boolean => {
    const host = hostOf(context);
    return host.state === 'known' && holds(host.value, address);
  };
  const last = staying.find(isHolder) ?? staying[0];
  const unseen = controlPlanes
    .filter((context) => hostOf(context).state !== 'known')
    .map((context) =>
      board.refuse(
        `${context.node.name}/end-kube-vip`,
        hostIdOfNode(context),
        `its kube-vip would take ${address} too`,
      ),
    );
  const others = staying
    .filter((context) => context !== last)
    .map((context) => ({ node: context.node.name, hostId: hostIdOfNode(context) }));
  const ended = [...others, ...leavers].map(({ node, hostId }) =>
    board.add({
      id: `${node}/end-kube-vip`,
      title: 'remove kube-vip',
      on: { hostId },
      needs: [...needs, ...after(...unseen)],
      actions: kubeVipEnd(planning, hostId, address),
    }),
  );
  return { ended: [...unseen, ...ended], last };
}
