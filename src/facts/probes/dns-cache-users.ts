import { DNS_CACHE_ADDRESS, DNS_CACHE_LINK } from '../../model/dns-cache.ts';
import { quote } from '../../shell/quote.ts';
import { RUNTIME_DATA_SHELL } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import type { HostFacts } from '../host-facts.ts';
import { linesOf } from '../observe/sections.ts';

const UNLISTED = 'pods that containerd did not list';

/** Reads the paths of the files without the address, and then the table of `crictl pods`. */
const OTHER_PODS = `/^\\// { count = split($0, part, "/"); free[part[count - 1]]; next }
!($1 in free) { for (i = 2; i < NF; i++) if ($i == "Ready") { print $(i + 2) "/" $(i + 1); break } }`;

/**
 * Prints the running pods that have the cache's address, as `namespace/name`. The API does not show that: a pod keeps
 * the name servers from its start, in a file of containerd. A pod counts unless that file proves otherwise.
 */
export const PRINT_CACHE_USERS = `${RUNTIME_DATA_SHELL}
if running=$(timeout ${limit(8)} crictl pods --state Ready --no-trunc); then {
  find "$kw_runtime_data/io.containerd.grpc.v1.cri/sandboxes" -maxdepth 2 -name resolv.conf -size -64k \\
    -exec grep -LwF ${DNS_CACHE_ADDRESS} {} + || :
  printf '%s\\n' "$running"
} | awk ${quote(OTHER_PODS)}; else echo ${quote(UNLISTED)}; fi`;

/** Without the address, the cache has not run since the boot. Kubespray's cache has the same interface. */
export const CACHE_USERS = `if [ -e /sys/class/net/${DNS_CACHE_LINK} ] &&
  ip -o address show dev ${DNS_CACHE_LINK} | grep -qwF ${DNS_CACHE_ADDRESS}; then\n${PRINT_CACHE_USERS}\nfi`;

const POD = /^[a-z\d-]{1,63}\/[a-z\d.-]{1,253}$/;

export function parseCacheUsers(text = ''): Pick<HostFacts, 'dnsCacheUsers'> {
  const users = linesOf(text).map((line) => (POD.test(line) ? line : UNLISTED));
  return users.length === 0 ? {} : { dnsCacheUsers: [...new Set(users)].sort() };
}
