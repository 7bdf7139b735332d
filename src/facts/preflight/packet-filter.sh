# Prints `chain|NAME|HOOK|POLICY` and `packet|NAME|TEXT`. The limit cuts no chain, because its policy would then seem
# to decide. `proxy|read` says that a rule set was read, and `proxy|rules` that it has those of kube-proxy.
# `unread|STATUS` says that nft has not listed everything. `plainset|NAME`, and then `nft|VERSION`, show whether an
# older nft would crash.
OTHER_CHAINS=
MOST_LINES=
kw_nft_seconds=$((4 * ${KW_FACTOR:-1}))
# The rules for thousands of services take longer to list than a look may, and no check needs them.
# So a large rule set is listed in parts: other tables whole, and the other chains of the table `nat` one by one.
# More than 30 parts are listed whole instead, and so are names that nft may not take as words.
# Each part has the time limit, and none starts after twice that.
kw_ruleset() {
  parts=ruleset
  all=$(exec timeout "$kw_nft_seconds" nft list chains) || return
  [ "${#all}" -lt 30000 ] || parts=$(printf '%s\n' "$all" | awk -v others="$OTHER_CHAINS" '
    function add(part) { parts = parts " " part
      if (++count > 30 || part !~ /^[a-z]+,[a-z0-9]+(,[A-Za-z][A-Za-z0-9_.-]*)+$/) is_whole = 1 }
    /^table / { table = $2 "," $3; if ($3 != "nat" && $3 != "kube-proxy") add("table," table) }
    /^\tchain / && table ~ /^(ip|inet),nat$/ && $2 !~ others { add("chain," table "," $2) }
    END { print is_whole ? "ruleset" : "sets maps" parts }')
  IFS=. read -r began _ < /proc/uptime
  for part in $parts; do
    IFS=. read -r now _ < /proc/uptime
    [ $((now - began)) -le $((2 * kw_nft_seconds)) ] || return 124
    IFS=,; set -- $part; unset IFS
    timeout "$kw_nft_seconds" nft -a -t list "$@" || return
  done
}
# A table that was cut says nothing.
if . "$HAS_NFTABLES"; then
  { kw_ruleset || printf '\nunread|%s\n' $?; } 2>/dev/null |
  awk -v others="$OTHER_CHAINS" -v most="$MOST_LINES" '
  /^unread\|/ { print; is_cut = 1; next }
  /^table / { table = $2 " " $3; is_ip = $2 == "ip" || $2 == "inet"; chains = set = "" }
  /^\tflags .*dormant/ { is_ip = 0 }
  $0 == "}" { printf "%s", chains; next }
  table == "ip kube-proxy" || table == "ip nat" && /jump KUBE-SERVICES/ { has_rules = 1 }
  /^\t[a-z]/ { set = ($1 == "set" || $1 == "map") && table !~ / kube-proxy$/ ? table " " $2 : "" }
  set != "" && $1 == "type" && ($3 != "." || $(NF - 1) == ":") && !seen[set]++ && ++sets <= 5 { print "plainset|" set }
  /^\tchain / { name = table " " $2; is_inside = is_ip && $2 !~ others && table != "ip kube-proxy"
    hook = policy = rules = ""; n = 1; next }
  # The rules of a chain without a name are indented further.
  !is_inside || /^\t\t[\t}]/ { next }
  $1 == "type" { hook = $4; policy = /policy drop/ ? "drop" : "accept"; next }
  $1 == "}" { if (lines + n <= most) { lines += n; chains = chains "chain|" name "|" hook "|" policy rules "\n" }
    is_inside = 0; next }
  ++n <= most { sub(/^[ \t]+/, ""); rules = rules "\npacket|" name "|" $0 }
  END { if (table != "" && !is_cut) print "proxy|read"; if (has_rules) print "proxy|rules"
    if (sets && ("nft --version" | getline) > 0) print "nft|" substr($2, 2) }'
fi
kw_saved_chains() {
  "$2" | awk -v kind="$1" -v others="$OTHER_CHAINS" -v most="$MOST_LINES" '
  /^\*/ { table = $1 }
  /^:KUBE-PROXY-CANARY/ { print "proxy|read" }
  table == "*nat" && /-j KUBE-SERVICES/ { print "proxy|rules" }
  table != "*filter" { next }
  /^:/ && substr($1, 2) !~ others { policies[substr($1, 2)] = tolower($2) }
  $1 == "-A" && $2 in policies { if (++lines > most) delete policies[$2]; else print "packet|" kind " filter " $2 "|" $0 }
  END { for (name in policies) {
    print "chain|" kind " filter " name "|" (policies[name] == "-" ? "" : tolower(name)) "|" policies[name] } }'
}
if [ -e /proc/net/ip_tables_names ] && read -r _ < /proc/net/ip_tables_names &&
  command -v iptables-legacy-save > /dev/null
then kw_saved_chains legacy iptables-legacy-save; fi
# A node needs no nft. Its kubelet has loaded the modules of iptables.
if ! command -v nft > /dev/null && [ -e /etc/kubernetes/kubelet.conf ]; then kw_saved_chains nft iptables-nft-save; fi
