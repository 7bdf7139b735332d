import { AppError } from '../../../../errors/app-error.ts';
import { hostTraces } from '../../../../facts/join-state.ts';
import type { HostFacts } from '../../../../facts/host-facts.ts';
import { CLUSTER_CA } from '../../../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../../../facts/observed.ts';
import type { Snapshot } from '../../../../facts/snapshot.ts';
import type { Role } from '../../../../model/cluster.ts';
import { majority } from '../../../../model/quorum.ts';
import { known } from '../../../../plan/fact.ts';
import { quote } from '../../../../shell/quote.ts';
import { INIT_MARK, JOIN_MARK, RESTORE_MARK } from '../../../../shell/remote-paths.ts';
import { nameRanges } from '../../../../util/name-ranges.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import type { OpenedBackup } from './open-backup.ts';
import { refuseHeld } from '../../../../app/refusals/refuse-held.ts';

/** What identifies a backup and its cluster. */
export type BackupIdentity = Pick<OpenedBackup, 'id'> & {
  readonly objects: Pick<OpenedBackup['objects'], 'uid'>;
  readonly manifest: Pick<OpenedBackup['manifest'], 'authority'> & {
    readonly etcd: Pick<OpenedBackup['manifest']['etcd'], 'clusterId'>;
  };
};

/** The cluster on the machines, which the backup replaces. */
export interface RunningCluster {
  /** Machines with a part of it. */
  readonly nodes: readonly string[];
  /** A control plane whose etcd has a quorum. */
  readonly savedOn: string | undefined;
  /** Nodes whose machines are not in the file. */
  readonly outside: readonly string[];
  /** Its control planes have CAs, but none has that of the backup. */
  readonly hasOtherCa: boolean;
}

interface Machine {
  readonly name: string;
  readonly role: Role;
  readonly host: HostFacts;
}

/**
 * Decides what a backup meets on the machines. `begun`: an earlier run has begun to restore it, and this run continues.
 * `RunningCluster`: the cluster of the backup, or what is left of it. Throws `refused` if the machines belong to
 * another cluster, or if a part of the old one could continue elsewhere.
 * `dead`: control planes that will not come back.
 */
export function judgeMachines(
  { path, cluster }: LoadedCluster,
  backup: BackupIdentity,
  snapshot: Snapshot,
  dead: readonly string[] = [],
): 'begun' | 'bare' | RunningCluster {
  const machines = cluster.nodes.flatMap(({ name, role }): readonly Machine[] => {
    const fact = hostOfNode(snapshot, name);
    return fact.state === 'known' ? [{ name, role, host: fact.value }] : [];
  });
  if (machines.some(({ host }) => textOfMark(host) === backup.id)) return 'begun';
  const used = machines.filter(({ host }) => hasTraces(host));
  if (used.length === 0) return 'bare';
  const strangers = strangersAmong(used, backup, snapshot);
  if (strangers.length > 0)
    throw new AppError(
      'refused',
      `${nameRanges(strangers)} ${strangers.length === 1 ? 'is a node' : 'are nodes'} of another cluster than the one in the backup`,
      {
        changed: 'nothing',
        hint: `check the addresses in the cluster file. If nobody needs that cluster: kubewright reset -f ${quote(path)}`,
      },
    );
  const members = membersIn(snapshot, used);
  const here = new Set(used.flatMap(({ name, host }) => (host.hasEtcdData ? [name] : [])));
  const away = members.filter((name) => !here.has(name) && !dead.includes(name));
  if (members.length > 0 && away.length >= majority(members.length))
    throw new AppError('refused', `${nameRanges(away)} could continue the old cluster without these machines`, {
      changed: 'nothing',
      hint: `turn ${away.length === 1 ? 'it' : 'them'} off for good, and run the command again with ${away.map((name) => `--dead ${name}`).join(' ')}`,
    });
  const nodes = snapshot.cluster.state === 'known' ? Object.keys(snapshot.cluster.value.nodes) : members;
  const names = new Set(used.map(({ name }) => name));
  const replaced = cluster.nodes.filter(({ name }) => names.has(name));
  refuseHeld(replaced, 'a restore resets every node');
  const authorities = used.flatMap((machine) => (machine.role === 'control-plane' ? (authorityOf(machine) ?? []) : []));
  return {
    nodes: used.map(({ name }) => name),
    savedOn: used.find(({ role, host }) => role === 'control-plane' && host.ownEtcd?.hasLeader === true)?.name,
    outside: nodes.filter((name) => !names.has(name) && !dead.includes(name)),
    hasOtherCa: authorities.length > 0 && !authorities.includes(backup.manifest.authority),
  };
}

/** Names of the machines that have answered, and have nothing of a cluster. */
export function bareAmong(names: readonly string[], snapshot: Snapshot): readonly string[] {
  return names.filter((name) => {
    const fact = hostOfNode(snapshot, name);
    return fact.state === 'known' && !hasTraces(fact.value);
  });
}

function textOfMark({ files }: HostFacts): string | undefined {
  const mark = files[RESTORE_MARK];
  return mark?.type === 'file' ? mark.text : undefined;
}

function hasTraces(host: HostFacts): boolean {
  return (
    hostTraces({ read: (key) => key.pick({ host: known(host), cluster: { state: 'unknown', why: '' } }) }) !== 'none'
  );
}

function authorityOf({ host: { files } }: Machine): string | undefined {
  const file = files[CLUSTER_CA];
  return file?.type === 'file' ? file.sha256 : undefined;
}

/** Machines that do not show that they belong to the cluster of the backup. Half-done work of kubewright does. */
function strangersAmong(
  used: readonly Machine[],
  { objects, manifest }: BackupIdentity,
  { cluster }: Snapshot,
): readonly string[] {
  const isSame =
    cluster.state === 'known' && cluster.value.uid !== '' && objects.uid !== ''
      ? cluster.value.uid === objects.uid
      : used.some(
          (machine) =>
            authorityOf(machine) === manifest.authority ||
            machine.host.ownEtcd?.log?.clusterId === manifest.etcd.clusterId,
        );
  // After a change of the CA, all nodes have another one than the backup.
  const ofControlPlanes = isSame ? used.filter(({ role }) => role === 'control-plane').map(authorityOf) : [];
  const authorities = new Set([manifest.authority, ...ofControlPlanes]);
  const isOurs = (machine: Machine): boolean => {
    const { host } = machine;
    if ([INIT_MARK, JOIN_MARK].some((mark) => host.files[mark]?.type === 'file')) return true;
    const authority = authorityOf(machine);
    return authority === undefined ? host.preflight?.isPrepared === true : authorities.has(authority);
  };
  return used.filter((machine) => !isOurs(machine)).map(({ name }) => name);
}

/** Names of all members of etcd with a vote, as the cluster or one of the machines knows them. */
function membersIn({ cluster }: Snapshot, used: readonly Machine[]): readonly string[] {
  const listed =
    cluster.state === 'known' && cluster.value.etcdMembers.state === 'known'
      ? cluster.value.etcdMembers.value
      : used.map(({ host }) => host.ownEtcd?.members ?? []).find(({ length }) => length > 0);
  return (listed ?? []).filter(({ isLearner, name }) => !isLearner && name !== '').map(({ name }) => name);
}
