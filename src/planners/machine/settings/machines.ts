import { familyOf } from '../../../catalogue/distributions.ts';
import { fileKey, platformKey } from '../../../facts/keys.ts';
import { selinuxKey } from '../../../facts/machine/machine-keys.ts';
import { missingFeatures } from '../../../facts/preflight/kernel-features.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { listsOf } from '../../../parts/lists-of.ts';
import { SELINUX_CONFIG } from '../../../shell/machine-shell.ts';
import { goal } from '../../board/step-types.ts';
import { differenceOf } from '../../changes/changed-key.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../../planning/planning.ts';
import { fileOfNode, fileGoals } from '../file-of-node.ts';
import { firewallActions } from '../firewall-actions.ts';
import { SWAP_OFF_UNIT, permissiveConfig, selinuxModuleFile, swapOffFile } from '../machine-files.ts';
import type { Actions } from '../step-rollback.ts';
import type { NodeSetting } from './node-setting.ts';

/** These changes come before the modules are loaded and the programs are installed. */
export const machines: NodeSetting = {
  keys: {
    'machines.selinux': 'applied',
    'machines.swap': 'later',
    'machines.kernelModules': 'later',
    'machines.firewall': 'later',
    'machines.nodeNetworks': 'later',
    'machines.apiClients': 'later',
  },
  effect: 'changes the machine at once, and for every boot',
  actions: {
    machine: (planning, context, { traits }) => [
      ...(traits.platform.container === 'none' ? kernelActions(planning, context) : []),
      // Members get their rules in a step before all joins.
      ...(joinStateOf(planning, context) === 'joined' ? [] : firewallActions(planning, context)),
    ],
  },
  revealed({ actions, wide }) {
    const turnsSwapOff = actions.some((action) => action.kind === 'unit' && action.unit === SWAP_OFF_UNIT);
    const setsSelinux = actions.some(({ kind }) => kind === 'selinux');
    return [
      ...(turnsSwapOff ? differenceOf('spec.machines.swap', undefined, wide.machines?.swap) : []),
      ...(setsSelinux ? differenceOf('spec.machines.selinux', undefined, wide.machines?.selinux) : []),
    ];
  },
  check: 'drift',
};

function kernelActions(planning: Planning, context: NodeContext): Actions {
  return [...moduleActions(planning, context), ...swapActions(planning, context), ...selinuxActions(planning, context)];
}

function moduleActions({ board, wide, parts }: Planning, context: NodeContext): Actions {
  if (wide.machines?.kernelModules !== 'install') return [];
  const wantedKey = platformKey('the package with missing kernel modules', ({ platform, preflight }) =>
    preflight === undefined || missingFeatures(preflight, listsOf(parts).kernelFeatures).length === 0
      ? ''
      : (familyOf(platform)?.extraModules?.(platform.kernel) ?? ''),
  );
  const name = board.read(hostIdOfNode(context), wantedKey) ?? '';
  return name === '' ? [] : [goal({ kind: 'packages', manager: 'dnf', names: [name], keepOff: [] })];
}

function swapActions(planning: Planning, context: NodeContext): Actions {
  if (planning.wide.machines?.swap !== 'disable') return [];
  return [
    goal(fileOfNode(planning, context, swapOffFile)),
    goal({ kind: 'unit', unit: SWAP_OFF_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }),
    goal({ kind: 'swap-off' }),
  ];
}

function selinuxActions(planning: Planning, context: NodeContext): Actions {
  const { board, wide } = planning;
  const wanted = wide.machines?.selinux;
  if (wanted === undefined) return [];
  board.look(
    { probe: 'machine' },
    ...[SELINUX_CONFIG, selinuxModuleFile.path].map((path) => ({ probe: 'file', path, text: true }) as const),
  );
  const hostId = hostIdOfNode(context);
  if ((board.read(hostId, selinuxKey) ?? 'disabled') === 'disabled') return [];
  if (wanted === 'label')
    return [goal(fileOfNode(planning, context, selinuxModuleFile)), goal({ kind: 'selinux', want: 'labelled' })];
  const now = board.read(hostId, fileKey(SELINUX_CONFIG));
  const config =
    now?.type === 'file' && now.text !== undefined
      ? [{ path: SELINUX_CONFIG, mode: now.mode, text: permissiveConfig(now.text) }]
      : [];
  return [...fileGoals(planning, context, config), goal({ kind: 'selinux', want: 'permissive' })];
}
