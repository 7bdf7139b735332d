import type { Action } from '../../actions/action.ts';
import { familyOf } from '../../catalogue/distributions.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import { selinuxKey } from '../../facts/machine/machine-keys.ts';
import { missingFeatures } from '../../facts/preflight/kernel-features.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { listsOf } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { SELINUX_CONFIG } from '../../shell/machine-shell.ts';
import { fileOfNode } from './file-of-node.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';
import { SWAP_OFF_UNIT, permissiveConfig, selinuxModuleFile, swapOffFile } from './machine-files.ts';

/**
 * Changes to the kernel that `spec.machines` permits.
 * They come before the modules are loaded and the programs are installed. A container gets none.
 */
export function kernelActions(
  planning: Planning,
  context: NodeContext,
  { platform }: HostTraits,
): readonly Planned<Action>[] {
  if (platform.container !== 'none') return [];
  return [...moduleActions(planning, context), ...swapActions(planning, context), ...selinuxActions(planning, context)];
}

function moduleActions({ board, wide, parts }: Planning, context: NodeContext): readonly Planned<Action>[] {
  if (wide.machines?.kernelModules !== 'install') return [];
  const wantedKey = platformKey('the package with missing kernel modules', ({ platform, preflight }) =>
    preflight === undefined || missingFeatures(preflight, listsOf(parts).kernelFeatures).length === 0
      ? ''
      : (familyOf(platform)?.extraModules?.(platform.kernel) ?? ''),
  );
  const name = board.read(hostIdOfNode(context), wantedKey) ?? '';
  return name === '' ? [] : [goal({ kind: 'packages', manager: 'dnf', names: [name], keepOff: [] })];
}

function swapActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  if (planning.wide.machines?.swap !== 'disable') return [];
  return [
    goal(fileOfNode(planning, context, swapOffFile)),
    goal({ kind: 'unit', unit: SWAP_OFF_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }),
    goal({ kind: 'swap-off' }),
  ];
}

function selinuxActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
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
  return [
    ...config.map((file) => goal(fileOfNode(planning, context, file))),
    goal({ kind: 'selinux', want: 'permissive' }),
  ];
}
