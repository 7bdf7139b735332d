import type { Action } from '../../actions/action.ts';
import { familyOf } from '../../catalogue/distributions.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { goal, means, type Setting } from '../board/step-types.ts';
import type { NodeFile } from '../documents/patches.ts';
import { flagsOfDropIn, hasOtherFlags, kubeletFiles } from '../files/kubelet.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { hostIdOfNode, joinStateOf, traitsOf, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';
import { flagSettings } from './settings-of.ts';

interface NewFlags {
  readonly wanted: NodeFile;
  readonly was: { readonly sha256: string; readonly text: string };
}

/**
 * The drop-in that gives the kubelet of a member other flags. It belongs into the node's turn, so that a wrong flag
 * reaches only one node. Undefined if the preparation writes the flags: before a join or an adoption.
 */
export function newFlags(planning: Planning, context: NodeContext): NewFlags | undefined {
  const { board, isAdopting } = planning;
  const now = board.read(hostIdOfNode(context), fileKey(KUBELET_DROP_IN));
  if (now?.type !== 'file' || now.text === undefined || !hasOtherFlags(now.text, context)) return undefined;
  if (isAdopting === true || joinStateOf(planning, context) !== 'joined') return undefined;
  const traits = traitsOf(planning, context);
  const family = traits && familyOf(traits.platform);
  const wanted = family && kubeletFiles(context, family).find(({ path }) => path === KUBELET_DROP_IN);
  return wanted && { wanted, was: { sha256: now.sha256, text: now.text } };
}

/** Changes the flags and restarts the kubelet. A kubelet of another version may not know them. */
export function kubeletFlagsChange(planning: Planning, context: NodeContext): Planned<Action> | undefined {
  const flags = newFlags(planning, context);
  if (flags === undefined || runsOtherKubelet(planning, context)) return undefined;
  return goal({
    kind: 'kubelet-settings',
    node: context.node.name,
    path: KUBELET_DROP_IN,
    content: planning.board.texts.add(flags.wanted.text),
    was: flags.was,
  });
}

export function flagsChanged(planning: Planning, context: NodeContext): readonly Setting[] {
  const wordsIn = (text = ''): readonly string[] => (flagsOfDropIn(text) ?? '').split(/ (?=--)/).filter(Boolean);
  const flags = newFlags(planning, context);
  return flagSettings(wordsIn(flags?.was.text), wordsIn(flags?.wanted.text));
}

/** Writes the flags for the first start of an upgraded kubelet, which may not know the old ones. */
export function flagsOfUpgrade(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const flags = newFlags(planning, context);
  if (flags === undefined) return [];
  return [
    goal(fileOfNode(planning, context, flags.wanted)),
    means({ kind: 'units-restarted', units: [], ifRunning: [] }),
  ];
}
