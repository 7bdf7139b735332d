import type * as CheckAdoption from './adopt/check-adoption.ts';
import type * as EndAdoption from './adopt/end-adoption.ts';
import type * as FileFromHost from './adopt/file-from-host.ts';
import type * as PlanAdoption from './adopt/plan-cluster-adoption.ts';
import type * as ApplyCluster from './run/apply-cluster.ts';
import type * as AuditCluster from './audit/audit-cluster.ts';
import type * as RepairCluster from './audit/repair-cluster.ts';
import type * as OpenAudit from './audit/open-audit.ts';
import type * as ArtifactLock from './artifacts/artifact-lock.ts';
import type * as Artifacts from './artifacts/artifacts.ts';
import type * as BackUpCluster from './backup/back-up-cluster.ts';
import type * as NodeSnapshots from './backup/node-snapshots.ts';
import type * as VerifyBackup from './backup/verify-backup.ts';
import type * as Age from './backup/age.ts';
import type * as BundleArtifacts from './artifacts/bundle-artifacts.ts';
import type * as CheckCluster from './deploy/check-cluster.ts';
import type * as CheckConsents from './consents/check-consents.ts';
import type * as ClusterFile from './files/cluster-file.ts';
import type * as ReviewedPlan from './files/reviewed-plan.ts';
import type * as ClusterFileSchema from './files/cluster-file-schema.ts';
import type * as ExplainKey from './files/explain-key.ts';
import type * as InitClusterFile from './files/init-cluster-file.ts';
import type * as ImportInventory from './import/import-inventory.ts';
import type * as Kubeconfig from './kubeconfigs/kubeconfig.ts';
import type * as ListCertificates from './inspect/list-certificates.ts';
import type * as Lab from './lab/lab.ts';
import type * as LockArtifacts from './artifacts/lock-artifacts.ts';
import type * as MergeKubeconfig from './kubeconfigs/merge-kubeconfig.ts';
import type * as OpenFleet from './look/open-fleet.ts';
import type * as PlanCaRotation from './keys/plan-ca-rotation.ts';
import type * as PlanCertsRenewal from './keys/plan-certs-renewal.ts';
import type * as PlanCluster from './deploy/plan-cluster.ts';
import type * as PlanReset from './reset/plan-cluster-reset.ts';
import type * as PlanSaKeyRotation from './keys/plan-sa-key-rotation.ts';
import type * as SaveEditedFile from './files/save-edited-file.ts';
import type * as PlanRecovery from './etcd/plan-recovery.ts';
import type * as PlanEtcdDefragmentation from './etcd/plan-etcd-defragmentation.ts';
import type * as OpenBackup from './restore/open-backup.ts';
import type * as OpenSnapshot from './restore/open-snapshot.ts';
import type * as PlanRestore from './restore/plan-restore.ts';
import type * as UploadedFiles from './restore/uploaded-files.ts';
import type * as PlanRotation from './keys/plan-rotation.ts';
import type * as Status from './inspect/status.ts';
import type * as PruneArtifacts from './artifacts/prune-artifacts.ts';
import type * as AvailableReleases from './releases/available-releases.ts';
import type * as ListReleases from './releases/list-releases.ts';
import type * as Estimate from './estimates/estimate.ts';
import type * as Diagnose from './diagnose/diagnose.ts';
import type * as PageFiles from './page/page-files.ts';
import type * as RunRecords from './page/run-records.ts';
import type * as Verify from './inspect/verify.ts';
import type * as VerifyApplied from './deploy/verify-applied.ts';
import type * as PlanMaintenance from './maintenance/plan-maintenance.ts';

