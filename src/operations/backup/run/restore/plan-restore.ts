import { allowing } from '../../../../errors/advice.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { SHARED_PKI_FILES } from '../../../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../../../facts/snapshot.ts';
import { unknown } from '../../../../plan/fact.ts';
import type { SlotId } from '../../../../plan/plan.ts';
import type { Features } from '../../../../model/features.ts';
import {
  BACKUP_ENCRYPTION,
  SNAPSHOT_KEY,
  backupKeySlot,
  type Restoration,
} from '../../../../planners/planning/restoration.ts';
import { ENCRYPTION_CONFIG } from '../../../../shell/remote-paths.ts';
import { count } from '../../../../util/count.ts';
import { nameRanges } from '../../../../util/name-ranges.ts';
import type { OnProgress } from '../../../../util/progress.ts';
import { unfit } from '../read-backup.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import type { PlanRequest, PlannedCluster } from '../../../../app/deploy/plan-context.ts';
import { planCluster } from '../../../../app/deploy/plan-cluster.ts';
import { allowedIn } from '../../../../app/consents/consents.ts';
import { guardWebhooks } from './guard-webhooks.ts';
import { awaitedAddons } from './awaited-addons.ts';
import { appliedSettings } from '../../../../planners/changes/cluster-record.ts';
import { boardOf, fitToFile } from './fit-to-file.ts';
import { judgeMachines, type RunningCluster } from './judge-machines.ts';
import type { OpenedBackup } from './open-backup.ts';
import type { JudgedRestoration } from '../../../../app/deploy/restoring.ts';
import { expectOthersOff, ownNodesOf } from './other-workers.ts';
import { unknownPods } from './unknown-pods.ts';
import { judgeRestoredWorkloads } from './restored-workloads.ts';
import { oldKeyLines, reportOldAddresses } from './report-old-addresses.ts';
import { withoutHolds } from '../../../../model/cluster.ts';
import { lackedVolumeLines, lackedVolumes } from '../lacked-volumes.ts';

/** Name of the snapshot among the files that nodes get. */
const SNAPSHOT_FILE = 'etcd-snapshot';
/** More than any cluster writes in this time (etcd, "Disaster recovery"), and more for each second since the backup. */
const LEAST_BUMP = 1_000_000_000;
const WRITES_PER_SECOND = 2000;

export interface RestoreContext extends PlanRequest {
  /** The user has named the cluster on the machines, which the backup may replace. */
  readonly mayReplace: boolean;
}

/**
 * Plans the cluster of the file with the contents of a backup.
 * Throws before it looks at any machine if the backup does not fit the file.
 */
export async function planRestore(
  loaded: LoadedCluster,
  backup: OpenedBackup,
  context: RestoreContext,
): Promise<PlannedCluster> {
  const { defaults } = fitToFile(loaded, backup);
  for (const line of [...lossesOf(backup), ...lostSettings(loaded, backup)]) context.onProgress(line);
  for (const line of oldKeyLines(loaded.cluster, backup.objects.nodes)) context.onProgress(line);
  const withWorkloads = judgeRestoredWorkloads(loaded.cluster, backup.objects, context.purpose);
  const addons = awaitedAddons(loaded.cluster.addonSpecs ?? [], backup.objects);
  const webhooks = webhooksOf(loaded, backup, context);
  const ofBackup = {
    ...restorationOf(backup, defaults),
    addons,
    webhooks,
    settings: appliedSettings(boardOf(backup)),
  };
  const keptAs = `before-restore-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}Z`;
  // kubewright may look twice.
  const said = new Set<string>();
  const onProgress: OnProgress = (text, severity) => {
    if (!said.has(text)) context.onProgress(text, severity);
    said.add(text);
  };
  const judge = async (snapshot: Snapshot): Promise<JudgedRestoration> => {
    const met = judgeMachines(loaded, backup, snapshot, context.dead);
    if (met === 'begun') onProgress('an earlier run began to restore this backup. This run continues it');
    else expectOthersOff(backup.objects, loaded.cluster, snapshot, { ...context, onProgress });
    const restoration = { ...ofBackup, ownNodes: ownNodesOf(backup.objects, loaded.cluster, snapshot) };
    if (typeof met === 'string') return { snapshot, restoration };
    expectNamed(loaded, met, { ...context, onProgress });
    const pods = await unknownPods(context.fleet, met.nodes, backup.objects, context.signal);
    for (const [node, names] of Object.entries(pods))
      onProgress(`${node} runs ${count(names.length, 'pod')} that the backup does not know: ${shown(names)}`);
    const replaces = { keptAs, savedOn: met.savedOn, unknownPods: pods };
    // From here on, the old cluster does not count any more.
    return {
      snapshot: { ...snapshot, cluster: unknown('the backup replaces the cluster') },
      restoration: { ...restoration, replaces },
    };
  };
  const restoring = { restoration: ofBackup, secrets: secretsOf(backup, defaults), judge };
  const mode = { kind: 'restore', restoring } as const;
  const planned = await planCluster({ ...loaded, cluster: withoutHolds(loaded.cluster) }, { ...context, mode });
  return {
    ...withWorkloads(planned),
    ownFiles: new Map([[SNAPSHOT_FILE, backup.snapshot.path]]),
    afterRun: () => reportOldAddresses(loaded.cluster, backup.objects.nodes, context),
  };
}

