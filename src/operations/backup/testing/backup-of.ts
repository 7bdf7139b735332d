import { SILENT, type Purpose } from '../../../app/consents/consents.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { judgeMachines } from '../run/restore/judge-machines.ts';
import type { Restoring } from '../../../app/deploy/restoring.ts';
import { CLUSTER_CA, PKI_DIR, SHARED_PKI_FILES } from '../../../facts/kubernetes-paths.ts';
import { featuresOfVersion } from '../../../model/features.ts';
import { unknown } from '../../../plan/fact.ts';
import {
  BACKUP_ENCRYPTION,
  SNAPSHOT_KEY,
  backupKeySlot,
  type Restoration,
} from '../../../planners/planning/restoration.ts';
import { ENCRYPTION_CONFIG } from '../../../shell/remote-paths.ts';
import { sha256 } from '../../../util/sha256.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { expectOthersOff, ownNodesOf } from '../run/restore/other-workers.ts';

const ID = 'ab'.repeat(32);

/**
 * Returns what a restore gets from a backup of the cluster as it is now.
 * Each run overwrites its secrets at the end, so every run needs new ones.
 */
export function backupOf(
  world: SimWorld,
  loaded: LoadedCluster,
  nodeSettings?: Restoration['nodeSettings'],
  defaults = featuresOfVersion(3),
): (purpose?: Purpose) => Restoring {
  const from = world.machine(loaded.cluster.nodes.some(({ name }) => name === 'cp-2') ? 'cp-2' : 'cp-1');
  const files = new Map([
    ...SHARED_PKI_FILES.map((file) => [backupKeySlot(file).slot, from.text(`${PKI_DIR}/${file}`)] as const),
    [BACKUP_ENCRYPTION.slot, from.text(ENCRYPTION_CONFIG)] as const,
  ]);
  const identity = {
    id: ID,
    objects: { uid: world.cluster?.uid ?? '' },
    manifest: { authority: sha256(from.text(CLUSTER_CA)), etcd: { clusterId: 'c1' } },
  };
  const { nodes = {}, configMaps = {} } = world.cluster ?? {};
  const addresses = Object.values(nodes).map(({ name, internalIPs: [address = ''] }) => [name, address] as const);
  const objects = { nodes: Object.fromEntries(addresses), configMaps };
  const ofBackup = {
    backup: ID,
    blob: { artifact: 'snapshot', sha256: 'd7', sizeBytes: 1 },
    sizeBytes: 1,
    bumpRevisions: 1,
    waitingPods: [],
    nodeSettings,
    keyFiles: SHARED_PKI_FILES,
    defaults,
  } as const;
  return (purpose = SILENT) => ({
    restoration: ofBackup,
    secrets: new Map([
      [SNAPSHOT_KEY.slot, Buffer.from('passphrase')],
      ...[...files].map(([slot, text]) => [slot, Buffer.from(text)] as const),
    ]),
    judge: async (snapshot) => {
      const met = judgeMachines(loaded, identity, snapshot);
      if (met !== 'begun') expectOthersOff(objects, loaded.cluster, snapshot, { purpose, onProgress: () => undefined });
      const restoration = { ...ofBackup, ownNodes: ownNodesOf(objects, loaded.cluster, snapshot) };
      if (typeof met === 'string') return { snapshot, restoration };
      const replaces = { keptAs: 'before-restore-2026-01-31T120000Z', savedOn: met.savedOn, unknownPods: {} };
      return {
        snapshot: { ...snapshot, cluster: unknown('the backup replaces it') },
        restoration: { ...restoration, replaces },
      };
    },
  });
}
