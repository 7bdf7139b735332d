/**
 * Programs that come before those of the same name in the PATH of kube-router. kube-router saves the whole filter table and all ipsets, edits them, and writes everything back. Changes that kube-proxy,
 * flannel or a firewall made in between would be lost, and rules of a newer iptables would be damaged (kube-router issues 1248, 1370 and 1372). With these programs, it sees and replaces only its own
 * chains and sets.
 *
 * They call `xtables-nft-multi` directly. In the image, each iptables command is a wrapper that must change links at its first call, and fails on a read-only root.
 */
export const POLICY_PROGRAMS = {
  // kube-router 2.11 adds its rule that accepts packets (see below) with this command. It warns if that chain is empty, so the rule stays and decides nothing.
  iptables: `#!/bin/sh
case " $* " in *' --mark 0x20000/0x20000 -j ACCEPT '*)
  for word; do shift; [ "$word" != ACCEPT ] || word=RETURN; set -- "$@" "$word"; done ;;
esac
exec xtables-nft-multi iptables "$@"
`,
  'iptables-save': `#!/bin/sh
saved=$(xtables-nft-multi iptables-save "$@") || exit
printf '%s\\n' "$saved" | grep -E '^([*#]|COMMIT|(:|-A )KUBE-(ROUTER|POD-FW|NWPLCY)-)'
`,
  // The same transaction removes chains that are not in the new text. Three kinds of rules change on the way:
  // - kube-router accepts what policies allow before kube-proxy and the node check it. Without that rule, source ranges of load balancers and closed ports still apply.
  // - The kernel takes comments of up to 255 characters. A single policy with a long name would block all policies, so comments are cut.
  // - The iptables in upstream's image of kube-router 2.1 does not find existing rules, so each pass adds them again (kube-router issue 1676). Only the first copy stays.
  'iptables-restore': `#!/bin/sh
case " $* " in *' --help '*) exec xtables-nft-multi iptables-restore "$@" ;; esac
before=$(xtables-nft-multi iptables-save -t filter) || exit
{ printf '%s\\n' "$before" | sed -n 's/^:\\(KUBE-\\(ROUTER\\|POD-FW\\|NWPLCY\\)-[^ ]*\\) .*/was \\1/p'; cat; } | awk '
  $1 == "was" { gone[$2]; next }
  /^:/ { delete gone[substr($1, 2)] }
  /--mark 0x20000\\/0x20000 -j ACCEPT/ { next }
  /^-A KUBE-ROUTER-/ && seen[$0]++ { next }
  match($0, /--comment "[^"]*"/) && RLENGTH > 212 { $0 = substr($0, 1, RSTART + 210) "\\"" substr($0, RSTART + RLENGTH) }
  /^COMMIT/ { for (chain in gone) print ":" chain " - [0:0]"; for (chain in gone) print "-X " chain }
  { print }
' > /run/policies/rules && xtables-nft-multi iptables-restore --noflush "$@" < /run/policies/rules && touch /run/policies/applied
`,
  ipset: `#!/bin/sh
PATH=\${PATH#*:}
[ "$1" = save ] || exec ipset "$@"
saved=$(ipset save) || exit
printf '%s\\n' "$saved" | grep -E '^(create|add) KUBE-(SRC|DST)-' || :
`,
} as const;

/** Removes everything that kube-router has written on a node, for a cluster that no longer enforces policies. */
export const POLICY_REMOVAL = `set -e
xtables-nft-multi iptables-save -t filter | awk '
  function ours(name) { return name ~ /^KUBE-(ROUTER|POD-FW|NWPLCY)-/ }
  /^:/ { chain = substr($1, 2); if (ours(chain)) { chains[++count] = chain; print ":" chain " - [0:0]" } next }
  /^-A/ { if (!ours($2) && ours($NF)) { sub(/^-A/, "-D"); print } next }
  /^COMMIT/ { for (i = 1; i <= count; i++) print "-X " chains[i] }
  { print }
' | xtables-nft-multi iptables-restore --noflush
for set in $(ipset list -name | grep -E '^KUBE-(SRC|DST)-'); do ipset destroy "$set"; done
touch /run/policies/removed
exec sleep 2147483647
` as const;

/**
 * A probe that waits up to 4 s for the file `$1`. So the pod is ready as soon as the file exists, and not at the next probe. It counts without `$(...)`, which the kubelet would
 * read as a variable.
 */
export const AWAIT_FILE = 'tries=; until [ -e "$1" ]; do [ "${#tries}" -lt 40 ] || exit 1; tries=x$tries; sleep 0.1; done' as const;