/** Says what the restore replaces. Throws `refused` if the plan is to run and the user has not named the cluster. */
function expectNamed(
  { cluster }: LoadedCluster,
  { nodes, outside, hasOtherCa }: RunningCluster,
  { mayReplace, purpose, onProgress }: RestoreContext,
): void {
  const { name } = cluster.wide;
  const flag = `--allow replace=${name}`;
  if (hasOtherCa)
    onProgress(
      'the backup is from before a CA rotation, which the restore undoes. Older kubeconfigs work again, and newer ones stop. Run kubewright rotate ca again afterwards',
      'warning',
    );
  if (purpose.kind === 'run' && !mayReplace)
    throw new AppError(
      'refused',
      `${nameRanges(nodes)} ${nodes.length === 1 ? 'is a node' : 'are nodes'} of cluster ${name}, and the restore would replace it`,
      {
        changed: 'nothing',
        details: [
          'All pods there end. Everything that was written since the backup is lost for the new cluster, and stays only in copies on the machines',
        ],
        hint: `to continue, add ${flag}`,
        ...allowing([`replace=${name}`]),
      },
    );
  onProgress(
    `cluster ${name} on ${nameRanges(nodes)} stops, and the backup replaces it${mayReplace ? '' : `; restore needs ${flag}`}`,
  );
  if (outside.length > 0)
    onProgress(
      `${nameRanges(outside)} ${outside.length === 1 ? 'belongs' : 'belong'} to the old cluster too, and not to the file. Turn ${outside.length === 1 ? 'it' : 'them'} off first`,
    );
}

/** Says which webhooks the restore waits for. Throws `usage` if `--allow` has another name. */
function webhooksOf(
  { cluster }: LoadedCluster,
  { objects, manifest }: OpenedBackup,
  { purpose, onProgress }: RestoreContext,
): Restoration['webhooks'] {
  const hasCloudController = cluster.wide.cloudProvider !== undefined;
  const { entries, awaited = [] } = guardWebhooks({ ...objects, hasCloudController }, manifest.time) ?? {};
  const allowed = allowedIn(purpose).flatMap(({ code, node }) => (code === 'webhook' ? (node ?? []) : []));
  const stranger = allowed.find((name) => !awaited.includes(name));
  if (stranger !== undefined)
    throw new AppError('usage', `the restore does not wait for a webhook ${stranger}`, {
      hint: awaited.length === 0 ? 'leave out --allow webhook' : `use one of ${shown(awaited)}`,
    });
  const encrypted = (objects.webhookConfigurations ?? []).filter(({ envelope }) => envelope.length === 0);
  if (encrypted.length > 0)
    onProgress(
      `these webhook configurations are encrypted in the backup, so pods may start without them, or not at all: ${shown(encrypted.map(({ name }) => name))}`,
    );
  if (awaited.length > 0)
    onProgress(`pods start only when their webhooks answer. The restore waits for ${shown(awaited)}`);
  return entries && { entries, allowed };
}

const SHOWN = 20;

/** What the restored cluster will not have, although the backup has it. */
function lossesOf({ objects }: OpenedBackup): readonly string[] {
  const lost = objects.pods.filter(({ node, hasOwner }) => node !== '' && !hasOwner).map(({ name }) => name);
  const ofPods = `pods without a controller do not come back, because their nodes are gone: ${shown(lost)}`;
  return [...lackedVolumeLines(lackedVolumes(objects.volumes)), ...(lost.length === 0 ? [] : [ofPods])];
}

/** Only nodes of the same name get their labels and taints back. */
function lostSettings({ cluster }: LoadedCluster, { objects }: OpenedBackup): readonly string[] {
  const gone = [...objects.nodeSettings].filter(([name]) => !cluster.nodes.some((node) => node.name === name));
  const keys = [
    ...new Set(gone.flatMap(([, { labels, taints }]) => [...Object.keys(labels), ...taints.map(({ key }) => key)])),
  ];
  return gone.length === 0
    ? []
    : [
        `the file has no node ${nameRanges(gone.map(([name]) => name))}, so these labels and taints of the backup do not come back: ${shown(keys)}`,
      ];
}

const shown = (names: readonly string[]): string =>
  `${names.slice(0, SHOWN).join(', ')}${names.length > SHOWN ? ` and ${names.length - SHOWN} more` : ''}`;

function restorationOf(
  { id, manifest, objects, snapshot, snapshotBytes }: OpenedBackup,
  defaults: Features,
): Restoration {
  const { sha256, sizeBytes } = snapshot;
  const ageSeconds = Math.max(0, Math.ceil((Date.now() - Date.parse(manifest.time)) / 1000));
  return {
    backup: id,
    blob: { artifact: SNAPSHOT_FILE, sha256, sizeBytes },
    sizeBytes: snapshotBytes,
    bumpRevisions: LEAST_BUMP + ageSeconds * WRITES_PER_SECOND,
    etcdVersion: manifest.etcd.version,
    waitingPods: objects.pods.flatMap(({ name, node }) => (node === '' ? [name] : [])),
    nodeSettings: objects.nodeSettings,
    network: objects.network,
    keyFiles: SHARED_PKI_FILES,
    defaults,
  };
}

function secretsOf(
  { path, manifest, files, snapshot }: OpenedBackup,
  defaults: Features,
): ReadonlyMap<SlotId, Uint8Array> {
  const fileAt = (name: string | undefined): Buffer => {
    const bytes = name === undefined ? undefined : files.get(name);
    if (bytes === undefined) throw unfit(path, `it lacks ${name ?? 'the keys that encrypt Secrets'}`);
    return bytes;
  };
  const encryption = manifest.files.find(({ source }) => source === ENCRYPTION_CONFIG)?.path;
  return new Map<SlotId, Uint8Array>([
    [SNAPSHOT_KEY.slot, Buffer.from(snapshot.passphrase)],
    ...SHARED_PKI_FILES.map((file) => [backupKeySlot(file).slot, fileAt(`pki/${file}`)] as const),
    ...(defaults.has('encrypted-secrets') ? [[BACKUP_ENCRYPTION.slot, fileAt(encryption)] as const] : []),
  ]);
}
