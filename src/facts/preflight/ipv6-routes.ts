import { isIPv6Address, isIPv6Range } from '../../model/ipv6.ts';

export interface IPv6Route {
  /** `::/0` for a default route. */
  readonly range: string;
  readonly interface: string;
  /** The kernel has learned it from a router, and will stop listening to routers when the machine forwards packets. */
  readonly endsWithForwarding: boolean;
}

/**
 * With `accept_ra` at 2, the kernel goes on listening. At 0, a program such as systemd-networkd listens in its place.
 */
export const IPV6_ROUTES = `ip -6 -o route show table all 2>/dev/null \
| sed -nE 's/^((default|[0-9a-f]*:[0-9a-f:/]*) )/route6|\\1/p'
grep -slx 1 /proc/sys/net/ipv6/conf/*/accept_ra | sed -E 's,.*/conf/(.*)/accept_ra,kernel-ra|\\1,'`;

/** `routes` and `listening` are the lines `route6` and `kernel-ra`, without these words. */
export function parseIPv6Routes(routes: readonly string[], listening: readonly string[]): readonly IPv6Route[] {
  return routes.flatMap((line) => {
    const [, to = '', device = ''] = /^(\S+)\s.*?\bdev (\S+)/.exec(line) ?? [];
    const range = to === 'default' ? '::/0' : to;
    if (!isIPv6Range(range) && !isIPv6Address(range)) return [];
    return [
      { range, interface: device, endsWithForwarding: line.includes(' proto ra ') && listening.includes(device) },
    ];
  });
}
