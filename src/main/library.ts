// The entry of the package for programs. Its declarations are made from this file alone,
// so every export needs explicit types.
import type {
  ApplyOptions,
  ApplyResult,
  AuditHosts,
  Cluster,
  ClusterDefinition,
  DefineOptions,
  Kubeconfig,
  KubeconfigOptions,
  Options,
  PlanOptions,
  PlanResult,
  Report,
  Status,
  ValidateOptions,
  Validation,
} from '../library/api.ts';
import * as clusters from '../library/clusters.ts';
import * as deploy from '../library/deploy.ts';
import * as inspect from '../library/inspect.ts';
import * as access from '../library/kubeconfig.ts';
import * as auditing from '../operations/audit/library/audit.ts';
import { verbs } from '../app/verbs.ts';

export { AppError } from '../errors/app-error.ts';
export type * from '../library/api.ts';

/** Reads and checks a cluster file. Opens no connection. */
export const readCluster = (path: string): Promise<Cluster> => clusters.readCluster(verbs, path);

/** Checks a definition like a cluster file. Opens no connection and writes no file. */
export const defineCluster = (definition: ClusterDefinition, options?: DefineOptions): Promise<Cluster> =>
  clusters.defineCluster(verbs, definition, options);

/** Checks the local files that the cluster names, and throws if one is wrong. No connection, and no download. */
export const validate = (cluster: Cluster, options?: ValidateOptions): Promise<Validation> =>
  clusters.validate(verbs, cluster, options);

/** Looks at the machines, and returns what `apply` would do. Does not change them. */
export const plan = (cluster: Cluster, options?: PlanOptions): Promise<PlanResult> =>
  deploy.plan(verbs, cluster, options);

/** Creates the cluster, or changes it to match its file. Throws if it cannot start. Failed steps are in the result. */
export const apply = (cluster: Cluster, options?: ApplyOptions): Promise<ApplyResult> =>
  deploy.apply(verbs, cluster, options);

/** A kubeconfig for use outside the cluster. Writes no file. */
export const kubeconfig = (cluster: Cluster, options?: KubeconfigOptions): Promise<Kubeconfig> =>
  access.kubeconfig(verbs, cluster, options);

/** The nodes, etcd and certificates at this moment. */
export const status = (cluster: Cluster, options?: Options): Promise<Status> => inspect.status(verbs, cluster, options);

/** Checks that the cluster works and matches its file. Starts a pod on each node. */
export const verify = (cluster: Cluster, options?: Options): Promise<Report> => inspect.verify(verbs, cluster, options);

/** Finds settings that will break a cluster later. Also works on clusters that kubewright did not create. */
export const audit = (target: Cluster | AuditHosts, options?: Options): Promise<Report> =>
  auditing.audit(verbs, target, options);
