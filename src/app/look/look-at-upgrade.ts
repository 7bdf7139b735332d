import { hostOfNode, type Observed } from '../../facts/observed.ts';
import { configuredVersion } from '../../facts/node-versions.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { parseUpgrade } from '../../facts/upgrade/parse-upgrade.ts';
import type { UpgradeFacts } from '../../facts/upgrade/upgrade-facts.ts';
import { upgradeScript } from '../../facts/upgrade/upgrade-script.ts';
import type { Host } from '../../hosts/host.ts';
import type { Cluster, Role } from '../../model/cluster.ts';
import { compareVersions, isRelease } from '../../model/kubernetes-version.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { UpgradeInput } from '../../rules/preflight/preflight-input.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { unseenFact } from './unseen-fact.ts';

/** An audit log may have to be read. */
const TIMEOUT_MS = 60_000;

interface UpgradeLook {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
}

/**
 * Reads what decides about an upgrade, from each node that was seen.
 * Undefined if the file has no newer version, or if the first control plane has it already.
 */
export async function lookAtUpgrade(
  { wide, nodes }: Cluster,
  snapshot: Snapshot,
  { fleet, signal, onProgress }: UpgradeLook,
): Promise<UpgradeInput | undefined> {
  const from = snapshot.cluster.state === 'known' ? configuredVersion(snapshot.cluster.value) : '';
  const to = `v${wide.kubernetesVersion}`;
  if (!isRelease(from) || compareVersions(from, to) >= 0) return undefined;
  onProgress(`checking whether the cluster can be upgraded from ${from.slice(1)} to ${to.slice(1)}`);
  const minor = to.slice(1).split('.').slice(0, 2).join('.');
  const seen = nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name).state === 'known' ? fleet.get(toHostId(name)) : undefined;
    return host === undefined ? [] : [{ name, role, host }];
  });
  const look = async (host: Host, role: Role): Promise<Observed<UpgradeFacts>> => {
    try {
      return known(parseUpgrade(await host.read(upgradeScript(role, minor), { signal, timeoutMs: TIMEOUT_MS }), role));
    } catch (error) {
      return unseenFact(error, signal);
    }
  };
  const facts = await Promise.all(seen.map(async ({ name, role, host }) => [name, await look(host, role)] as const));
  return { from: from.slice(1), to: to.slice(1), facts: Object.fromEntries(facts) };
}
