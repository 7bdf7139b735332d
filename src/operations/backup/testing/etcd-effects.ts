import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import type { EtcdDatabase } from '../../../model/etcd.ts';
import { expectOthersServing, whileDown } from '../../../sim/run-phases.ts';
import type { SimCluster } from '../../../sim/sim-cluster.ts';
import { ScriptFailed, type Effect, type Work } from '../../../sim/work.ts';

/** Share of a database that old revisions have. */
const OLD_REVISIONS = 0.5;
const MOST_FULL = 0.95;

function clusterIn({ world }: Work): SimCluster {
  if (world.cluster === undefined || !world.hasQuorum()) throw new ScriptFailed('context deadline exceeded');
  return world.cluster;
}

function changeDatabases(cluster: SimCluster, change: (database: EtcdDatabase) => EtcdDatabase): void {
  cluster.members = cluster.members.map((member) =>
    member.database === undefined ? member : { ...member, database: change(member.database) },
  );
}

/** Effects of the actions that maintain etcd. */
export const etcdEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'etcd-compacted': (_action, work) =>
    changeDatabases(clusterIn(work), (database) => ({
      ...database,
      usedBytes: Math.round(database.usedBytes * (1 - OLD_REVISIONS)),
    })),
  'etcd-defragmented': async ({ node }, work) => {
    const { world, machine } = work;
    const member = world.memberOf(machine);
    if (member?.name !== node || member.database === undefined)
      throw new ScriptFailed(`${machine.name} has no etcd member`);
    const { members } = clusterIn(work);
    const isFull = members.some(({ alarms = [] }) => alarms.includes('NOSPACE'));
    // The member keeps its vote, and a full etcd has no write that could wait for it (test/artifacts).
    if (isFull && members.some((other) => !world.isAlive(other))) await work.pause();
    else {
      expectOthersServing(work);
      await whileDown(work, 'etcd', work.pause);
    }
    clusterIn(work).change(member, { database: { ...member.database, sizeBytes: member.database.usedBytes } });
  },
  'etcd-alarm-absent': (_action, work) => {
    const cluster = clusterIn(work);
    const answering = cluster.members.filter((member) => work.world.isAlive(member));
    const full = answering.find(
      ({ database }) => database?.quotaBytes !== undefined && database.sizeBytes > MOST_FULL * database.quotaBytes,
    );
    if (full !== undefined) throw new ScriptFailed('the database of etcd still has too much after the defragmentation');
    cluster.members = cluster.members.map(({ alarms: _alarms, ...member }) => member);
  },
};
