import type { ClusterFacts } from '../../../../facts/cluster-facts.ts';
import { configuredVersionKey } from '../../../../facts/node-versions.ts';
import type { Features } from '../../../../model/features.ts';
import { compareVersions, minorsBetween } from '../../../../model/kubernetes-version.ts';
import { certificateBlocks } from '../../../../model/pem.ts';
import { known } from '../../../../plan/fact.ts';
import { toHostId } from '../../../../plan/plan.ts';
import { configuresEncryption, keptDefaults } from '../../../../planners/changes/cluster-record.ts';
import { listChanges } from '../../../../planners/changes/list-changes.ts';
import { DraftBoard } from '../../../../planners/board/draft-board.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { ENCRYPTION_CONFIG } from '../../../../shell/remote-paths.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import type { OpenedBackup } from './open-backup.ts';
import { CA_FIELD, whyOtherCa } from '../../../../planners/nodes/company-ca.ts';

/** The cluster of a backup as a board shows it. Machines and add-ons are left out. */
export function boardOf({ objects: { uid, configMaps } }: OpenedBackup): DraftBoard {
  const facts: ClusterFacts = {
    via: toHostId(''),
    uid,
    version: '',
    nodes: {},
    configMaps,
    apiEndpoints: [],
    etcdMembers: known([]),
    workloads: {},
    bootstrapTokens: [],
  };
  return new DraftBoard({ hosts: {}, cluster: known(facts) });
}

/**
 * Throws `refused` if the backup is of another cluster than the file, or if the file has settings that the objects in
 * the backup contradict.
 */
export function fitToFile({ path, cluster }: LoadedCluster, backup: OpenedBackup): { readonly defaults: Features } {
  const { manifest } = backup;
  const { name, kubernetesVersion } = cluster.wide;
  if (manifest.cluster !== name)
    throw new AppError(
      'refused',
      `${backup.path} is a backup of cluster ${manifest.cluster}, and ${path} describes ${name}`,
      {
        changed: 'nothing',
        hint: 'name the cluster file of that cluster with -f FILE',
      },
    );
  const board = boardOf(backup);
  const version = newest(manifest.kubernetes, board.read(undefined, configuredVersionKey) ?? '');
  if (minorsBetween(`v${version}`, kubernetesVersion) !== 0)
    throw new AppError('refused', `the backup has Kubernetes ${version}, and ${path} asks for ${kubernetesVersion}`, {
      changed: 'nothing',
      hint: `write spec.kubernetes.version: ${version} into the file. After the restore, you can upgrade with kubewright apply`,
    });
  const contradictions = listChanges(cluster, board, { isRunning: true }).flatMap((change) =>
    change.change === 'setting' && change.why !== undefined ? [`${change.field}: ${change.why}`] : [],
  );
  // During a rotation there are two. The first one signs, so the nodes' proxies need its issuers.
  const [signing = ''] = certificateBlocks(Buffer.from(backup.files.get('pki/ca.crt') ?? []).toString('utf8'));
  const otherCa = whyOtherCa(cluster.wide, signing);
  if (otherCa !== undefined) contradictions.push(`${CA_FIELD}: ${otherCa}`);
  if (contradictions.length === 0) return { defaults: restorableFeatures(board, backup, cluster) };
  throw new AppError('refused', `${path} does not fit the cluster in the backup`, {
    changed: 'nothing',
    details: contradictions,
    hint: 'change these values in the file back to those of the backup. The backup contains its own cluster file',
  });
}

/**
 * A cluster records that it adopts encryption before its control planes have a file for that.
 * A backup from in between has only Secrets in plain text.
 */
function restorableFeatures(
  board: DraftBoard,
  { manifest }: OpenedBackup,
  { wide }: LoadedCluster['cluster'],
): Features {
  const features = keptDefaults(board, wide);
  const isBegun = configuresEncryption(board) || manifest.files.some(({ source }) => source === ENCRYPTION_CONFIG);
  return isBegun ? features : new Set([...features].filter((name) => name !== 'encrypted-secrets'));
}

/** During an upgrade, some objects may already need the newer version. */
function newest(running: string, configured: string): string {
  const version = configured.replace(/^v/, '');
  return version !== '' && compareVersions(version, running) > 0 ? version : running;
}
