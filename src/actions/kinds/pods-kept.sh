# A kubelet can be Ready before it has judged its pods. It gives each pod that it admits a new token, and marks the
# others as Failed with a reason. Pods without a token are judged at the same time as the others.

ALLOWED=
COMPLAINT=
UNFINISHED=
SHOWN=
JUDGED_SECONDS=30

if [ -s "$KW_IN/pods-before" ]; then
. "$KUBELET_DATA_SHELL"
are_judged() {
  . "$LIST_PODS" > "$KW_IN/pods-listed" 2> /dev/null || return 1
  awk 'NR == FNR { ran[$1]; next } $1 in ran' "$KW_IN/pods-before" "$KW_IN/pods-listed" > "$KW_IN/pods-now"
  for uid in $(awk '$3 == "Running" { print $1 }' "$KW_IN/pods-now"); do
    [ -z "$(find "$kw_kubelet_data/pods/$uid/volumes" -maxdepth 3 \
      -path '*/kube-api-access-*/..data' ! -newer "$KW_IN/pods-before" 2> /dev/null)" ] || return 1
  done
}
: > "$KW_IN/pods-now"
kw_pause=1; kw_until "$JUDGED_SECONDS" 'the kubelet to judge its pods' are_judged > /dev/null ||
  printf '%s\n' "$UNFINISHED"
kw_pause=
. "$ADD_DELETED"
. "$WARN_OF_UNJUDGED"
awk -v allowed="$ALLOWED" '$3 == "Failed" && $4 != "-" && $4 != "DeadlineExceeded" &&
  !index(allowed, " " $2 " ") { print $2 " (" $4 ")" }' "$KW_IN/pods-now" > "$KW_IN/pods-lost"
if [ -s "$KW_IN/pods-lost" ]; then
  printf '%s\n' "$COMPLAINT"
  head -n "$SHOWN" "$KW_IN/pods-lost"
  exit 1
fi
fi
