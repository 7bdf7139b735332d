import { constant, text, type ClusterScoped } from '../../../model/scope.ts';
import { RELEASE_SHELL } from '../../network/flannel/held-pods.ts';

const NOTHING = constant('');

/** kube-router 2.11 and newer let every pod send and get pings, whatever its policies say. */
const WITHOUT_PINGS = {
  command: constant(`case " $* " in *' KUBE-NWPLCY-COMMON '*'-type echo-'*) exit 0 ;; esac\n`),
  rules: constant('  /^-A KUBE-NWPLCY-COMMON .*-type (8|128|129) -j ACCEPT/ { next }\n'),
};

/**
 * Programs that come before those of the same name in the PATH of kube-router. kube-router saves the whole filter table
 * and all ipsets, edits them, and writes everything back. Changes that kube-proxy, flannel or a firewall made in
 * between would be lost, and rules of a newer iptables would be damaged (kube-router issues 1248, 1370 and 1372).
 * With these programs, it sees and replaces only its own chains and sets.
 *
 * They call `xtables-nft-multi` directly. In the image, each iptables command is a wrapper that must change links at
 * its first call, and fails on a read-only root.
 */
const programsOf = (tool: ClusterScoped<string>, further: ClusterScoped<string>, isClosed: boolean) => ({
  // kube-router 2.11 adds its rule that accepts packets (see below) with this command.
  // It warns if that chain is empty, so the rule stays and decides nothing.
  plain: text`#!/bin/sh
case " $* " in *' --mark 0x20000/0x20000 -j ACCEPT '*)
  for word; do shift; [ "$word" != ACCEPT ] || word=RETURN; set -- "$@" "$word"; done ;;
esac
${isClosed ? WITHOUT_PINGS.command : NOTHING}exec xtables-nft-multi ${tool} "$@"
`,
  save: text`#!/bin/sh
saved=$(xtables-nft-multi ${tool}-save "$@") || exit
printf '%s\\n' "$saved" | grep -E '^([*#]|COMMIT|(:|-A )KUBE-(ROUTER|POD-FW|NWPLCY)-)'
`,
  // The same transaction removes chains that are not in the new text. Three kinds of rules change on the way:
  // - kube-router accepts what policies allow before kube-proxy and the node check it.
  //   Without that rule, source ranges of load balancers and closed ports still apply.
  // - The kernel takes comments of up to 255 characters.
  //   A single policy with a long name would block all policies, so comments are cut.
  // - The iptables in upstream's image of kube-router 2.1 does not find existing rules, so each pass adds them again
  //   (kube-router issue 1676). Only the first copy stays.
  restore: text`#!/bin/sh
case " $* " in *' --help '*) exec xtables-nft-multi ${tool}-restore "$@" ;; esac
before=$(xtables-nft-multi ${tool}-save -t filter) || exit
{ printf '%s\\n' "$before" | sed -n 's/^:\\(KUBE-\\(ROUTER\\|POD-FW\\|NWPLCY\\)-[^ ]*\\) .*/was \\1/p'; cat; } | awk '
  $1 == "was" { gone[$2]; next }
  /^:/ { delete gone[substr($1, 2)] }
  /--mark 0x20000\\/0x20000 -j ACCEPT/ { next }
  /^-A KUBE-ROUTER-/ && seen[$0]++ { next }
  match($0, /--comment "[^"]*"/) \
&& RLENGTH > 212 { $0 = substr($0, 1, RSTART + 210) "\\"" substr($0, RSTART + RLENGTH) }
${isClosed ? WITHOUT_PINGS.rules : NOTHING}${further}  /^COMMIT/ { for (chain in gone) print ":" chain " - [0:0]"; for (chain in gone) print "-X " chain }
  { print }
' > /run/policies/rules && xtables-nft-multi ${tool}-restore --noflush "$@" < /run/policies/rules \
&& touch /run/policies/applied${isClosed ? text` || exit\n${RELEASE_SHELL}\nrelease ${tool}` : NOTHING}
`,
});

const IPSET = constant(`#!/bin/sh
PATH=\${PATH#*:}
[ "$1" = save ] || exec ipset "$@"
saved=$(ipset save) || exit
printf '%s\\n' "$saved" | grep -E '^(create|add) KUBE-(SRC|DST)-' || :
`);

