# Moves the data of a removed member aside, adds a learner in its place, and gives that a vote.

NODE=
PEER_URL=
ETCD_DATA=
MANIFEST=
ADD_SECONDS=
CATCH_UP_SECONDS=

. "$FUNCTIONS"
export KW_NODE="$NODE" KW_URL="$PEER_URL"
members=$(. "$LIST_MEMBERS")
own() { printf '%s\n' "$members" | awk -F', ' '$4 == ENVIRON["KW_URL"] { print $1 }'; }
[ -z "$(own)" ] || { echo 'etcd still lists the old member, so its data stays'; exit 1; }
(umask 077; mkdir -p "$kept")
. "$EXPECT_SPACE"
kw_still
joining "$(printf '%s\n' "$members" | awk -F', ' '{ printf "%s=%s,", $3, $4 }')$KW_NODE=$KW_URL"
kw_set_aside "$ETCD_DATA/member"; sync -f "$MANIFEST" "$kept"
is_added() {
  . "$ADD_LEARNER" > /dev/null 2> "$KW_IN/said" || :
  members=$(. "$LIST_MEMBERS") && [ -n "$(own)" ]
}
kw_until "$ADD_SECONDS" 'etcd to take the new member' is_added || { tail -n 1 "$KW_IN/said"; exit 1; }
kw_count_ends etcd
kw_resume
votes() {
  . "$PROMOTE" "$(own)" > /dev/null 2> "$KW_IN/said" ||
    grep -q 'only promote a learner member$' "$KW_IN/said" || { kw_learner_progress; return 1; }
}
kw_pause=1
kw_await_pod "$CATCH_UP_SECONDS" etcd 'to get the data as a new member' votes || { tail -n 1 "$KW_IN/said"; exit 1; }
