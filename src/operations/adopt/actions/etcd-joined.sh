# Adds a member on this node as a learner, and gives it a vote. If it does not catch up, removes it again.

NODE=
ETCD_DATA=
ETCD_MANIFEST=
DRIFTED_EXIT=
ETCD_MOVE_MARK=
ADOPTION_DIR=
ADD_SECONDS=
CATCH_UP_SECONDS=
POD_SECONDS=
PEER_URL=

. "$MEMBER_FUNCTIONS"
. "$PLACE_MANIFEST"
. "$LEARNER_PROGRESS"
export KW_NODE="$NODE"
. "$WRITE_MANIFEST"
mv "$KW_IN/new" "$KW_IN/first"
look
if [ -n "$id" ] || [ -e "$ETCD_DATA/member" ] || [ -e "$ETCD_MANIFEST" ]; then
  echo 'this node has an etcd member already, or its data or manifest'; exit "$DRIFTED_EXIT"; fi
. "$REACHES_PEERS"
(umask 077; mkdir -p "$ETCD_DATA"; : > "$ETCD_MOVE_MARK"); sync "$ETCD_MOVE_MARK" "$ADOPTION_DIR"
said=
is_added() {
  look || return 1
  [ -n "$id" ] || { said=$(ask member add "$NODE" --learner "--peer-urls=$PEER_URL" 2>&1) && look && [ -n "$id" ]; }
}
is_promoted() {
  look || return 1
  votes || { [ "$(printf %x "$(own_id)" 2> /dev/null)" = "$id" ] && said=$(ask member promote "$id" 2>&1); } ||
    { kw_learner_progress; return 1; }
}
if kw_pause=1 kw_until "$ADD_SECONDS" 'etcd to accept a learner' is_added; then
  said=; place_manifest
  if kw_pause=1 kw_until "$CATCH_UP_SECONDS" 'the learner to catch up' is_promoted; then
    kw_until "$POD_SECONDS" 'the new member to answer' answers
    exit 0
  fi
fi
echo 'the new etcd member does not work. kubewright removes it again. The last messages:'
printf '%s\n' "$said" | tail -n 1 | cut -c 1-400; last_words
give_up
exit 1
