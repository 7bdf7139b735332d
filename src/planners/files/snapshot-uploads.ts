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

export const SNAPSHOT_UPLOADS_UNIT = 'kubewright-snapshot-uploads.service';
const UNIT_PATH = `/etc/systemd/system/${SNAPSHOT_UPLOADS_UNIT}`;

/** The files that the service is started with. It reads the login and age at each upload. */
export const SNAPSHOT_UPLOADS_INPUTS: readonly string[] = [UPLOAD_SNAPSHOTS, UNIT_PATH];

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

const RETRY_SECONDS = 600;
/** Stays free on the disk, because the data of etcd is usually there too. */
const SPARE_KIBIBYTES = 524_288;
/** The encrypted copy is a little larger than the snapshot. */
const LARGEST_BYTES = S3_LIMIT_BYTES - 16 * 1024 ** 2;
/** Of the manifest (`contract/header.ts`). */
const API_VERSION = 'kubewright.dev/v1alpha1';

const ENCRYPTION_FILE = `encryption${ENCRYPTION_CONFIG}`;

/**
 * The files of `spec.controlPlane.files`. They find each other in an unpacked folder, because a reference with an
 * absolute path leads to the file next to it.
 */
const USER_FOLDERS = [
  { archived: 'control-plane/api-server', source: FILE_FOLDERS.apiServer },
  { archived: 'control-plane/scheduler', source: FILE_FOLDERS.scheduler },
];

/**
 * A service of its own, so that no upload delays a snapshot. The backup has the format of `kubewright backup`
 * (`operations/backup/run/back-up-cluster.ts`). It lacks what only the workstation has, such as the cluster file. Each
 * object has the name of its node, so nodes need no agreement about who uploads.
 * Nothing deletes objects: the login needs no right for that, and a wrong clock does no harm.
 */