/**
 * With two families, kube-router 2.1 keeps two copies of all sets that it has seen, and writes both back.
 * The stale copy may then win. So it sees no sets at all, and this program removes those that no rule uses.
 */
const DUAL_STACK_IPSET = constant(`#!/bin/sh
PATH=\${PATH#*:}
[ "$1" = save ] || exec ipset "$@"
for set in $(ipset list -terse | awk '$1 == "Name:" { name = $2 } $1 == "References:" && $2 == 0 \
&& name ~ /^(inet6:)?KUBE-(SRC|DST)-/ { print name }'); do ipset destroy "$set" || :; done
`);

const [IPV4_SETS, ALL_SETS] = [constant('KUBE-(SRC|DST)-'), constant('(inet6:)?KUBE-(SRC|DST)-')];

/**
 * Corrects two faults of kube-router 2.1. Its IPv6 sets have a prefix that its rules lack.
 * And it rejects the packets with which a pod finds its neighbors, although ARP is not filtered either.
 */
const FOR_IPV6 = constant(`  { gsub(/--match-set KUBE-/, "--match-set inet6:KUBE-") }
  /^:KUBE-POD-FW-/ { pods[substr($1, 2)] }
  /--icmpv6-type 13[56] -j RETURN/ { next }
  /^COMMIT/ { for (chain in pods) for (type = 135; type <= 136; \
type++) print "-I " chain " 1 -p ipv6-icmp -m icmp6 --icmpv6-type " type " -j RETURN" }
`);
/** No rule may go into a chain that the same transaction has deleted. */
const NOT_IN_DELETED = constant('  $1 == "-X" { delete pods[$2] }\n');

interface Variant {
  /** The cluster has the default `closed-pod-network`, so each pass releases the held pods that now have rules. */
  readonly isClosed: boolean;
  /** The controller deletes its old chains in its input, as it does since 2.12. */
  readonly deletesChains: boolean;
}

export function policyPrograms({ isClosed, deletesChains }: Variant) {
  const four = programsOf(constant('iptables'), NOTHING, isClosed);
  const six = programsOf(constant('ip6tables'), text`${deletesChains ? NOT_IN_DELETED : NOTHING}${FOR_IPV6}`, isClosed);
  const ipv4 = { iptables: four.plain, 'iptables-save': four.save, 'iptables-restore': four.restore, ipset: IPSET };
  const ipv6 = { ip6tables: six.plain, 'ip6tables-save': six.save, 'ip6tables-restore': six.restore };
  return { ipv4, dualStack: { ...ipv4, ...ipv6, ipset: DUAL_STACK_IPSET } };
}

const chainRemoval = (tool: ClusterScoped<string>) => text`xtables-nft-multi ${tool}-save -t filter | awk '
  function ours(name) { return name ~ /^KUBE-(ROUTER|POD-FW|NWPLCY)-/ }
  /^:/ { chain = substr($1, 2); if (ours(chain)) { chains[++count] = chain; print ":" chain " - [0:0]" } next }
  /^-A/ { if (!ours($2) && ours($NF)) { sub(/^-A/, "-D"); print } next }
  /^COMMIT/ { for (i = 1; i <= count; i++) print "-X " chains[i] }
  { print }
' | xtables-nft-multi ${tool}-restore --noflush`;

const removalOf = (chains: ClusterScoped<string>, sets: ClusterScoped<string>) => text`set -e
${chains}
for set in $(ipset list -name | grep -E '^${sets}'); do ipset destroy "$set"; done
touch /run/policies/removed
exec sleep 2147483647
`;

/** Removes everything that kube-router has written on a node, for a cluster that no longer enforces policies. */
export const POLICY_REMOVAL = removalOf(chainRemoval(constant('iptables')), IPV4_SETS);
export const DUAL_STACK_REMOVAL = removalOf(
  text`${chainRemoval(constant('iptables'))}\n${chainRemoval(constant('ip6tables'))}`,
  ALL_SETS,
);

/**
 * A probe that waits up to 4 s for the file `$1`. So the pod is ready as soon as the file exists, and not at the next
 * probe. It counts without `$(...)`, which the kubelet would read as a variable.
 */
export const AWAIT_FILE =
  'tries=; until [ -e "$1" ]; do [ "${#tries}" -lt 40 ] || exit 1; tries=x$tries; sleep 0.1; done' as const;
