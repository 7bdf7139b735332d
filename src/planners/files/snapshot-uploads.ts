import { SNAPSHOT_UPLOADS_UNIT } from '../../facts/etcd-snapshots.ts';
import { PKI_DIR, SHARED_PKI_FILES } from '../../facts/kubernetes-paths.ts';
import type { NodeContext, SnapshotUpload } from '../../model/cluster.ts';
import { FILE_FOLDERS } from '../../model/control-plane-files.ts';
import { slotId, type Slot } from '../../plan/plan.ts';
import { command } from '../../shell/quote.ts';
import {
  AGE,
  ENCRYPTION_CONFIG,
  FAILED_UPLOAD,
  LAST_UPLOAD,
  SNAPSHOT_DIR,
  UPLOAD_LOGIN,
  UPLOAD_SNAPSHOTS,
} from '../../shell/remote-paths.ts';
import { S3_LIMIT_BYTES, S3_SHELL } from '../../shell/s3-shell.ts';
import { SNAPSHOT_ORDER_SHELL } from '../../shell/snapshot-shell.ts';
import { proxyVariables } from './outbound-proxy.ts';
import type { NodeFile } from '../documents/patches.ts';
import { quietService } from './quiet-service.ts';
import { shellFile } from '../../shell/shell-file.ts';

export const SNAPSHOT_UPLOADS_UNIT_PATH = `/etc/systemd/system/${SNAPSHOT_UPLOADS_UNIT}`;

/** The files that the service is started with. It reads the login and age at each upload. */
export const SNAPSHOT_UPLOADS_INPUTS: readonly string[] = [UPLOAD_SNAPSHOTS, SNAPSHOT_UPLOADS_UNIT_PATH];

export const ACCESS_KEY_ID_SLOT: Slot<'text'> = {
  slot: slotId('upload-login/id'),
  type: 'text',
  secret: true,
  shown: 'ID of the access key for uploads',
};
export const SECRET_ACCESS_KEY_SLOT: Slot<'text'> = {
  slot: slotId('upload-login/key'),
  type: 'text',
  secret: true,
  shown: 'access key for uploads',
};

/** The text of the file with the login. */
export const uploadLogin: readonly (string | Slot<'text'>)[] = [ACCESS_KEY_ID_SLOT, '\n', SECRET_ACCESS_KEY_SLOT, '\n'];

/** The encrypted copy is a little larger than the snapshot. */
const LARGEST_BYTES = S3_LIMIT_BYTES - 16 * 1024 ** 2;

const ENCRYPTION_FILE = `encryption${ENCRYPTION_CONFIG}`;

/**
 * A service of its own, so that no upload delays a snapshot. The backup has the format of `kubewright backup`
 * (`operations/backup/run/back-up-cluster.ts`). It lacks what only the workstation has, such as the cluster file. Each
 * object has the name of its node, so nodes need no agreement about who uploads.
 * Nothing deletes objects: the login needs no right for that, and a wrong clock does no harm.
 */
const SCRIPT = shellFile('planners/files/upload-snapshots.sh', {
  values: {
    SNAPSHOT_DIR,
    LARGEST_BYTES,
    PKI_DIR,
    PKI_FILES: SHARED_PKI_FILES.join(' '),
    ENCRYPTION_FILE,
    AGE,
    UPLOAD_LOGIN,
    LAST_UPLOAD,
    FAILED_UPLOAD,
    API_SERVER_FILES: FILE_FOLDERS.apiServer,
    SCHEDULER_FILES: FILE_FOLDERS.scheduler,
  },
  shell: { SNAPSHOT_ORDER_SHELL, S3_SHELL },
});

/** curl reads the variable `http_proxy` only in lower case. */
export const uploadEnvironment = (context: NodeContext): readonly string[] =>
  proxyVariables(context).map(([name, value]) => `${name.toLowerCase()}=${value}`);

/** The start of the service's command, which says where it uploads. */
export const uploadsToPlace = ({ url, region }: SnapshotUpload): string => `${command(UPLOAD_SNAPSHOTS, url, region)} `;

export const uploadSettings = ({ url, region, recipients }: SnapshotUpload): Readonly<Record<string, unknown>> => ({
  to: url,
  region,
  recipients,
});

function unitText(context: NodeContext, upload: SnapshotUpload): string {
  const { node, wide } = context;
  const recipients = upload.recipients.flatMap((recipient) => ['-r', recipient]);
  return quietService({
    unit: SNAPSHOT_UPLOADS_UNIT,
    inputs: SNAPSHOT_UPLOADS_INPUTS,
    description: 'Uploads encrypted snapshots of etcd from this control plane',
    settings: uploadSettings(upload),
    more: uploadEnvironment(context)
      .map((variable) => `Environment="${variable}"\n`)
      .join(''),
    start: uploadsToPlace(upload) + command(wide.name, node.name, ...recipients),
  });
}

export function snapshotUploadFiles(context: NodeContext, upload: SnapshotUpload): readonly NodeFile[] {
  return [
    { path: UPLOAD_SNAPSHOTS, mode: '755', text: SCRIPT },
    { path: SNAPSHOT_UPLOADS_UNIT_PATH, mode: '644', text: unitText(context, upload) },
  ];
}
