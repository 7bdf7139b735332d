import type { Action } from '../../actions/action.ts';
import { KUBESPRAYS_PKI } from '../../actions/kinds/agent-needs.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { CLUSTER_LINKS } from '../../shell/ledger-shell.ts';
import { goal, means } from '../board/step-types.ts';
import type { NodeFile } from '../documents/patches.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';
import type { Actions } from './step-rollback.ts';

/** Writes a file of kubewright, or removes it if there is no text. */
export function optionalFile(
  planning: Planning,
  context: NodeContext,
  path: string,
  text: string | undefined,
): Actions {
  planning.board.look({ probe: 'file', path, text: true });
  if (text !== undefined) return [goal(fileOfNode(planning, context, { path, mode: '644', text }))];
  const isThere = planning.board.read(hostIdOfNode(context), fileKey(path))?.type === 'file';
  const because = 'the cluster file no longer has these settings for the node';
  return isThere ? [goal({ kind: 'absent', path, because, secret: false })] : [];
}

export function linesFile(planning: Planning, context: NodeContext, path: string, lines: readonly string[]): Actions {
  const text = lines.length === 0 ? undefined : ['# Written by kubewright.', ...lines, ''].join('\n');
  return optionalFile(planning, context, path, text);
}

export const runningUnit = (unit: string, inputs: readonly string[]): Planned<Action> =>
  goal({ kind: 'unit', unit, want: 'running', inputs, onChange: 'restart' });

/** Only before the join. A member keeps its folder. */
export function etcdFolder(planning: Planning, context: NodeContext): Actions {
  const folder: string = planning.wide.etcdDataDir ?? ETCD_DATA;
  if (folder === ETCD_DATA || context.node.role === 'worker' || joinStateOf(planning, context) !== 'absent') return [];
  return [goal({ kind: 'etcd-folder', folder, hasMember: false })];
}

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
export function agentActions(planning: Planning, context: NodeContext): Actions {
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

const MAIN_FILE = '/etc/needrestart/needrestart.conf';

const EXCEPTIONS: NodeFile = {
  path: '/etc/needrestart/conf.d/kubewright.conf',
  mode: '644',
  text: `# Written by kubewright. needrestart lists these services, and does not restart them.
$nrconf{override_rc}{qr(^(kubewright-.*|kubelet|containerd)\\.service$)} = 0;
`,
};

/**
 * After unattended upgrades, Ubuntu's needrestart restarts services on all nodes in the same hour.
 * A running step is a service too, so this comes before the step waits for apt.
 */
export function needrestartActions(planning: Planning, context: NodeContext): Actions {
  const { board, defaults } = planning;
  board.look({ probe: 'file', path: MAIN_FILE, text: false }, { probe: 'file', path: EXCEPTIONS.path, text: true });
  const isNeeded =
    defaults.has('no-needrestart') && board.read(hostIdOfNode(context), fileKey(MAIN_FILE))?.type === 'file';
  return isNeeded ? [goal(fileOfNode(planning, context, EXCEPTIONS))] : [];
}
