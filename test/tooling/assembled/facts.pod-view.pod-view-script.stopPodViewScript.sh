read -r root 2> /dev/null < /run/kubewright-verify-1.pid || exit 0
kill -TERM $(cat /proc/[0-9]*/stat 2> /dev/null | awk -v root="$root" '{ p = $1; sub(/^.*\) /, ""); up[p] = $2 }
  END { for (p in up) { for (q = p; q + 0 > 1 && q != root; q = up[q]); if (q == root) print p } }') 2> /dev/null
echo stopped
