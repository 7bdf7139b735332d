import type { Action } from '../../actions/action.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import {
  CONTAINERD_CONFIG,
  DROP_INS_DIR,
  OWN_DROP_IN,
  foreignDropIns,
  runtimeRootOf,
} from '../../facts/machine/runtime-config.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import { sharedByKey } from '../../util/shared-by-key.ts';
import { goal } from '../board/step-types.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';
import { CONTAINERD_UNIT, containerdInputs, runtimeFiles, withoutImports } from '../files/runtime.ts';
import { fileOfNode } from './file-of-node.ts';
import { optionalFile } from './system-actions.ts';
import { outdate } from './read-at-start.ts';
import { runtimeSlice } from './reserved-cgroups.ts';

const foreignKey = platformKey(
  'whether containerd has drop-ins of other software',
  (host) => foreignDropIns(host).length > 0,
);
const digestOf = sharedByKey(sha256);
const rootKey = platformKey('the data folder of containerd', (host) => runtimeRootOf(host) ?? '');

/**
 * The files of containerd. A node whose main file only lacks the line that imports drop-ins keeps it until it has one,
 * so that nothing restarts without a reason.
 */
export function runtimeSettings(
  planning: Planning,
  context: NodeContext,
  traits: HostTraits,
): readonly Planned<Action>[] {
  const { board, release, wide, defaults } = planning;
  const system = systemOf(context.node);
  board.look({ probe: 'runtime' });
  const now = board.read(hostIdOfNode(context), fileKey(CONTAINERD_CONFIG));
  const isKept = (text: string): boolean =>
    now?.type === 'file' && now.sha256 === digestOf(text) && !hasDropIns(planning, context);
  const files = runtimeFiles(release.images.pause, { ...wide, system }, traits, defaults).map((file) =>
    file.path === CONTAINERD_CONFIG && isKept(withoutImports(file.text))
      ? { ...file, text: withoutImports(file.text) }
      : file,
  );
  return [
    ...files.map((file) => goal(fileOfNode(planning, context, file))),
    ...runtimeSlice(planning, context),
    ...optionalFile(planning, context, OWN_DROP_IN, system.containerdConfig),
  ];
}

function hasDropIns({ board }: Planning, context: NodeContext): boolean {
  const { containerdConfig, files = [] } = systemOf(context.node);
  if (containerdConfig !== undefined || files.some(({ path }) => path.startsWith(`${DROP_INS_DIR}/`))) return true;
  return board.read(hostIdOfNode(context), foreignKey) === true;
}

/**
 * containerd runs with its current files. With settings that kubewright does not know,
 * it must also prove that it works. `isOutdated`: the step changes another file that it reads.
 */
export function runningRuntime(planning: Planning, context: NodeContext, isOutdated?: boolean): Planned<Action> {
  const { board, wide } = planning;
  const hostId = hostIdOfNode(context);
  const system = systemOf(context.node);
  const inputs = containerdInputs({ ...wide, system });
  const now = board.read(hostId, fileKey(OWN_DROP_IN));
  if (isOutdated) outdate(planning, context, CONTAINERD_UNIT);
  else if (now?.type !== 'file' && !hasDropIns(planning, context))
    return goal({ kind: 'unit', unit: CONTAINERD_UNIT, want: 'running', inputs, onChange: 'restart' });
  const isJoined = joinStateOf(planning, context) === 'joined';
  const isEmptied = !isJoined && board.read(hostId, rootKey) !== (system.containerdDataDir ?? '');
  return goal({ kind: 'runtime-restarted', inputs, ...(isEmptied && { isEmptied }) });
}
