import type { Purpose } from '../../../../app/consents/consents.ts';
import { checkCutOff } from '../../../../app/consents/cut-off-consent.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { otherWorkersIn, otherWorkersOf } from '../../../../facts/decisions/node-owners.ts';
import type { Snapshot } from '../../../../facts/snapshot.ts';
import type { Cluster } from '../../../../model/cluster.ts';
import { nameRanges } from '../../../../util/name-ranges.ts';
import type { OnProgress } from '../../../../util/progress.ts';
import type { BackupObjects } from './backup-objects.ts';

type Objects = Pick<BackupObjects, 'nodes' | 'configMaps'>;

function othersOfBackup({ nodes, configMaps }: Objects, cluster: Cluster): readonly string[] {
  const facts = Object.entries(nodes).map(
    ([name, address]) => [name, { name, isControlPlane: false, internalIPs: [address] }] as const,
  );
  return otherWorkersOf({ nodes: Object.fromEntries(facts), configMaps }, cluster).map(({ name }) => name);
}

/** The nodes that kubewright has joined, in the backup and in the cluster that it replaces. */
export function ownNodesOf(objects: Objects, cluster: Cluster, snapshot: Snapshot): readonly string[] {
  const [before, now] = [othersOfBackup(objects, cluster), otherWorkersIn(snapshot, cluster).map(({ name }) => name)];
  const running = snapshot.cluster.state === 'known' ? Object.keys(snapshot.cluster.value.nodes) : [];
  const others = new Set([...before, ...now]);
  return [...Object.keys(objects.nodes), ...running].filter((name) => !others.has(name));
}

const HARM = 'their pods would run next to the restored ones, and write to the same volumes';

/** Throws `refused` unless the workers that others have joined are off. If no cluster answers, the user must say that. */
export function expectOthersOff(
  objects: Objects,
  cluster: Cluster,
  snapshot: Snapshot,
  context: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): void {
  if (snapshot.cluster.state !== 'known') {
    const advice = 'switch off all workers that others have joined. When they are off';
    const { otherWorkers: declared } = cluster;
    // More may have joined after the backup.
    const workers = [
      ...othersOfBackup(objects, cluster),
      ...(declared === undefined ? [] : [`${declared.namePrefix}*`]),
    ];
    checkCutOff({ workers, reasons: [`unless they are off, ${HARM}`], advice }, context);
    return;
  }
  const running = otherWorkersIn(snapshot, cluster).flatMap(({ name, isSilent }) => (isSilent ? [] : name));
  if (running.length > 0)
    throw new AppError('refused', `workers that others have joined still run: ${nameRanges(running)}`, {
      changed: 'nothing',
      details: [HARM],
      hint: 'stop what creates them, and switch them off. After a minute, run the command again',
    });
}
