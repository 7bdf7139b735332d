import type { OperationVerbs } from '../operations/verbs.ts';
import type * as ApplyCluster from './run/apply-cluster.ts';
import type * as ArtifactLock from './artifacts/artifact-lock.ts';
import type * as Artifacts from './artifacts/artifacts.ts';
import type * as BundleArtifacts from './artifacts/bundle-artifacts.ts';
import type * as CheckCluster from './deploy/check-cluster.ts';
import type * as ClusterFile from './files/cluster-file.ts';
import type * as ReviewedPlan from './files/reviewed-plan.ts';
import type * as ClusterFileSchema from './files/cluster-file-schema.ts';
import type * as Validate from './deploy/validate-cluster.ts';
import type * as ExplainKey from './files/explain-key.ts';
import type * as InitClusterFile from './files/init-cluster-file.ts';
import type * as Kubeconfig from './kubeconfigs/kubeconfig.ts';
import type * as ListCertificates from './inspect/list-certificates.ts';
import type * as ApiTunnel from './kubeconfigs/api-tunnel.ts';
import type * as AskAddresses from './fleet/ask-addresses.ts';
import type * as RecordedAddresses from './look/recorded-addresses.ts';
import type * as Lab from './lab/lab.ts';
import type * as LockArtifacts from './artifacts/lock-artifacts.ts';
import type * as MergeKubeconfig from './kubeconfigs/merge-kubeconfig.ts';
import type * as OpenFleet from './fleet/open-fleet.ts';
import type * as PlanCluster from './deploy/plan-cluster.ts';
import type * as PlanReset from './reset/plan-cluster-reset.ts';
import type * as SaveEditedFile from './files/save-edited-file.ts';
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

/**
 * Loads the code of each verb when it is first needed, so that no command loads the code of another one.
 * Tests pass fakes.
 */
export interface Verbs extends OperationVerbs {
  readonly clusterFile: () => Promise<Pick<typeof ClusterFile, 'readClusterFile'>>;
  readonly editedFile: () => Promise<Pick<typeof SaveEditedFile, 'saveEditedFile'>>;
  readonly init: () => Promise<
    Pick<typeof InitClusterFile, 'newClusterFile' | 'writeClusterFile'> &
      Pick<typeof AvailableReleases, 'newestRelease'>
  >;
  readonly schema: () => Promise<Pick<typeof ClusterFileSchema, 'clusterFileSchemaJson'>>;
  readonly validate: () => Promise<Pick<typeof Validate, 'validateCluster'>>;
  readonly explain: () => Promise<Pick<typeof ExplainKey, 'explainKey'>>;
  readonly openFleet: () => Promise<Pick<typeof OpenFleet, 'openFleet'>>;
  readonly plan: () => Promise<Pick<typeof PlanCluster, 'planCluster'>>;
  readonly estimate: () => Promise<Pick<typeof Estimate, 'withEstimate'>>;
  readonly page: () => Promise<
    Pick<typeof PageFiles, 'readPageFiles'> & Pick<typeof RunRecords, 'listRuns' | 'readRun'>
  >;
  readonly diagnose: () => Promise<Pick<typeof Diagnose, 'diagnose'>>;
  readonly reviewedPlan: () => Promise<Pick<typeof ReviewedPlan, 'readReviewedPlan'>>;
  readonly check: () => Promise<Pick<typeof CheckCluster, 'checkCluster'>>;
  readonly lock: () => Promise<Pick<typeof ArtifactLock, 'writeLock'> & Pick<typeof LockArtifacts, 'lockArtifacts'>>;
  readonly apply: () => Promise<Pick<typeof ApplyCluster, 'applyCluster'>>;
  readonly status: () => Promise<Pick<typeof Status, 'clusterStatus'>>;
  readonly certs: () => Promise<Pick<typeof ListCertificates, 'listCertificates'>>;
  readonly verify: () => Promise<Pick<typeof Verify, 'verifyCluster'>>;
  readonly verifyApplied: () => Promise<Pick<typeof VerifyApplied, 'verifyApplied'>>;
  readonly reset: () => Promise<Pick<typeof PlanReset, 'planClusterReset'>>;
  readonly kubeconfig: () => Promise<
    Pick<typeof Kubeconfig, 'adminKubeconfig' | 'checkKubeconfigPath' | 'withLogin' | 'writeKubeconfig'> &
      Pick<typeof MergeKubeconfig, 'mergeKubeconfig'>
  >;
  readonly tunnel: () => Promise<Pick<typeof ApiTunnel, 'openApiTunnel' | 'runWithKubeconfig'>>;
  readonly addresses: () => Promise<Pick<typeof AskAddresses, 'askAddresses'>>;
  readonly recordedAddresses: () => Promise<Pick<typeof RecordedAddresses, 'recordedAddresses'>>;
  readonly artifacts: () => Promise<
    Pick<
      typeof Artifacts,
      'artifactNames' | 'kubernetesVersions' | 'obtainArtifacts' | 'surveyArtifacts' | 'examineArtifacts'
    > &
      Pick<typeof BundleArtifacts, 'bundleArtifacts'> &
      Pick<typeof PruneArtifacts, 'findUnusedArtifacts' | 'removeUnusedArtifacts'>
  >;
  readonly versions: () => Promise<
    Pick<typeof AvailableReleases, 'availableReleases'> & Pick<typeof ListReleases, 'listReleases'>
  >;
  readonly lab: () => Promise<typeof Lab>;
}
