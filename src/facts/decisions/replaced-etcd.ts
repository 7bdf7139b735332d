import type { Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import type { ClusterFacts } from '../cluster-facts.ts';
import type { HostFacts } from '../host-facts.ts';
import { ETCD_DATA } from '../kubernetes-paths.ts';

/**
 * A file in the data of an etcd member whose database a recovery has restored as a new etcd cluster. Each line is an
 * earlier ID of that member. Lost members that return still list it under that ID.
 */
export const FORMER_IDS = 'former-ids';
export const FORMER_IDS_FILE = `${ETCD_DATA}/member/${FORMER_IDS}`;

function formerIdsOf({ files }: HostFacts): readonly string[] {
  const file = files[FORMER_IDS_FILE];
  return file?.type === 'file' ? (file.text ?? '').split('\n').filter((line) => /^[0-9a-f]{1,16}$/.test(line)) : [];
}

export const hasReplacedEtcd = (host: HostFacts): boolean => formerIdsOf(host).length > 0;

/** The control planes that have left these members behind in a recovery. Each speaks only about its own member. */
export function survivorsOf(
  members: ClusterFacts['etcdMembers'],
  hosts: Readonly<Record<HostId, Fact<HostFacts>>>,
  controlPlanes: readonly HostId[],
): readonly HostId[] {
  if (members.state !== 'known') return [];
  return controlPlanes.filter((hostId) => {
    const host = hosts[hostId];
    const former = host?.state === 'known' ? formerIdsOf(host.value) : [];
    return members.value.some(({ id, name }) => name === hostId && former.includes(id));
  });
}