/** Loads the code of each verb when it is first needed, so that no command loads the code of another one. Tests pass fakes. */
export interface Verbs {
  readonly clusterFile: () => Promise<Pick<typeof ClusterFile, 'readClusterFile'>>;
  readonly editedFile: () => Promise<Pick<typeof SaveEditedFile, 'saveEditedFile'>>;
  readonly init: () => Promise<Pick<typeof InitClusterFile, 'newClusterFile' | 'writeClusterFile'> & Pick<typeof AvailableReleases, 'newestRelease'>>;
  readonly import: () => Promise<Pick<typeof ImportInventory, 'importInventory' | 'writeImportedFile'>>;
  readonly adopt: () => Promise<Pick<typeof CheckAdoption, 'checkAdoption'> & Pick<typeof PlanAdoption, 'planClusterAdoption'> & typeof EndAdoption & typeof FileFromHost>;
  readonly schema: () => Promise<Pick<typeof ClusterFileSchema, 'clusterFileSchemaJson'>>;
  readonly explain: () => Promise<Pick<typeof ExplainKey, 'explainKey'>>;
  readonly openFleet: () => Promise<Pick<typeof OpenFleet, 'openFleet'>>;
  readonly plan: () => Promise<Pick<typeof PlanCluster, 'planCluster'>>;
  readonly estimate: () => Promise<Pick<typeof Estimate, 'withEstimate'>>;
  readonly page: () => Promise<Pick<typeof PageFiles, 'readPageFiles'> & Pick<typeof RunRecords, 'listRuns' | 'readRun'>>;
  readonly diagnose: () => Promise<Pick<typeof Diagnose, 'diagnose'>>;
  readonly reviewedPlan: () => Promise<Pick<typeof ReviewedPlan, 'readReviewedPlan'>>;
  readonly check: () => Promise<Pick<typeof CheckCluster, 'checkCluster'> & Pick<typeof CheckConsents, 'checkCodes'>>;
  readonly lock: () => Promise<Pick<typeof ArtifactLock, 'writeLock'> & Pick<typeof LockArtifacts, 'lockArtifacts'>>;
  readonly apply: () => Promise<Pick<typeof ApplyCluster, 'applyCluster'>>;
  readonly status: () => Promise<Pick<typeof Status, 'clusterStatus'>>;
  readonly certs: () => Promise<Pick<typeof ListCertificates, 'listCertificates'> & Pick<typeof PlanCertsRenewal, 'planCertsRenewal'>>;
  readonly rotateCa: () => Promise<Pick<typeof PlanCaRotation, 'planClusterCaRotation'>>;
  readonly rotateSaKey: () => Promise<Pick<typeof PlanSaKeyRotation, 'planClusterSaKeyRotation'>>;
  readonly backup: () => Promise<
    Pick<typeof BackUpCluster, 'backUpCluster'> & Pick<typeof Age, 'readRecipients'> & Pick<typeof VerifyBackup, 'verifyBackup'> & Pick<typeof NodeSnapshots, 'listSnapshots'>
  >;
  readonly restore: () => Promise<
    Pick<typeof OpenBackup, 'openBackup'> &
      Pick<typeof OpenSnapshot, 'isSnapshotName' | 'openSnapshot'> &
      Pick<typeof PlanRestore, 'planRestore'> &
      Pick<typeof UploadedFiles, 'uploadedFiles'>
  >;
  readonly verify: () => Promise<Pick<typeof Verify, 'verifyCluster'>>;
  readonly verifyApplied: () => Promise<Pick<typeof VerifyApplied, 'verifyApplied'>>;
  readonly audit: () => Promise<
    Pick<typeof AuditCluster, 'auditCluster' | 'explainRule' | 'ruleCodes'> &
      Pick<typeof OpenAudit, 'openAuditHosts' | 'openAuditCluster'> &
      Pick<typeof RepairCluster, 'planClusterRepair'>
  >;
  readonly maintenance: () => Promise<Pick<typeof PlanMaintenance, 'planNodeReboots' | 'planNodeCordons'>>;
  readonly reset: () => Promise<Pick<typeof PlanReset, 'planClusterReset'>>;
  readonly recover: () => Promise<Pick<typeof PlanRecovery, 'planClusterRecovery'>>;
  readonly defragment: () => Promise<Pick<typeof PlanEtcdDefragmentation, 'planEtcdDefragmentation'>>;
  readonly rotate: () => Promise<Pick<typeof PlanRotation, 'planEncryptionKeyRotation'>>;
  readonly kubeconfig: () => Promise<
    Pick<typeof Kubeconfig, 'adminKubeconfig' | 'checkKubeconfigPath' | 'withLogin' | 'writeKubeconfig'> & Pick<typeof MergeKubeconfig, 'mergeKubeconfig'>
  >;
  readonly artifacts: () => Promise<
    Pick<typeof Artifacts, 'artifactNames' | 'kubernetesVersions' | 'obtainArtifacts' | 'surveyArtifacts' | 'examineArtifacts'> &
      Pick<typeof BundleArtifacts, 'bundleArtifacts'> &
      Pick<typeof PruneArtifacts, 'findUnusedArtifacts' | 'removeUnusedArtifacts'>
  >;
  readonly versions: () => Promise<Pick<typeof AvailableReleases, 'availableReleases'> & Pick<typeof ListReleases, 'listReleases'>>;
  readonly lab: () => Promise<typeof Lab>;
}
