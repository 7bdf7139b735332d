import type { ClusterScoped } from './scope.ts';

/**
 * The only way to mark run-time data as cluster-scoped. The layer rules allow its import only in `spec/`,
 * `catalogue/release-of`, `model/flag-table`, `facts/decisions/` and `rules/audit/pass-foreign`.
 * Code there knows that a value belongs to the whole cluster.
 */
export function clusterScoped<T extends string | number | boolean>(value: T): ClusterScoped<T> {
  return value as ClusterScoped<T>;
}
