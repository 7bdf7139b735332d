# Asks the kernel where it would send a packet for each argument. This sends nothing.
# A VXLAN link finds the MAC address of the next hop among its neighbours, and the remote machine by that address.

after() { awk -v key="$1" '{ for (i = 1; i < NF; i++) if ($i == key) { print $(i + 1); exit } }'; }
for address; do
  if ! route=$(ip -4 -o route get "$address" 2>&1); then
    # The kernel's errors for no route, and for the types `unreachable`, `prohibit` and `blackhole`.
    case $route in *'is unreachable' | *'No route to host' | *'Permission denied' | *'Invalid argument')
      echo "$address|none" ;;
    esac
    continue
  fi
  case $route in 'local '*) echo "$address|local"; continue ;; esac
  link=$(echo "$route" | after dev); gateway=$(echo "$route" | after via); remote=
  if ip -d -o link show dev "$link" | grep -q ' vxlan id ' && entries=$(bridge fdb show dev "$link"); then
    mac=$(ip -4 neigh show to "${gateway:-$address}" dev "$link" | after lladdr)
    remote=$(echo "$entries" | grep "^${mac:-none} " | after dst); remote=${remote:-none}
  fi
  echo "$address|link|$link|$gateway|$remote"
done
