import { clusterScoped } from '../model/cluster-scoped.ts';
import type { SharedSetting, SharedSettings } from '../model/cluster.ts';
import { compareStrings } from '../util/canonical-json.ts';

/**
 * Marks a tree of settings as shared by the cluster, and sorts its keys.
 * The caller must have checked each field with the flag table.
 */
export function sharedSettings(tree: Readonly<Record<string, unknown>>): SharedSettings {
  const sorted = Object.entries(tree).sort(([a], [b]) => compareStrings(a, b));
  return { entries: sorted.map(([key, value]) => [clusterScoped(key), sharedSetting(value)] as const) };
}

function sharedSetting(value: unknown): SharedSetting {
  if (typeof value === 'string') return clusterScoped(value);
  if (typeof value === 'number') return clusterScoped(value);
  if (typeof value === 'boolean') return value ? clusterScoped(true) : clusterScoped(false);
  if (Array.isArray(value)) return value.map(sharedSetting);
  return typeof value === 'object' && value !== null ? sharedSettings(Object.fromEntries(Object.entries(value))) : null;
}
