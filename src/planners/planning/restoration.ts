import type { BlobRef } from '../../actions/kind.ts';
import type { EtcdEntry } from '../../actions/kinds/etcd-restored.ts';
import type { AddonReadyAction } from '../../addons/actions/addon-ready.ts';
import type { Features } from '../../model/features.ts';
import { slotId, type Slot } from '../../plan/plan.ts';
import type { KeptSettings } from '../../facts/kept-settings.ts';
import type { FoundNetwork } from '../../model/network-agent.ts';

/** A backup that becomes the contents of a new cluster. Its keys are in slots whose values come with the run. */
export interface Restoration {
  /** Digest of its manifest. */
  readonly backup: string;
  /** The snapshot of etcd, compressed and encrypted. */
  readonly blob: BlobRef;
  /** Size of the snapshot. */
  readonly sizeBytes: number;
  readonly bumpRevisions: number;
  /** Of the member that made the snapshot. */
  readonly etcdVersion?: string;
  /** `namespace/name` of pods that no node runs yet. All others are removed with their nodes. */
  readonly waitingPods: readonly string[];
  /** Labels and taints that others had set, by node. Nodes of the same name get them back. */
  readonly nodeSettings?: ReadonlyMap<string, KeptSettings> | undefined;
  /** The nodes that kubewright had joined, in the backup and in the cluster that it replaces. */
  readonly ownNodes?: readonly string[];
  readonly network?: FoundNetwork | undefined;
  readonly addons?: readonly AwaitedAddon[];
  /** Undefined if the backup has no webhooks. `allowed`: those without which the pods may start. */
  readonly webhooks?: { readonly entries: readonly EtcdEntry[]; readonly allowed: readonly string[] } | undefined;
  /** Files of the CAs and service account keys, by their names in the directory for keys. */
  readonly keyFiles: readonly string[];
  /** Version of the defaults that the cluster had. */
  readonly defaults: Features;
  /** The settings that it had recorded. A later kubewright may have written them. */
  readonly settings?: object | undefined;
  /** Undefined if the machines have no cluster. */
  readonly replaces?: ReplacedCluster | undefined;
}

/** Charts and manifests of the backup whose pods must run before the restore ends. */
export type AwaitedAddon = Omit<AddonReadyAction, 'kind'>;

/** A cluster, or what is left of it, that runs on the machines of the cluster file. The backup replaces it. */
export interface ReplacedCluster {
  /** Name of everything that is kept of it: a snapshot, and a directory on each machine. */
  readonly keptAs: string;
  /** A control plane whose etcd has a quorum. Undefined if there is none. */
  readonly savedOn: string | undefined;
  /** `namespace/name` of pods that the backup does not know, by their node. */
  readonly unknownPods: Readonly<Record<string, readonly string[]>>;
}

/** The key that decrypts the snapshot on the node. */
export const SNAPSHOT_KEY: Slot<'text'> = {
  slot: slotId('backup/snapshot-key'),
  type: 'text',
  secret: true,
  shown: 'key for the snapshot on its way',
};
export const BACKUP_ENCRYPTION: Slot<'text'> = {
  slot: slotId('backup/encryption'),
  type: 'text',
  secret: true,
  shown: 'encryption keys of the backup',
};

export function backupKeySlot(file: string): Slot<'text'> {
  return { slot: slotId(`backup/pki/${file}`), type: 'text', secret: true, shown: `${file} of the backup` };
}
