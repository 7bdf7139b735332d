import type { Action } from '../../actions/action.ts';
import { familyOf } from '../../catalogue/distributions.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import { selinuxKey } from '../../facts/machine/machine-keys.ts';
import { missingFeatures } from '../../facts/preflight/kernel-features.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { SELINUX_CONFIG } from '../../shell/machine-shell.ts';
import { fileOfNode } from './file-of-node.ts';
import type { Scene } from '../deploy/planning.ts';
import { laneOfNode } from '../deploy/planning.ts';
import { goal } from '../board/step-types.ts';
import { SWAP_OFF_UNIT, permissiveConfig, selinuxModuleFile, swapOffFile } from './machine-files.ts';

/** Changes to the kernel that `spec.machines` permits. They come before the modules are loaded and the programs are installed. A container gets none. */
export function kernelActions(scene: Scene, context: NodeContext, { platform }: HostTraits): readonly Planned<Action>[] {
  if (platform.container !== 'none') return [];
  return [...moduleActions(scene, context), ...swapActions(scene, context), ...selinuxActions(scene, context)];
}

function moduleActions({ board, wide }: Scene, context: NodeContext): readonly Planned<Action>[] {
  if (wide.machines?.kernelModules !== 'install') return [];
  const wantedKey = platformKey('the package with missing kernel modules', ({ platform, preflight }) =>
    preflight === undefined || missingFeatures(preflight, wide.network).length === 0 ? '' : (familyOf(platform)?.extraModules?.(platform.kernel) ?? ''),
  );
  const name = board.read(laneOfNode(context), wantedKey) ?? '';
  return name === '' ? [] : [goal({ kind: 'packages', manager: 'dnf', names: [name], keepOff: [] })];
}

function swapActions(scene: Scene, context: NodeContext): readonly Planned<Action>[] {
  if (scene.wide.machines?.swap !== 'disable') return [];
  return [goal(fileOfNode(scene, context, swapOffFile)), goal({ kind: 'unit', unit: SWAP_OFF_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }), goal({ kind: 'swap-off' })];
}

function selinuxActions(scene: Scene, context: NodeContext): readonly Planned<Action>[] {
  const { board, wide } = scene;
  const wanted = wide.machines?.selinux;
  if (wanted === undefined) return [];
  board.look({ probe: 'machine' }, ...[SELINUX_CONFIG, selinuxModuleFile.path].map((path) => ({ probe: 'file', path, text: true }) as const));
  const lane = laneOfNode(context);
  if ((board.read(lane, selinuxKey) ?? 'disabled') === 'disabled') return [];
  if (wanted === 'label') return [goal(fileOfNode(scene, context, selinuxModuleFile)), goal({ kind: 'selinux', want: 'labelled' })];
  const now = board.read(lane, fileKey(SELINUX_CONFIG));
  const config = now?.type === 'file' && now.text !== undefined ? [{ path: SELINUX_CONFIG, mode: now.mode, text: permissiveConfig(now.text) }] : [];
  return [...config.map((file) => goal(fileOfNode(scene, context, file))), goal({ kind: 'selinux', want: 'permissive' })];
}
