import { stringify } from 'yaml';
import type { SharedSetting, SharedSettings } from '../../model/cluster.ts';
import type { ClusterScoped, SharedDocument } from '../../model/scope.ts';
import { keepRecent } from '../../util/keep-results.ts';

/** Go programs may read YAML 1.1. With `compat`, texts such as `on` and `12:30:45` stay strings for them. */
const YAML_OPTIONS = { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false } as const;
/** Most documents are the same for many nodes, and in each plan of a run. YAML takes far longer to write than JSON. */
const recent = keepRecent<string>(500);

function yamlOf(document: object): string {
  const json = JSON.stringify(document);
  const write = (): string => stringify(document, YAML_OPTIONS);
  // JSON also writes null for numbers that are not finite.
  return /[:,[]null/.test(json) ? write() : recent(json, write);
}

/**
 * Shared documents as one YAML stream. Deployments write only such texts to shared state.
 * Repairs write one entry of an existing object (`actions/kinds/config-map-entry.ts`).
 */
export function sharedText(...documents: readonly SharedDocument[]): ClusterScoped<string> {
  return documents.map(yamlOf).join('---\n') as ClusterScoped<string>;
}

/** A document for a single node, such as its kubeadm configuration or its patches. */
export function nodeText(document: object): string {
  return yamlOf(document);
}

/** Settings of the cluster file as a plain tree. The type still allows them in shared state. */
export function settingsTree(settings: SharedSettings): SharedDocument {
  return plain(settings) as SharedDocument;
}

function plain(setting: SharedSetting): unknown {
  if (typeof setting !== 'object' || setting === null) return setting;
  if ('entries' in setting && !Array.isArray(setting))
    return Object.fromEntries((setting as SharedSettings).entries.map(([key, value]) => [key, plain(value)]));
  return (setting as readonly SharedSetting[]).map(plain);
}