const SCRIPT = `#!/bin/sh
# Written by kubewright. Encrypts the newest snapshot of etcd on this control plane, and uploads it: \
upload-snapshots URL REGION CLUSTER NODE -r RECIPIENT...
# "upload-snapshots once URL ..." tries that only once, and fails if it does not work.
set -u
umask 077
export LC_ALL=C
dir=${SNAPSHOT_DIR}; work=$dir/upload
once=; [ "$1" != once ] || { once=1; shift; }
url=$1 region=$2 cluster=$3 node=$4; shift 4; recipients=$*

${SNAPSHOT_ORDER_SHELL}
${S3_SHELL}

has_room() {
  size=$(stat -c %s "$1"); needed=$((size / 1024 + ${SPARE_KIBIBYTES})); \
free=$(df -Pk "$dir" | awk 'NR == 2 { print $4 }')
  [ "$size" -lt ${LARGEST_BYTES} ] \
|| { echo "the snapshot has $size bytes, which is too much for one upload"; return 1; }
  [ "$free" -ge "$needed" ] \
|| { echo "the encrypted copy needs $needed KiB in $dir, and $free KiB are free"; return 1; }
}

# entry FILE SOURCE: a file in the manifest.
entry() { printf '{"path":"%s","sizeBytes":%s,"sha256":"%s"%s}' "$1" "$(stat -c %s "$1")" "$(kw_digest < "$1")" "$2"; }

manifest() {
  printf '{"apiVersion":"${API_VERSION}","kind":"BackupManifest","cluster":"%s","time":"%s",\
"authority":"%s",%s,"files":[' "$cluster" "$(time_of etcd/snapshot.db)" "$(kw_digest < pki/ca.crt)" "$1"
  for file in $files; do
    case $file in
      pki/*) source=${PKI_DIR}/\${file#pki/} ;;
${USER_FOLDERS.map(({ archived, source }) => `      ${archived}/*) source=${source}/\${file##*/} ;;`).join('\n')}
      *) source=\${file#encryption} ;;
    esac
    entry "$file" ",\\"source\\":\\"$source\\""; printf ,
  done
  entry etcd/snapshot.db ''; printf ']}\\n'
}

object_of() { printf '%s-%s-%s.tar.age' "$cluster" "\${1#etcd-}" "$node"; }
time_of() { date -u -d "@$(stat -c %Y "$1")" +%Y-%m-%dT%H:%M:%SZ; }

# add_files FOLDER SOURCE: copies the files that kubewright has named by their digests.
add_files() {
  for name in $(ls "$2" 2> /dev/null | grep -xE '[a-z0-9-]+-[0-9a-f]{16}\\.[a-z]+'); do
    mkdir -p "$1" && cp "$2/$name" "$1/$name" || return 1
    files="$files $1/$name"
  done
}

# seal SNAPSHOT OBJECT: encrypts a snapshot and the keys of its time. The snapshot is linked, not copied.
seal() {
  seen=$(cat "$dir/$1.seen")
  [ -n "$seen" ] || { echo 'etcd did not say what it has, so nothing could check this snapshot. \
The next one will be uploaded'; return 1; }
  has_room "$dir/$1.db" || return 1
  rm -rf "$work"
  mkdir -p "$work/in/pki" "$work/in/etcd" && cd "$work/in" && ln "$dir/$1.db" etcd/snapshot.db || return 1
  files='${SHARED_PKI_FILES.map((file) => `pki/${file}`).join(' ')}'
  tar -xf "$dir/$1.pki.tar" -C pki ${SHARED_PKI_FILES.join(' ')} || return 1
  if [ -f "$dir/$1.encryption.json" ]; then
    files="$files ${ENCRYPTION_FILE}"
    mkdir -p ${ENCRYPTION_FILE.slice(0, ENCRYPTION_FILE.lastIndexOf('/'))} \
&& cp "$dir/$1.encryption.json" ${ENCRYPTION_FILE} || return 1
  fi
  ${USER_FOLDERS.map(({ archived, source }) => `add_files ${archived} ${source}`).join(' && ')} || return 1
  manifest "$seen" > manifest.json
  { tar --format=ustar -cf - manifest.json $files etcd/snapshot.db || : > "$work/broken"; } \
| ${AGE} $recipients > "$work/sealed" || return 1
  # The schedule may delete the snapshot during a long upload.
  touch -r etcd/snapshot.db "$work/sealed"
  cd "$dir" || return 1
  [ ! -e "$work/broken" ] && mv "$work/sealed" "$work/$2"
}

# upload SNAPSHOT: prints and records the reason if that fails. The next attempt uses the same encrypted copy.
upload() {
  object=$(object_of "$1")
  if why=$({ { [ -e "$work/$object" ] || seal "$1" "$object"; } && rm -rf "$work/in" \
&& kw_s3_put "$work/$object" "$url/$object" "$region" ${UPLOAD_LOGIN} "$work"; } 2>&1); then
    printf '{"time":"%s","sizeBytes":%s,"url":"%s"}\\n' "$(time_of "$work/$object")" "$(stat \
-c %s "$work/$object")" "$url/$object" > "$work/done"
    mv -f "$work/done" ${LAST_UPLOAD}
    rm -rf "$work" ${FAILED_UPLOAD}
    return 0
  fi
  rm -rf "$work/in"
  printf 'no upload of %s: %s\\n' "$1" "$why"
  printf '{"time":"%s","why":"%s"}\\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$(printf %s "$why" \
| tr '\\n' ' ' | tr -cd 'A-Za-z0-9 .,:;()/_-' | cut -c 1-300)" > "$dir/upload.failed"
  mv -f "$dir/upload.failed" ${FAILED_UPLOAD}
  return 1
}

# Recipients may have changed, and keys are not left behind.
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
# Any other exit code would leave a failed unit behind when the service ends.
trap 'exit 0' TERM
while :; do
  pause=30 failed=0
  newest=$(kw_snapshots | tail -n 1); newest=\${newest##*/}; newest=\${newest%.db}
  # The second file appears when the snapshot is complete.
  if [ -e "$dir/$newest.seen" ] && ! grep -qsF "\\"$url/$(object_of "$newest")\\"" ${LAST_UPLOAD}; then \
upload "$newest" || { failed=1; pause=${RETRY_SECONDS}; }; fi
  [ -z "$once" ] || exit "$failed"
  sleep "$pause"
done
`;

function unitText(context: NodeContext, { url, region, recipients }: SnapshotUpload): string {
  const { node, wide } = context;
  // curl reads the variable `http_proxy` only in lower case.
  const proxy = proxyVariables(context).map(([name, value]) => `Environment="${name.toLowerCase()}=${value}"\n`);
  return quietService({
    unit: SNAPSHOT_UPLOADS_UNIT,
    inputs: SNAPSHOT_UPLOADS_INPUTS,
    description: 'Uploads encrypted snapshots of etcd from this control plane',
    environment: proxy.join(''),
    start: command(
      UPLOAD_SNAPSHOTS,
      url,
      region,
      wide.name,
      node.name,
      ...recipients.flatMap((recipient) => ['-r', recipient]),
    ),
  });
}

export function snapshotUploadFiles(context: NodeContext, upload: SnapshotUpload): readonly NodeFile[] {
  return [
    { path: UPLOAD_SNAPSHOTS, mode: '755', text: SCRIPT },
    { path: UNIT_PATH, mode: '644', text: unitText(context, upload) },
  ];
}
