# Turns a saved rule set into input for a restore. The restore removes these chains and the rules that lead to them,
# and keeps everything else. `KW_CHAINS` has the names, with a blank before and after each.
# It also removes chains whose names end with a digest, unless they are in `KW_KEPT`. kube-proxy makes such chains for
# each new pod of a service, and kube-router renames its own after each change.
# So the drain of a node makes chains that the plan could not know.
# Calico and the DNS cache also have rules that lead to no chain. `KW_CACHE` has the addresses of the cache.

function listed(name, list) { return index(ENVIRON[list], " " name " ") > 0 }
function generated(name) {
  return (match(name, /^KUBE-(SVC|SVL|EXT|FW|SEP|POD-FW|NWPLCY)-/) && length(name) == RLENGTH + 16) ||
    (name ~ /^cali-/ && listed("cali-INPUT", "KW_CHAINS"))
}
function ours(name) { return listed(name, "KW_CHAINS") || (generated(name) && !listed(name, "KW_KEPT")) }
function is_lone() {
  if (/ --comment "?cali:/) return listed("cali-INPUT", "KW_CHAINS")
  if ($2 !~ /^(PREROUTING|INPUT|OUTPUT)$/ || !/ -j (ACCEPT|NOTRACK|CT --notrack)$/) return 0
  return / --comment "NodeLocal DNS Cache: / || (($3 == "-s" || $3 == "-d") && listed($4, "KW_CACHE"))
}
/^\*/ { print; count = 0; next }
/^:/ { name = substr($1, 2); if (ours(name)) { chains[++count] = name; print ":" name " - [0:0]" } next }
/^-A/ && !ours($2) {
  if (is_lone()) { sub(/^-A/, "-D"); print; next }
  # What a comment says is no part of the rule.
  bare = $0; gsub(/"([^"\\]|\\.)*"/, "", bare); n = split(bare, word, " ")
  for (i = 3; i < n; i++)
    if ((word[i] == "-j" || word[i] == "-g") && ours(word[i + 1])) { sub(/^-A/, "-D"); print; break }
  next
}
/^COMMIT/ { for (i = 1; i <= count; i++) print "-X " chains[i]; print }
