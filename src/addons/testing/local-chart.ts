import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';

/** Adds files to the chart in a folder, and returns its entry. */
export function localChart(folder: string, files: Readonly<Record<string, string>>): AddonSpec {
  for (const [name, text] of Object.entries({ 'Chart.yaml': 'apiVersion: v2\nname: c\nversion: 1.0.0\n', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const text = clusterText({ spec: `addons: { charts: { c: { chart: ${JSON.stringify(folder)} } } }` });
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  const entry = result.ok ? result.cluster.addonSpecs?.[0] : undefined;
  if (entry === undefined) throw new Error(JSON.stringify(result));
  return entry;
}
