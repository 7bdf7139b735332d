import type { HostFacts } from '../../../facts/host-facts.ts';
import { dnsCacheAt } from '../../../facts/network-agents.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import { nameserversIn, PLAIN_RESOLVER, RESOLVED_RESOLVER } from '../../../facts/probes/resolver.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { cacheLoop } from '../../../rules/dns/cache.ts';
import { nameRanges } from '../../../util/name-ranges.ts';

/** The probe follows no link, so these are the files to which `/etc/resolv.conf` may point. */
const LINKED_RESOLVERS = [RESOLVED_RESOLVER, '/run/resolvconf/resolv.conf', '/run/NetworkManager/resolv.conf'];

export const RESOLVER_PROBES = [PLAIN_RESOLVER, ...LINKED_RESOLVERS].map(
  (path) => ({ probe: 'file', path, text: true }) as const,
);

/** A DNS cache reads the nameservers of its node only when it starts, so a reboot is what closes a loop. */
export function dnsRisks(snapshot: Snapshot, rebooting: readonly string[]): readonly string[] {
  if (snapshot.cluster.state !== 'known') return [];
  const cluster = snapshot.cluster.value;
  const loop = cacheLoop(cluster);
  const nodes = rebooting.filter((name) => {
    const host = hostOfNode(snapshot, name);
    return host.state === 'known' && serversOf(host.value).some((server) => dnsCacheAt(cluster, server) !== undefined);
  });
  if (loop === undefined || nodes.length === 0) return [];
  return [`warning: on ${nameRanges(nodes)}, ${loop.title}. First ${loop.fix}`];
}

function serversOf({ files }: HostFacts): readonly string[] {
  return RESOLVER_PROBES.flatMap(({ path }) => {
    const file = files[path];
    return file?.type === 'file' ? nameserversIn(file.text) : [];
  });
}
