import type { Action } from '../../actions/action.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { AGE, UPLOAD_LOGIN } from '../../shell/remote-paths.ts';
import { artifactRef, blobOf } from '../planning/artifact-refs.ts';
import { fetchOf } from './fetch-of.ts';
import { fileOfNode } from './file-of-node.ts';
import { ETCD_SNAPSHOTS_INPUTS, ETCD_SNAPSHOTS_UNIT, etcdSnapshotFiles } from '../files/etcd-snapshots.ts';
import {
  SNAPSHOT_UPLOADS_INPUTS,
  SNAPSHOT_UPLOADS_UNIT,
  snapshotUploadFiles,
  uploadLogin,
} from '../files/snapshot-uploads.ts';
import { artifactsOf, hostIdOfNode, type Planning } from '../planning/planning.ts';
import { secretFile } from './secret-file.ts';
import { goal } from '../board/step-types.ts';

/** Lets control planes take snapshots of etcd and upload them, or ends that. The snapshots stay. */
export function snapshotActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { backup } = context.wide;
  if (context.node.role === 'worker') return [];
  if (backup === undefined)
    return [
      goal({ kind: 'unit-absent', unit: ETCD_SNAPSHOTS_UNIT, files: ETCD_SNAPSHOTS_INPUTS }),
      ...uploadActions(planning, context),
    ];
  return [
    ...etcdSnapshotFiles(backup, context.node.name).map((wanted) => goal(fileOfNode(planning, context, wanted))),
    goal({
      kind: 'unit',
      unit: ETCD_SNAPSHOTS_UNIT,
      want: 'running',
      inputs: ETCD_SNAPSHOTS_INPUTS,
      onChange: 'restart',
    }),
    ...uploadActions(planning, context),
  ];
}

function uploadActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const upload = context.wide.backup?.upload;
  if (upload === undefined)
    return [
      goal({ kind: 'unit-absent', unit: SNAPSHOT_UPLOADS_UNIT, files: [...SNAPSHOT_UPLOADS_INPUTS, AGE] }),
      goal({ kind: 'absent', path: UPLOAD_LOGIN, because: 'the cluster file asks for no uploads', secret: true }),
    ];
  const age = artifactRef(artifactsOf(planning, context), 'age');
  const fetch = context.wide.pull && fetchOf(age, [age], context);
  return [
    goal({
      kind: 'program',
      path: AGE,
      version: age.version,
      blob: blobOf(age),
      ...(fetch !== undefined && { fetch }),
    }),
    goal(secretFile(planning, hostIdOfNode(context), UPLOAD_LOGIN, uploadLogin)),
    ...snapshotUploadFiles(context, upload).map((wanted) => goal(fileOfNode(planning, context, wanted))),
    goal({
      kind: 'unit',
      unit: SNAPSHOT_UPLOADS_UNIT,
      want: 'running',
      inputs: SNAPSHOT_UPLOADS_INPUTS,
      onChange: 'restart',
    }),
  ];
}
