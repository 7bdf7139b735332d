import type { ApiLists } from './api/api-lists.ts';
import type { ApiRead } from './api/api-reads.ts';
import type { MergedProbes } from './probe-request.ts';

/** Ids of the questions whose answer in the simulation does not depend on their arguments. */
type PlainId =
  | 'address-search'
  | 'admin-conf'
  | 'api-readiness'
  | 'api-use'
  | 'audit-cluster'
  | 'audit-discovery'
  | 'audit-files'
  | 'audit-kubectl'
  | 'backup-member'
  | 'backup-revision'
  | 'backup-volumes'
  | 'boot-age'
  | 'client-certificate'
  | 'cluster'
  | 'conditions'
  | 'confirmed-servers'
  | 'dial'
  | 'evidence'
  | 'file-history'
  | 'first-boot'
  | 'inspection'
  | 'inventory'
  | 'join-token'
  | 'key-files'
  | 'listen'
  | 'live-addons'
  | 'member-hashes'
  | 'member-list'
  | 'never-started'
  | 'os-updates'
  | 'overview'
  | 'own-addresses'
  | 'reach'
  | 'release-manifests'
  | 'running-pods'
  | 'secrets-size'
  | 'served-cluster'
  | 'snapshot-keys'
  | 'snapshots'
  | 'status'
  | 'stop-listening'
  | 'stop-pod-view'
  | 'surroundings'
  | 'token-secrets'
  | 'trouble'
  | 'upgrade'
  | 'write-samples';

/** What a question asks, without its shell. `sim/answers.ts` must have an answer for each id. */
export type Topic =
  | { readonly id: PlainId }
  | { readonly id: 'adoption-survey'; readonly texts: readonly string[]; readonly publicFiles: readonly string[] }
  | {
      readonly id: 'api-requests';
      readonly requests: readonly { readonly method: string; readonly path: string; readonly body?: unknown }[];
    }
  | { readonly id: 'etcd-members'; readonly servers: readonly string[] | undefined }
  | { readonly id: 'host'; readonly probes: MergedProbes }
  | { readonly id: 'next-start'; readonly units: readonly string[]; readonly reboots: boolean };

/** What the workstation asks an API server about. `sim/api-answers.ts` must have a model for each id. */
export type ApiTopic =
  | { readonly id: 'adoption-survey' | 'audit-cluster' | 'cluster' | 'inspection' }
  | { readonly id: 'live-addons' | 'overview' | 'status' | 'trouble' }
  | { readonly id: 'addon-dry-runs' | 'api-object' | 'installed-names' | 'installed-objects' }
  | { readonly id: 'pod-security' | 'rollback-losses' | 'write-trials' }
  | { readonly id: 'lists'; readonly lists: ApiLists };

/** A script that a node runs without a lock, with the parser of its output and its limits. `askNode` sends it. */
export type Question<T> = Topic & {
  readonly script: string;
  /** Sections that the workstation reads meanwhile from the node's API server. The id must be an `ApiTopic`. */
  readonly reads?: readonly ApiRead[];
  /** The reads outlast a slow API server. Otherwise they give up soon, so that the next one can be asked. */
  readonly isPatient?: true;
  /** For the reads, if they must end sooner than the script. */
  readonly readsMs?: number;
  readonly parse: (answer: string, fromApi?: ReadonlyMap<string, string>) => T;
  /** The host multiplies it by the user's factor. */
  readonly timeoutMs: number;
  /** For the whole output, if 16 MiB are too few. */
  readonly limitBytes?: number;
};
