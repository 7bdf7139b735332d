import { CONVERTED_ENTRIES, OWN_CONFIG_MAP, STATE_ENTRY, keptKey } from '../facts/adoption/adoption-state.ts';
import type { WorkloadJson } from '../facts/probes/workload-json.ts';
import { nameOfObject } from '../facts/addon-objects.ts';
import { foreignObjects } from '../model/foreign.ts';
import { parseAllDocuments } from 'yaml';
import type { SimCluster } from './sim-cluster.ts';
import { AUTHOR_PREFIX } from '../facts/setting-authors.ts';
import { HIGHEST_VERSION } from '../facts/node-versions.ts';
import { WRITER_ENTRY } from '../facts/record-writer.ts';
import { ROLLED_BACK_ENTRY } from '../facts/rolled-back.ts';
import { TRIED_ENTRY } from '../facts/recorded-features.ts';
import { RETIRED_CAS_ENTRY } from '../facts/retired-cas.ts';
import { agentOf } from '../facts/probes/agent-of.ts';

interface ApiObject {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly data?: Readonly<Record<string, string>>;
}

const parsed = new Map<string, readonly ApiObject[]>();

/** Parses each text only once, because a sweep applies the same texts many times. */
function objectsIn(text: string): readonly ApiObject[] {
  const known = parsed.get(text) ?? parseAllDocuments(text).map((document) => document.toJS() as ApiObject);
  parsed.set(text, known);
  return known;
}

/** Stores the objects of an applied text, like the API server. The state of workloads comes from `predict`. */
export function appliedObjects(cluster: SimCluster, text: string): void {
  const objects = objectsIn(text);
  cluster.objects = {
    ...cluster.objects,
    ...Object.fromEntries(objects.map((object) => [nameOfObject(object), object])),
  };
  for (const object of objects) {
    const name = `${object.metadata.namespace}/${object.kind}/${object.metadata.name}`;
    const [workload, { spec }] = [cluster.workloads[name], object as Partial<WorkloadJson>];
    const images = spec?.template?.spec?.containers?.flatMap(({ image }) => image ?? []);
    if (!workload || !images?.length) continue;
    const agent = agentOf(object as WorkloadJson);
    const ofCache = agent?.role === 'dns-cache' && { agent };
    cluster.workloads = { ...cluster.workloads, [name]: { ...workload, images, ...ofCache } };
  }
  const maps = objects.filter(({ kind }) => kind === 'ConfigMap');
  // A server-side apply keeps the entries that were patched, because they have another manager.
  const kept = Object.entries(cluster.configMaps[OWN_CONFIG_MAP] ?? {}).filter(
    ([key]) =>
      [STATE_ENTRY, HIGHEST_VERSION, ROLLED_BACK_ENTRY, TRIED_ENTRY, WRITER_ENTRY, RETIRED_CAS_ENTRY].includes(key) ||
      key.startsWith(AUTHOR_PREFIX) ||
      CONVERTED_ENTRIES.some((entry) => keptKey(entry) === key),
  );
  cluster.configMaps = {
    ...cluster.configMaps,
    ...foreignObjects(
      Object.fromEntries(maps.map(({ metadata, data }) => [`${metadata.namespace}/${metadata.name}`, data ?? {}])),
    ),
  };
  if (kept.length > 0)
    cluster.configMaps = {
      ...cluster.configMaps,
      [OWN_CONFIG_MAP]: { ...cluster.configMaps[OWN_CONFIG_MAP], ...Object.fromEntries(kept) },
    };
}
