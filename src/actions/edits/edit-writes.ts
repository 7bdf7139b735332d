import {
  applyOf,
  coreRef,
  deletionOf,
  entriesApply,
  entriesPatch,
  nodePatch,
  type ApiWrite,
} from '../../facts/writes/api-write.ts';
import { commandsOf } from './edit-shell.ts';
import { ALL_NODES, removing, taintsAfter, type Changes, type Edit, type NodeTaint } from './edit.ts';
import type { WriteContext } from '../effects.ts';

interface NodePatch {
  readonly metadata?: { readonly labels?: Changes; readonly annotations?: Changes };
  readonly spec?: { readonly taints?: readonly NodeTaint[]; readonly unschedulable?: boolean };
}

type ObjectEdit = Extract<Edit, { edit: 'entries' | 'all-entries' | 'apply' | 'delete' }>;

const isOfObject = (edit: Edit): edit is ObjectEdit => !('node' in edit || 'nodes' in edit);

const withoutRemovals = (data: Changes): Changes =>
  Object.fromEntries(Object.entries(data).filter(([, value]) => value !== null));

function objectWrites(edit: ObjectEdit): readonly ApiWrite[] {
  switch (edit.edit) {
    case 'entries':
      if (edit.ifMissing !== 'create') return [entriesPatch(edit.configMap, edit.data)];
      // An applied object has no form for a key that goes.
      return [entriesApply(edit.configMap, withoutRemovals(edit.data))];
    case 'all-entries':
      return [entriesApply(edit.configMap, edit.data)];
    case 'apply':
      return [applyOf(edit.object)];
    case 'delete':
      return edit.names.map((name) =>
        deletionOf(coreRef(edit.kind, edit.namespace === undefined ? name : `${edit.namespace}/${name}`)),
      );
  }
}

/** A patch replaces the whole list of taints, so it must contain those that stay. */
function patchWith(patch: NodePatch, edit: Exclude<Edit, ObjectEdit>, taints: readonly NodeTaint[]): NodePatch {
  const { metadata, spec } = patch;
  switch (edit.edit) {
    case 'labels':
      return { ...patch, metadata: { ...metadata, labels: { ...metadata?.labels, ...edit.labels } } };
    case 'annotations':
    case 'unannotate': {
      const changes = edit.edit === 'annotations' ? edit.annotations : removing(edit.keys);
      return { ...patch, metadata: { ...metadata, annotations: { ...metadata?.annotations, ...changes } } };
    }
    case 'taints':
    case 'untaint':
      return { ...patch, spec: { ...spec, taints: taintsAfter(edit, spec?.taints ?? taints) } };
    case 'cordon':
      return { ...patch, spec: { ...spec, unschedulable: edit.isCordoned } };
  }
}

/** The dry runs of the edits. A dry run does not see an earlier one, so each Node gets one patch with all its edits. */
export function writesOf(edits: readonly Edit[], { nodes }: Pick<WriteContext, 'nodes'>): readonly ApiWrite[] {
  const patches = new Map<string, NodePatch>();
  for (const edit of edits) {
    if (isOfObject(edit) || commandsOf(edit).length === 0) continue;
    const named = edit.edit === 'unannotate' ? edit.nodes : [edit.node];
    for (const node of named.includes(ALL_NODES) ? Object.keys(nodes) : named)
      patches.set(node, patchWith(patches.get(node) ?? {}, edit, nodes[node]?.taints ?? []));
  }
  return [
    ...[...patches].map(([node, patch]) => nodePatch(node, patch)),
    ...edits.filter(isOfObject).flatMap(objectWrites),
  ];
}
