import type { FileAction } from '../../../actions/kinds/file.ts';
import { ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT } from '../../../facts/etcd-snapshots.ts';
import { fileKey } from '../../../facts/keys.ts';
import type { NodeContext, SnapshotUpload } from '../../../model/cluster.ts';
import { scheduleOf } from '../../../model/snapshot-schedule.ts';
import { AGE, UPLOAD_LOGIN } from '../../../shell/remote-paths.ts';
import { goal, means } from '../../board/step-types.ts';
import { below, differences, hiddenChange, type Keys } from '../../changes/changed-key.ts';
import { ETCD_SNAPSHOTS_INPUTS, etcdSnapshotFiles } from '../../files/etcd-snapshots.ts';
import { settingsInUnit } from '../../files/quiet-service.ts';
import {
  SNAPSHOT_UPLOADS_INPUTS,
  SNAPSHOT_UPLOADS_UNIT_PATH,
  snapshotUploadFiles,
  uploadEnvironment,
  uploadLogin,
  uploadsToPlace,
  uploadSettings,
} from '../../files/snapshot-uploads.ts';
import { artifactRef, blobOf } from '../../planning/artifact-refs.ts';
import { artifactsOf, hostIdOfNode, type Planning } from '../../planning/planning.ts';
import { fetchOf } from '../fetch-of.ts';
import { fileGoals } from '../file-of-node.ts';
import { secretFile } from '../secret-file.ts';
import { isOpenOn, type Actions } from '../step-rollback.ts';
import { runningUnit } from '../system-actions.ts';
import { actionAt, exists, hiddenFile, textAt, type Member } from './member.ts';
import type { NodeSetting } from './node-setting.ts';

export const backup: NodeSetting = {
  keys: { backup: 'later' },
  effect: (key) =>
    key.startsWith('spec.backup.upload') ? 'counts from the next upload on' : 'changes the schedule of snapshots',
  actions: { last: snapshotActions },
  revealed: backupKeys,
  check: 'drift',
};

export const uploadCredentials: NodeSetting = {
  ...backup,
  keys: { 'backup.upload.credentials': 'later' },
  actions: 'elsewhere',
  revealed: (member) => hiddenFile(member, 'spec.backup.upload.credentials', UPLOAD_LOGIN),
};

/** Lets control planes take snapshots of etcd and upload them, or ends that. The snapshots stay. */
function snapshotActions(planning: Planning, context: NodeContext): Actions {
  const schedule = scheduleOf(context.wide);
  // `adopt --undo` could not take snapshots back.
  if (context.node.role === 'worker' || planning.isAdopting === true) return [];
  if (schedule === undefined)
    return [
      goal({ kind: 'unit-absent', unit: ETCD_SNAPSHOTS_UNIT, files: ETCD_SNAPSHOTS_INPUTS }),
      ...uploadActions(planning, context),
    ];
  return [
    ...fileGoals(planning, context, etcdSnapshotFiles(schedule, context.node.name)),
    runningUnit(ETCD_SNAPSHOTS_UNIT, ETCD_SNAPSHOTS_INPUTS),
    ...uploadActions(planning, context),
  ];
}

function uploadActions(planning: Planning, context: NodeContext): Actions {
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
    ...fileGoals(planning, context, snapshotUploadFiles(context, upload)),
    runningUnit(SNAPSHOT_UPLOADS_UNIT, SNAPSHOT_UPLOADS_INPUTS),
  ];
}

/**
 * A node that uploads tries another key or place before it loses the old one. A node without uploads loses nothing, so
 * a store that is down stops no join and no restore.
 */
function triedUpload(planning: Planning, context: NodeContext, upload: SnapshotUpload, login: FileAction): Actions {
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

function backupKeys(member: Member): Keys {
  const { everyHours, keep, upload } = scheduleOf(member.wide) ?? {};
  const isRemoved = (unit: string): boolean =>
    member.actions.some((action) => action.kind === 'unit-absent' && action.unit === unit);
  const ofUnit = (key: string, unit: string, wanted: Readonly<Record<string, unknown>>): Keys => {
    const path = `/etc/systemd/system/${unit}`;
    const found = exists(member, path) ? settingsInUnit(textAt(member, path)) : {};
    if (found === undefined || actionAt(member, path) === undefined) return [];
    const compared = Object.fromEntries(Object.keys(wanted).map((name) => [name, found[name]]));
    return differences(below(key, compared), below(key, wanted));
  };
  return [
    ...ofUnit('spec.backup', ETCD_SNAPSHOTS_UNIT, { everyHours, keep }),
    // Nobody reads the text of a unit that goes.
    ...(isRemoved(ETCD_SNAPSHOTS_UNIT) ? [{ ...hiddenChange('spec.backup.everyHours', true, false), to: '0' }] : []),
    ...(upload === undefined ? [] : ofUnit('spec.backup.upload', SNAPSHOT_UPLOADS_UNIT, uploadSettings(upload))),
    ...(isRemoved(SNAPSHOT_UPLOADS_UNIT) ? [hiddenChange('spec.backup.upload', true, false)] : []),
  ];
}
