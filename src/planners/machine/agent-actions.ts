import type { Action } from '../../actions/action.ts';
import { KUBESPRAYS_PKI } from '../../actions/kinds/agent-needs.ts';
import { unitKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { CLUSTER_LINKS } from '../../shell/ledger-shell.ts';
import { goal, means } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';

const NETWORK_MANAGER = 'NetworkManager.service';
/** The interfaces of pods and the kernel's own tunnel are not among those that `reset` deletes. */
const DEVICES = [...CLUSTER_LINKS.split(' | '), 'cali*', 'tunl0', 'lxc????????????'];

/** NetworkManager would remove the routes and addresses of these interfaces. */
const unmanagedFile = {
  path: '/etc/NetworkManager/conf.d/kubewright.conf',
  mode: '644',
  text: `# Written by kubewright.
[keyfile]
unmanaged-devices+=${DEVICES.map((name) => `interface-name:${name}`).join(';')}
`,
};

/** What the network plugin, the DNS cache and IPVS need on a machine before it joins. */
export function agentActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { board, wide, parts } = planning;
  if (wide.network.plugin === 'flannel' && wide.kubeProxyMode !== 'ipvs') return [];
  board.look({ probe: 'unit', unit: NETWORK_MANAGER }, { probe: 'file', path: unmanagedFile.path, text: true });
  const actions: Planned<Action>[] = [];
  if (board.read(hostIdOfNode(context), unitKey(NETWORK_MANAGER))?.active === 'active')
    actions.push(goal(fileOfNode(planning, context, unmanagedFile)), means({ kind: 'network-manager-reloaded' }));
  const mounted = (parts.found ?? []).flatMap(({ hostPaths = [] }) => hostPaths);
  if (mounted.some((path) => `${path}/`.startsWith(`${KUBESPRAYS_PKI}/`))) actions.push(means({ kind: 'pki-linked' }));
  return actions;
}
