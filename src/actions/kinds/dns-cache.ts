import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { PRINT_CACHE_USERS } from '../../facts/probes/dns-cache-users.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_LINK, DNS_CACHE_NAME } from '../../model/dns-cache.ts';
import { command, quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';

/** The DNS cache of this node resolves a name. Its own probes pass even if it reaches no DNS server. */
export interface DnsCacheAnswersAction {
  readonly kind: 'dns-cache-answers';
  readonly name: string;
  readonly deadlineSeconds: number;
}

/** Neither the kubelet of this node nor one of its pods has the address of the DNS cache. */
export interface DnsCacheUnusedAction {
  readonly kind: 'dns-cache-unused';
  readonly deadlineSeconds: number;
}

/** Asks the server at ADDRESS and PORT for the IPv4 address of NAME (RFC 1035), and fails without one. */
export const LOOK_UP = String.raw`use Socket; ($address, $port, $name) = @ARGV;
$SIG{ALRM} = sub { die "no answer\n" }; alarm 3;
socket(S, PF_INET, SOCK_DGRAM, 0) && connect(S, sockaddr_in($port, inet_aton($address))) or die "$!\n";
send(S, pack("n6 (C/a)*", 1, 0x100, 1, 0, 0, 0, split /\./, $name) . pack("x n2", 1, 1), 0) or die "$!\n";
defined recv(S, $reply, 512, 0) or die "$!\n";
(undef, $flags, undef, $answers) = unpack "n4", $reply;
$answers or die "an answer without an address, with the response code ", $flags & 15, "\n"`;

const awaitOrSay = (seconds: number, what: string, test: string): string =>
  `kw_pause=1 kw_until ${seconds} ${quote(what)} ${test} || { printf '%s\\n' "$why"; exit 1; }`;

export const dnsCacheAnswersKind: MeansKind<DnsCacheAnswersAction> = {
  words: ({ name }) => `wait until the DNS cache resolves ${name}`,
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  advice: () =>
    `read kubectl describe and kubectl logs for the node's pod of kube-system/${DNS_CACHE_NAME}. It needs its image, the kernel module dummy, port 53 of ${DNS_CACHE_ADDRESS}, and a way from the node to the DNS service over TCP. To go on without it, remove spec.dns.cache`,
  // Without the interface, the query would go to the node's router.
  script: ({ name, deadlineSeconds }) => ({
    shell: `answers() {
  why='the cache has not created the interface ${DNS_CACHE_LINK}'
  [ -e /sys/class/net/${DNS_CACHE_LINK} ] || return 1
  why=$(${command('perl', '-e', LOOK_UP, DNS_CACHE_ADDRESS, '53', name)} 2>&1) && return
  why="asking ${DNS_CACHE_ADDRESS}: $why"; return 1
}
${awaitOrSay(deadlineSeconds, 'the DNS cache', 'answers')}`,
  }),
};

export const dnsCacheUnusedKind: MeansKind<DnsCacheUnusedAction> = {
  words: () => 'check that no pod uses the DNS cache',
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  advice: () => 'the cache stays. Recreate these pods, then run the command again',
  script: ({ deadlineSeconds }) => ({
    shell: `users() {
${PRINT_CACHE_USERS}
}
is_unused() {
  why='the kubelet still gives new pods the address ${DNS_CACHE_ADDRESS}'
  ! grep -qwF ${DNS_CACHE_ADDRESS} ${KUBELET_CONFIG} || return 1
  found=$(users | head -n 20)
  why="these pods use ${DNS_CACHE_ADDRESS}:
$found"
  [ -z "$found" ]
}
${awaitOrSay(deadlineSeconds, 'the last pod that uses the DNS cache', 'is_unused')}`,
  }),
};
