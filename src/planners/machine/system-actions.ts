import type { Action } from '../../actions/action.ts';
import { KUBESPRAYS_PKI } from '../../actions/kinds/agent-needs.ts';
import type { DistributionFamily } from '../../catalogue/distributions.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../../facts/machine/system-files.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import { coversSysctl, isSysctlPattern, overridesOf } from '../../model/kernel-settings.ts';
import { systemOn } from '../../model/node-system.ts';
import type { Planned } from '../../plan/plan.ts';
import { CLUSTER_LINKS } from '../../shell/ledger-shell.ts';
import { goal, means } from '../board/step-types.ts';
import type { NodeFile } from '../documents/patches.ts';
import { HOSTS_FILE, hostsText, withLocalhost, withNames } from '../files/system.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';

/** `os.packages`. They may bring kernel modules, so they come first. */
export function extraPackages(
  { node }: NodeContext,
  { packageManager }: DistributionFamily,
): readonly Planned<Action>[] {
  const { packages } = systemOf(node);
  return packages.length === 0
    ? []
    : [goal({ kind: 'packages', manager: packageManager, names: packages, keepOff: [] })];
}

/**
 * `os.modules` and `os.sysctls`. The files for the next boot come last,
 * so they contain only what the kernel has accepted.
 */
export function kernelSettings(
  planning: Planning,
  context: NodeContext,
  { platform }: HostTraits,
): readonly Planned<Action>[] {
  const { board } = planning;
  const { modules, sysctls } = systemOn(systemOf(context.node), platform);
  board.look(...modules.map((name) => ({ probe: 'module', name }) as const));
  const settings = Object.entries(sysctls);
  const written = board.read(hostIdOfNode(context), fileKey(OWN_SYSCTLS));
  const earlier = [
    ...(written?.type === 'file' ? (written.text ?? '') : '').matchAll(/^([a-z][\w-]*(?:[./][\w*-]+)+) = /gm),
  ].map(([, name = '']) => name);
  const stillSet = (gone: string): readonly string[] =>
    Object.keys(sysctls).filter((name) => isSysctlPattern(name) || coversSysctl(gone, name));
  return [
    ...modules.map((name) => goal({ kind: 'module', name })),
    ...linesFile(planning, context, OWN_MODULES, modules),
    ...earlier
      .filter((name) => !Object.hasOwn(sysctls, name))
      .map((name) => means({ kind: 'sysctl-restored', name, ...exceptFor(stillSet(name)) })),
    ...settings.map(([name, value]) => goal({ kind: 'sysctl', name, value, ...exceptFor(overridesOf(name, sysctls)) })),
    ...linesFile(
      planning,
      context,
      OWN_SYSCTLS,
      settings.map(([name, value]) => `${name} = ${value}`),
    ),
  ];
}

const exceptFor = (except: readonly string[]): { readonly except?: readonly string[] } =>
  except.length === 0 ? {} : { except };

function linesFile(
  planning: Planning,
  context: NodeContext,
  path: string,
  lines: readonly string[],
): readonly Planned<Action>[] {
  return optionalFile(
    planning,
    context,
    path,
    lines.length === 0 ? undefined : ['# Written by kubewright.', ...lines, ''].join('\n'),
  );
}

/** Writes a file of kubewright, or removes it if there is no text. */
export function optionalFile(
  planning: Planning,
  context: NodeContext,
  path: string,
  text: string | undefined,
): readonly Planned<Action>[] {
  planning.board.look({ probe: 'file', path, text: true });
  if (text !== undefined) return [goal(fileOfNode(planning, context, { path, mode: '644', text }))];
  const isThere = planning.board.read(hostIdOfNode(context), fileKey(path))?.type === 'file';
  return isThere
    ? [
        goal({
          kind: 'absent',
          path,
          because: 'the cluster file no longer has these settings for the node',
          secret: false,
        }),
      ]
    : [];
}

/** Only before the join: afterwards, the folders have the cluster's own data. */
export function dataFolders(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { containerdDataDir, kubeletDataDir } = systemOf(context.node);
  const paths = [containerdDataDir, kubeletDataDir].filter((path) => path !== undefined);
  return paths.length === 0 || joinStateOf(planning, context) === 'joined'
    ? []
    : paths.map((path) => means({ kind: 'data-folder', path }));
}

/** Only before the join. A member keeps its folder. */
export function etcdFolder(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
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

/**
 * The file is edited, not replaced. If its text was not observed (it is too long, or not text),
 * the machine is not prepared.
 */
export function isHostsFileUnseen(planning: Planning, context: NodeContext): boolean {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  return now === undefined || (now.type !== 'absent' && (now.type !== 'file' || now.text === undefined));
}

export function hostsActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  const text = now?.type === 'file' ? (now.text ?? '') : '';
  return [
    goal(
      fileOfNode(planning, context, {
        path: HOSTS_FILE,
        mode: now?.type === 'file' ? now.mode : '644',
        text: withOwnLines(withLocalhost(text), context),
      }),
    ),
    ...CLOUD_HOSTS_TEMPLATES.flatMap((path) => templateActions(planning, context, path)),
  ];
}

/** Adds the endpoint's line and those of `os.hosts`. */
export const withOwnLines = (text: string, { node, wide }: NodeContext): string =>
  withNames(hostsText(text, wide.endpoint), systemOf(node).hosts);

/** Adds the same lines to the template from which cloud-init may write `/etc/hosts` at the next boot. */
function templateActions(planning: Planning, context: NodeContext, path: string): readonly Planned<Action>[] {
  const now = planning.board.read(hostIdOfNode(context), fileKey(path));
  if (now?.type !== 'file' || now.text === undefined) return [];
  return [goal(fileOfNode(planning, context, { path, mode: now.mode, text: withOwnLines(now.text, context) }))];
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
export function needrestartActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { board, defaults } = planning;
  board.look({ probe: 'file', path: MAIN_FILE, text: false }, { probe: 'file', path: EXCEPTIONS.path, text: true });
  const isNeeded =
    defaults.has('no-needrestart') && board.read(hostIdOfNode(context), fileKey(MAIN_FILE))?.type === 'file';
  return isNeeded ? [goal(fileOfNode(planning, context, EXCEPTIONS))] : [];
}
