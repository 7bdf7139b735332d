import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { FakeVerb } from '../../app/testing/fake-verbs.ts';
import type { OpenedBackup } from '../../operations/backup/run/restore/open-backup.ts';
import { isSnapshotName } from '../../operations/backup/run/restore/open-snapshot.ts';
import { uploadedFiles } from '../../operations/backup/run/restore/uploaded-files.ts';
import { backupOf } from '../../operations/backup/testing/backup-of.ts';
import { madeFor } from '../deployment.ts';
import { planWithArtifacts } from '../plan-with-artifacts.ts';
import type { DamagedCluster } from './damaged-cluster.ts';

/**
 * `restore` with the snapshot that each simulated control plane lists. It has the cluster as it is now.
 * Simulated machines send no files, so nothing reads its content.
 */
export function restoreVerbOf(ill: DamagedCluster, healthy: LoadedCluster): FakeVerb<'restore'> {
  const { world } = ill;
  const restoringFor = backupOf(world, healthy);
  world.backup = world.cluster?.copy();
  return async () => ({
    isSnapshotName,
    uploadedFiles,
    openSnapshot: async ({ name }) => {
      const [node = '', snapshot] = name.split(':');
      if (snapshot !== 'etcd-one' || !world.machine(node).isUp) throw new Error(`there is no snapshot ${name}`);
      return { manifest: { cluster: world.name }, [Symbol.asyncDispose]: async () => {} } as unknown as OpenedBackup;
    },
    planRestore: async (loaded, _backup, { mayReplace, ...context }) => {
      if (!mayReplace) throw new Error('the restore would replace a cluster that nobody has named');
      world.onMoment = () => ill.fillEntries();
      const mode = { kind: 'restore', restoring: restoringFor(context.purpose) } as const;
      const planned = await world.clock.drive(planWithArtifacts(loaded, madeFor, { ...context, mode }));
      return { ...planned, ownFiles: new Map([['snapshot', '/backup']]) };
    },
  });
}
