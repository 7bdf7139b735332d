import type { Action } from '../../actions/action.ts';
import type { FileAction } from '../../actions/kinds/file.ts';
import { ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT } from '../../facts/etcd-snapshots.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext, SnapshotUpload } from '../../model/cluster.ts';
import { scheduleOf } from '../../model/snapshot-schedule.ts';
import type { Planned } from '../../plan/plan.ts';
import { AGE, UPLOAD_LOGIN } from '../../shell/remote-paths.ts';
import { artifactRef, blobOf } from '../planning/artifact-refs.ts';
import { fetchOf } from './fetch-of.ts';
import { fileOfNode } from './file-of-node.ts';
import { ETCD_SNAPSHOTS_INPUTS, etcdSnapshotFiles } from '../files/etcd-snapshots.ts';
import {
  SNAPSHOT_UPLOADS_INPUTS,
  SNAPSHOT_UPLOADS_UNIT_PATH,
  snapshotUploadFiles,
  uploadEnvironment,
  uploadLogin,
  uploadsToPlace,
} from '../files/snapshot-uploads.ts';
import { artifactsOf, hostIdOfNode, type Planning } from '../planning/planning.ts';
import { secretFile } from './secret-file.ts';
import { isOpenOn } from './step-rollback.ts';
import { goal, means } from '../board/step-types.ts';

/** Lets control planes take snapshots of etcd and upload them, or ends that. The snapshots stay. */
export function snapshotActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const backup = scheduleOf(context.wide);
  // `adopt --undo` could not take snapshots back.
  if (context.node.role === 'worker' || planning.isAdopting === true) return [];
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
  const login = secretFile(planning, hostIdOfNode(context), UPLOAD_LOGIN, uploadLogin);
  return [
    ...triedUpload(planning, context, upload, login),
    goal({
      kind: 'program',
      path: AGE,
      version: age.version,
      blob: blobOf(age),
      ...(fetch !== undefined && { fetch }),
    }),
    goal(login),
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

/**
 * A node that uploads tries another key or place before it loses the old one. A node without uploads loses nothing, so
 * a store that is down stops no join and no restore.
 */
function triedUpload(
  planning: Planning,
  context: NodeContext,
  upload: SnapshotUpload,
  login: FileAction,
): readonly Planned<Action>[] {
  const unit = planning.board.read(hostIdOfNode(context), fileKey(SNAPSHOT_UPLOADS_UNIT_PATH));
  if (unit?.type !== 'file' || planning.restoration !== undefined) return [];
  const isSamePlace = unit.text?.includes(uploadsToPlace(upload)) === true;
  if (isSamePlace && !isOpenOn(planning, context, login)) return [];
  return [
    means({
      kind: 'upload-tried',
      url: `${upload.url}/${context.wide.name}-${context.node.name}-key-test.txt`,
      region: upload.region,
      login: login.content,
      environment: uploadEnvironment(context),
    }),
  ];
}
