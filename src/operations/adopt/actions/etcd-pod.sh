# Moves the member from its unit into a static pod, and back if it does not work there.
# etcd may need longer to stop than its unit allows. systemd then kills it,
# and would list the unit as failed from then on.

NODE=
ETCD_UNIT=
ETCD_DRAFT=
ETCD_MANIFEST=
DEADLINE_SECONDS=

. "$ETCD_POD_SHELL"
. "$TO_UNIT"
. "$FREE_ETCD_SHELL"
. "$WRITE_MANIFEST"
systemctl daemon-reload
id=$(own_id); [ -n "$id" ] || { echo 'the etcd member does not answer, so kubewright leaves it as it is'; exit 1; }
is_renamed() {
  kw_free_etcd
  answers && [ "$(own_id)" = "$id" ] \
    && . "$LIST_MEMBERS" | awk -F', ' '{ print $3 }' | grep -qxF "$NODE"
}
keep_draft
systemctl stop "$ETCD_UNIT"
systemctl reset-failed "$ETCD_UNIT" || :
if ! mv -fT "$ETCD_DRAFT" "$ETCD_MANIFEST" \
  || ! kw_until "$DEADLINE_SECONDS" 'the pod of etcd to answer as the same member' is_renamed; then
  echo "etcd does not work as a static pod. kubewright starts $ETCD_UNIT again. The messages of the pod:"
  last_words
  to_unit
  exit 1
fi
. "$AWAIT_SERVER"
