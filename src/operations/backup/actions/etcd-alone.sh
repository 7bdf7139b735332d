# Makes this member the only one of its cluster. All work is done on a copy of its data, which replaces the original
# only after it has served. A forced start that fails can damage the log, and this member may be the last one.
#
# etcd runs as a process of this script, with the program and the flags of the static pod. No manifest ever has
# `--force-new-cluster`. The process has its own network, because it would otherwise talk to members that still run.

MEMBER=
MANIFEST=
WORK_DIR=
KEPT_COPY=
FORMER_IDS=
OWN_WARNING=
ALONE_SECONDS=
SKIPPED_REVISIONS=
RAISED_REVISIONS=
SPARE_KIBIBYTES=
EXISTING_CLUSTER=

. "$FUNCTIONS"
data=$WORK_DIR/data key=kubewright/recovered etcd=
mkdir -p /run/kubewright; work=$(mktemp -d /run/kubewright/etcd.XXXXXX); programs=$work/image/usr/local/bin
stop_etcd() { [ -z "$etcd" ] || { kill "$etcd" 2> /dev/null || :; wait "$etcd" 2> /dev/null || :; }; etcd=; }
kw_resume() {
  stop_etcd
  cd /; [ ! -d "$work/image" ] || ctr -n k8s.io images unmount --rm "$work/image" > /dev/null || :
  [ -d "$MEMBER" ] || mv "$WORK_DIR/old" "$MEMBER" || :
  rm -rf --one-file-system "$work" "$WORK_DIR" || :
  systemctl start kubelet
}
ask() { . "$ASK"; }
flag() { sed -n "s/^--$1=//p" flags | tail -n 1; }
is_alone() { members=$(ask member list 2> /dev/null) && [ "$(printf '%s\n' "$members" | wc -l)" = 1 ]; }
is_settled() { ! kill -0 "$etcd" 2> /dev/null || is_alone; }
serves_alone() {
  while IFS= read -r line; do set -- "$@" "$line"; done < flags
  unshare --net sh -c 'ip link set lo up; exec "$@"' sh "$programs/etcd" "$@" --data-dir="$data" --log-level=info \
    --log-format=json --listen-client-urls=unix://client:1 --listen-peer-urls=unix://peer:1 \
    --quota-backend-bytes=-1 > log 2>&1 &
  etcd=$!
  kw_until "$ALONE_SECONDS" 'etcd to be the only member of its cluster' is_settled && is_alone
}
# A stack trace or the list of all flags follows the reason.
give_up() {
  { grep -aE '"level":"(panic|fatal)"|^(panic|fatal error|Error|flag provided|invalid value)' log || tail -n 3 log; } |
    head -n 3 | sed 's/,"stacktrace":.*//; s/^{.*"msg"://' | cut -c 1-400 | sed 's/^/etcd says: /'
  printf '%s. The data in %s is unchanged\n' "$1" "$MEMBER"; exit 1
}
# After a power cut, the database can have writes that the log lacks. A forced start cannot continue such a log.
is_ahead() {
  applied=$(sed -n 's/.*"msg":"restore consistentIndex","index":\([0-9]*\).*/\1/p' log | head -n 1)
  recorded=$(. "$READ_LOG")
  [ "${applied:-0}" -gt "${recorded##*|}" ] 2> /dev/null
}
# The token gives the cluster and its member new IDs. With the old ones, returning members could overwrite its data.
restore_database() {
  rm -rf "$data"; peer=$(flag initial-advertise-peer-urls)
  "$programs/etcdutl" snapshot status "$MEMBER/snap/db" > log 2>&1 || give_up 'the database is damaged'
  "$programs/etcdutl" snapshot restore "$MEMBER/snap/db" --skip-hash-check --data-dir "$data" --name "$(flag name)" \
    --initial-cluster "$(flag name)=$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster-token "recovered-$(cat /proc/sys/kernel/random/uuid)" \
    --bump-revision "$RAISED_REVISIONS" --mark-compacted > log 2>&1 || give_up 'the database could not be restored'
  { cat "$MEMBER/$FORMER_IDS" 2> /dev/null || :; printf '%s\n' "${recorded%%|*}"; } > "$data/member/$FORMER_IDS"
}
# An alarm rejects all writes, and only a quorum can end it. A full database would raise it again at the first write.
end_alarms() {
  alarms=$(ask alarm list)
  case $alarms in *NOSPACE*)
    revision=$(ask endpoint status -w fields | sed -n 's/^"Revision" : //p')
    ask compaction --physical --command-timeout="${ALONE_SECONDS}s" "$revision" > /dev/null 2>&1 || :
    ask defrag --command-timeout="${ALONE_SECONDS}s" > /dev/null 2>&1 || :
  esac
  [ -z "$alarms" ] || ask alarm disarm > /dev/null
}

kw_still
rm -rf "$WORK_DIR"; (umask 077; mkdir -p "$data")
needed=$(($(du -sk "$MEMBER" | cut -f1) + SPARE_KIBIBYTES)); free=$(df -Pk "$data" | awk 'END { print $4 }')
[ "$free" -ge "$needed" ] ||
  { echo "a copy of etcd's data needs $((needed / 1024)) MiB in $WORK_DIR, and $((free / 1024)) MiB are free"; exit 1; }
cp -a "$MEMBER" "$data/"
systemctl start containerd
mkdir "$work/image"
image=$(sed -n 's/^ *image: *//p' "$MANIFEST" | head -n 1)
. "$MOUNT_IMAGE"
# The process has none of the node's addresses.
cd "$work" || exit 1; . "$LIST_FLAGS" | grep -vE '^--(listen-[a-z-]+|log-outputs)=' > flags

is_restored=
if ! serves_alone --force-new-cluster; then
  stop_etcd
  is_ahead || give_up 'etcd did not start as the only member'
  restore_database
  serves_alone || give_up 'etcd did not start with the restored database'
  is_restored=yes
fi
end_alarms
curl -fsS --noproxy '*' --unix-socket client:1 "http://localhost/v3/kv/put?[1-$SKIPPED_REVISIONS]" \
  -d "{\"key\":\"$(printf %s "$key" | base64)\"}" > /dev/null
ask del "$key" > /dev/null
stop_etcd

# The member restarts anyway. Without this flag, it would found an empty cluster if it lost its data later.
if ! grep -q -e --initial-cluster-state= "$MANIFEST"; then
  sed "s|^\\( *- \\)--initial-cluster=.*|&\\n\\1$EXISTING_CLUSTER|" "$MANIFEST" > "$KW_IN/new"
  kw_replace "$MANIFEST" 600 root:root
fi
kw_keep_member "$KEPT_COPY"
mv "$MEMBER" "$WORK_DIR/old"; mv "$data/member" "$MEMBER"; sync
[ -z "$is_restored" ] || printf '%s%s\n' "$OWN_WARNING" "etcd's database was ahead of its log, so kubewright restored \
it as a new etcd cluster. That cannot stop lost members that return. Reset each with kubewright reset --node NAME"
