# Defines `takes_pods`, `has_room` and `starts_pod`, to be called in this order. Each sets `$why` if it fails.
# `$is_patient`: errors do not end the wait. A node that lacks `$IMAGE` uses the pause image that it has.

LEAST_SECONDS=
MOST_ERRORS=
TRIAL_NAME=
IMAGE=
MANIFESTS_DIR=
TRIAL_POD=
TRIAL_MANIFEST=
TRIAL_SECONDS=
ENDED_SECONDS=20

. "$ADMISSION"
cri() { timeout $((10 * ${KW_FACTOR:-1})) crictl "$@" 2> /dev/null; }
pod_errors() {
  journalctl -u kubelet.service --no-pager -o cat --since "@$begin" 2> /dev/null \
    | grep -F "$trial" | grep -E 'Error syncing pod|admission denied'
}
pod_runs() {
  [ -n "$(cri ps -q --state Running --name "$trial")" ] || return 1
  [ -n "$(cri inspectp -o go-template --template '{{.status.network.ip}}' \
    "$(cri pods -q --state Ready --name "$trial" | head -n 1)")" ]
}
is_decided() {
  if pod_runs; then why=; return 0; fi
  [ -z "${is_patient:-}" ] && [ $(($(date +%s) - begin)) -ge $((LEAST_SECONDS * ${KW_FACTOR:-1})) ] \
    && [ "$(pod_errors | wc -l)" -ge "$MOST_ERRORS" ]
}
has_ended() { [ -z "$(cri pods -q --state Ready --name "$trial")" ]; }
starts_pod() {
  begin=$(date +%s); trial=$TRIAL_NAME-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')
  image="$IMAGE"
  cri inspecti "$image" > /dev/null || image=$(cri images \
    | awk -v found="$image" '$1 ~ /\/pause$/ && $2 != "<none>" { found = $1 ":" $2 } END { print found }')
  mkdir -p "$MANIFESTS_DIR"
  printf '%s\n' "$TRIAL_POD" | sed "s|@NAME@|$trial|g; s|@IMAGE@|$image|" > "$KW_IN/new"
  kw_replace "$TRIAL_MANIFEST" 600 root:root
  why="the pod did not run within $((TRIAL_SECONDS * ${KW_FACTOR:-1})) s"
  kw_until "$TRIAL_SECONDS" 'a new pod' is_decided > /dev/null
  if [ -n "$why" ]; then
    said=$(pod_errors | grep -v BackOff | tail -n 1 | sed 's/.* err="//; s/.*desc = //; s/" pod=.*//' | tr -d '\\"')
    why=$(printf %s "${said:-$why}" | cut -c 1-600)
  fi
  rm -f "$TRIAL_MANIFEST"
  kw_until "$ENDED_SECONDS" 'the end of the pod' has_ended > /dev/null
  [ -z "$why" ]
}
