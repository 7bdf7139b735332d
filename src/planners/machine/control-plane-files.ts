import type { Action } from '../../actions/action.ts';
import { fileAction } from '../../actions/kinds/file.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import {
  FILE_FOLDERS,
  isInFileFolder,
  withoutVersion,
  type ControlPlaneFile,
  type FileReader,
} from '../../model/control-plane-files.ts';
import { slotId, type Planned, type Slot } from '../../plan/plan.ts';
import type { DraftNeed } from '../board/step-handle.ts';
import { goal } from '../board/step-types.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { heldFlags } from '../changes/component-changes.ts';
import { hostIdOfNode, isControlPlane, joinStateOf, joinedControlPlanes, type Planning } from '../planning/planning.ts';
import { secretFile } from './secret-file.ts';

const READERS = Object.keys(FILE_FOLDERS) as readonly FileReader[];

/** The text of a file that may contain a secret. */
export function fileSlot(path: string): Slot<'text'> {
  const name = path.split('/').at(-1) ?? '';
  return {
    slot: slotId(`control-plane-file/${name.replace(/\.secret$/, '')}`),
    type: 'text',
    secret: true,
    shown: `${withoutVersion(name)} from your workstation`,
  };
}

const presentKey = platformKey('files of spec.controlPlane.files', ({ files }) =>
  Object.keys(files)
    .filter((path) => isInFileFolder(path) && files[path]?.type === 'file')
    .sort()
    .join(' '),
);

const namedKey = platformKey('files of spec.controlPlane.files in flags', ({ processes }) =>
  processes
    .flatMap(({ args }) => args.map((word) => word.slice(word.indexOf('=') + 1)).filter(isInFileFolder))
    .join(' '),
);

const pathsIn = (words: string | undefined): readonly string[] =>
  (words ?? '').split(' ').filter((path) => path !== '');

/** Writes the files of one component on a control plane. No process reads a new one before its flags name it. */
export function fileActions(
  planning: Planning,
  context: NodeContext,
  component: ControlPlaneComponent,
): readonly Planned<Action>[] {
  const { board, wide } = planning;
  const hostId = hostIdOfNode(context);
  return (wide.files ?? [])
    .filter((file) => file.component === component)
    .map((file) => {
      const { path, text } = file;
      if (text === undefined) return goal(secretFile(planning, hostId, path, [fileSlot(path)]));
      const replaces = earlierText(planning, context, file);
      const wanted = {
        path,
        mode: '600',
        owner: 'root:root',
        content: board.texts.contentOf(text),
        ...(replaces !== undefined && { replaces }),
      };
      return goal(fileAction(wanted, board.read(hostId, fileKey(path))));
    });
}

/** The text of the version that the component uses. A failed run may have left other ones. */
function earlierText(
  planning: Planning,
  context: NodeContext,
  { path, component }: ControlPlaneFile,
): string | undefined {
  const { board } = planning;
  const hostId = hostIdOfNode(context);
  const versions = pathsIn(board.read(hostId, presentKey)).filter(
    (other) => other !== path && withoutVersion(other) === withoutVersion(path),
  );
  const earlier = versions.find((other) => manifestOf(planning, context, component)?.includes(other)) ?? versions[0];
  const file = earlier === undefined ? undefined : board.read(hostId, fileKey(earlier));
  return file?.type === 'file' ? file.text : undefined;
}

function manifestOf({ board }: Planning, context: NodeContext, component: FileReader): string | undefined {
  const file = board.read(hostIdOfNode(context), fileKey(manifestPath(CONTROL_PLANE_PROGRAMS[component])));
  return file?.type === 'file' ? file.text : undefined;
}

/**
 * The files that a control plane needs before its turn: all on a new one, and on a member those of components whose
 * flags stay. New versions come with the turn of the component,
 * so a version that fails reaches no further control plane.
 */
export function filesInUse(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { files } = planning.wide;
  if (files === undefined || !isControlPlane(context)) return [];
  return READERS.flatMap((component) => {
    const manifest = joinStateOf(planning, context) === 'joined' ? manifestOf(planning, context, component) : undefined;
    const isInUse =
      manifest === undefined ||
      files.every((file) => file.component !== component || file.key === undefined || manifest.includes(file.path));
    return isInUse ? fileActions(planning, context, component) : [];
  });
}

/**
 * Drafts the removal of old versions. They stay while a process,
 * a manifest or kubeadm's configuration names one of them.
 */
export function planOldFiles(planning: Planning, contexts: readonly NodeContext[], needs: readonly DraftNeed[]): void {
  const { board, wide } = planning;
  board.look(...Object.values(FILE_FOLDERS).map((path) => ({ probe: 'folder', path }) as const));
  const isOld = (path: string): boolean =>
    isInFileFolder(path) && wide.files?.some((file) => file.path === path) !== true;
  for (const context of joinedControlPlanes(planning, contexts)) {
    const hostId = hostIdOfNode(context);
    const old = pathsIn(board.read(hostId, presentKey)).filter(isOld);
    if (old.length === 0) continue;
    const held = heldConfiguration(board);
    const named = [
      ...pathsIn(board.read(hostId, namedKey)),
      ...Object.values(heldFlags(held ?? {})).flatMap((flags) => flags.map(({ value }) => String(value))),
    ];
    if (
      held === undefined ||
      named.some(isOld) ||
      READERS.some((component) => old.some((path) => manifestOf(planning, context, component)?.includes(path)))
    )
      continue;
    const actions = old.map((path) =>
      goal({ kind: 'absent', path, because: 'no component uses it any more', secret: true }),
    );
    board.add({
      id: `${context.node.name}/old-files`,
      title: 'remove old files of the control plane',
      on: { hostId },
      needs,
      actions,
    });
  }
}
