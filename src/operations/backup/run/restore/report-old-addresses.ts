import type { SettleContext } from '../../../../app/look/observe-settled.ts';
import { searchAddresses } from '../../../../app/look/search-addresses.ts';
import { controlPlaneIds } from '../../../../facts/decisions/control-plane-authorities.ts';
import { dependentsOf } from '../../../../facts/dependents/dependents-of.ts';
import type { Cluster } from '../../../../model/cluster.ts';
import { keysToRotate } from '../../../../model/keys-left.ts';
import { nameRanges } from '../../../../util/name-ranges.ts';
import type { BackupObjects } from './backup-objects.ts';

/** The nodes of the backup, with their addresses, whose machines the cluster file does not have. */
function oldMachines(
  { nodes }: Pick<Cluster, 'nodes'>,
  before: BackupObjects['nodes'],
): readonly (readonly [name: string, address: string])[] {
  const present = new Set<string>(nodes.map(({ name, address }) => address.openFor(name)));
  return Object.entries(before).filter(([, address]) => address !== '' && !present.has(address));
}

/** The restored cluster has the keys of the old one. */
export function oldKeyLines(cluster: Pick<Cluster, 'nodes'>, before: BackupObjects['nodes']): readonly string[] {
  const names = oldMachines(cluster, before).map(([name]) => name);
  const keys = keysToRotate('Each control plane among them', 'control-plane');
  return names.length === 0 ? [] : [`the restore does not clean the old machines of ${nameRanges(names)}. ${keys}`];
}

/** After a restore, names the objects that contain addresses which only the nodes of the backup had. */
export async function reportOldAddresses(
  { nodes }: Pick<Cluster, 'nodes'>,
  before: BackupObjects['nodes'],
  { fleet, signal, onProgress }: Omit<SettleContext, 'purpose'>,
): Promise<void> {
  const old = oldMachines({ nodes }, before).map(([, address]) => address);
  const [host] = controlPlaneIds(nodes).flatMap((hostId) => fleet.get(hostId) ?? []);
  if (old.length === 0 || host === undefined) return;
  const search = await searchAddresses(host, old, { signal });
  if (search.state !== 'known') return onProgress(`the search for the old addresses failed: ${search.why}`);
  for (const { object, why } of dependentsOf(search.value, old)) onProgress(`replace an old address: ${object} ${why}`);
  for (const { list, why } of search.value.unread)
    onProgress(`${list} could not be searched for old addresses: ${why}`);
}
