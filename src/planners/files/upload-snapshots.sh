#!/bin/sh
# Written by kubewright. Encrypts the newest snapshot of etcd on this control plane, and uploads it:
# upload-snapshots URL REGION CLUSTER NODE -r RECIPIENT...
# "upload-snapshots once URL ..." tries that only once, and fails if it does not work.

SNAPSHOT_DIR=
LARGEST_BYTES=
PKI_DIR=
PKI_FILES=
ENCRYPTION_FILE=
AGE=
UPLOAD_LOGIN=
LAST_UPLOAD=
FAILED_UPLOAD=
# The files of `spec.controlPlane.files`. They find each other in an unpacked folder, because a reference with an
# absolute path leads to the file next to it.
API_SERVER_FILES=
SCHEDULER_FILES=
# Stays free on the disk, because the data of etcd is usually there too.
SPARE_KIBIBYTES=524288
# Of the manifest (`contract/header.ts`).
API_VERSION=kubewright.dev/v1alpha1
RETRY_SECONDS=600

set -u
umask 077
export LC_ALL=C
dir="$SNAPSHOT_DIR"; work=$dir/upload
once=; [ "$1" != once ] || { once=1; shift; }
url=$1 region=$2 cluster=$3 node=$4; shift 4; recipients=$*

. "$SNAPSHOT_ORDER_SHELL"
. "$S3_SHELL"

has_room() {
  size=$(stat -c %s "$1"); needed=$((size / 1024 + SPARE_KIBIBYTES))
  free=$(df -Pk "$dir" | awk 'NR == 2 { print $4 }')
  [ "$size" -lt "$LARGEST_BYTES" ] \
    || { echo "the snapshot has $size bytes, which is too much for one upload"; return 1; }
  [ "$free" -ge "$needed" ] \
    || { echo "the encrypted copy needs $needed KiB in $dir, and $free KiB are free"; return 1; }
}

# entry FILE SOURCE: a file in the manifest.
entry() { printf '{"path":"%s","sizeBytes":%s,"sha256":"%s"%s}' "$1" "$(stat -c %s "$1")" "$(kw_digest < "$1")" "$2"; }

manifest() {
  printf '{"apiVersion":"%s","kind":"BackupManifest","cluster":"%s","time":"%s","authority":"%s",%s,"files":[' \
    "$API_VERSION" "$cluster" "$(time_of etcd/snapshot.db)" "$(kw_digest < pki/ca.crt)" "$1"
  for file in $files; do
    case $file in
      pki/*) source=$PKI_DIR/${file#pki/} ;;
      control-plane/api-server/*) source=$API_SERVER_FILES/${file##*/} ;;
      control-plane/scheduler/*) source=$SCHEDULER_FILES/${file##*/} ;;
      *) source=${file#encryption} ;;
    esac
    entry "$file" ",\"source\":\"$source\""; printf ,
  done
  entry etcd/snapshot.db ''; printf ']}\n'
}

object_of() { printf '%s-%s-%s.tar.age' "$cluster" "${1#etcd-}" "$node"; }
time_of() { date -u -d "@$(stat -c %Y "$1")" +%Y-%m-%dT%H:%M:%SZ; }

# add_files FOLDER SOURCE: copies the files that kubewright has named by their digests.
add_files() {
  # shellcheck disable=SC2010 # The pattern admits only plain names.
  for name in $(ls "$2" 2> /dev/null | grep -xE '[a-z0-9-]+-[0-9a-f]{16}\.[a-z]+'); do
    mkdir -p "$1" && cp "$2/$name" "$1/$name" || return 1
    files="$files $1/$name"
  done
}

# seal SNAPSHOT OBJECT: encrypts a snapshot and the keys of its time. The snapshot is linked, not copied.
seal() {
  seen=$(cat "$dir/$1.seen")
  [ -n "$seen" ] ||
    { echo 'etcd did not say what it has, so nothing could check this snapshot. The next one will be uploaded'; return 1; }
  has_room "$dir/$1.db" || return 1
  rm -rf "$work"
  mkdir -p "$work/in/pki" "$work/in/etcd" && cd "$work/in" && ln "$dir/$1.db" etcd/snapshot.db || return 1
  files=; for file in $PKI_FILES; do files="$files pki/$file"; done
  tar -xf "$dir/$1.pki.tar" -C pki $PKI_FILES || return 1
  if [ -f "$dir/$1.encryption.json" ]; then
    files="$files $ENCRYPTION_FILE"
    mkdir -p "${ENCRYPTION_FILE%/*}" \
      && cp "$dir/$1.encryption.json" "$ENCRYPTION_FILE" || return 1
  fi
  add_files control-plane/api-server "$API_SERVER_FILES" &&
    add_files control-plane/scheduler "$SCHEDULER_FILES" || return 1
  manifest "$seen" > manifest.json
  { tar --format=ustar -cf - manifest.json $files etcd/snapshot.db || : > "$work/broken"; } \
    | "$AGE" $recipients > "$work/sealed" || return 1
  # The schedule may delete the snapshot during a long upload.
  touch -r etcd/snapshot.db "$work/sealed"
  cd "$dir" || return 1
  [ ! -e "$work/broken" ] && mv "$work/sealed" "$work/$2"
}

# upload SNAPSHOT: prints and records the reason if that fails. The next attempt uses the same encrypted copy.
upload() {
  object=$(object_of "$1")
  if why=$({ { [ -e "$work/$object" ] || seal "$1" "$object"; } && rm -rf "$work/in" \
    && kw_s3_put "$work/$object" "$url/$object" "$region" "$UPLOAD_LOGIN" "$work"; } 2>&1); then
    printf '{"time":"%s","sizeBytes":%s,"url":"%s"}\n' "$(time_of "$work/$object")" \
      "$(stat -c %s "$work/$object")" "$url/$object" > "$work/done"
    mv -f "$work/done" "$LAST_UPLOAD"
    rm -rf "$work" "$FAILED_UPLOAD"
    return 0
  fi
  rm -rf "$work/in"
  printf 'no upload of %s: %s\n' "$1" "$why"
  printf '{"time":"%s","why":"%s"}\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$(printf %s "$why" \
    | tr '\n' ' ' | tr -cd 'A-Za-z0-9 .,:;()/_-' | cut -c 1-300)" > "$dir/upload.failed"
  mv -f "$dir/upload.failed" "$FAILED_UPLOAD"
  return 1
}

# Recipients may have changed, and keys are not left behind.
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
# Any other exit code would leave a failed unit behind when the service ends.
trap 'exit 0' TERM
while :; do
  pause=30 failed=0
  newest=$(kw_snapshots | tail -n 1); newest=${newest##*/}; newest=${newest%.db}
  # The second file appears when the snapshot is complete.
  if [ -e "$dir/$newest.seen" ] && ! grep -qsF "\"$url/$(object_of "$newest")\"" "$LAST_UPLOAD"; then
    upload "$newest" || { failed=1; pause="$RETRY_SECONDS"; }; fi
  [ -z "$once" ] || exit "$failed"
  sleep "$pause"
done
