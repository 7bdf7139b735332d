import { apiPathIn } from '../../model/api-kinds.ts';
import { below, CRD, groupOf, identityOf, itemsOf, refOf } from '../../model/api-object.ts';
import { pluginVersionIn } from '../../catalogue/plugin-versions.ts';
import { isRelease, minorsBetween, nextMinor } from '../../model/kubernetes-version.ts';
import { recordedRefs } from '../facts/addon-records.ts';
import type { Prepared } from './addon-about.ts';
import { calicoOf } from './calico/calico-source.ts';
import { containersOf, imageOf } from './pod-template.ts';
import type { RenderTarget } from './rendering.ts';
import type { Trial } from './trial.ts';

interface Cluster extends Pick<RenderTarget, 'kinds' | 'read'> {
  readonly dryRuns: ReadonlyMap<string, Trial>;
}

/** Reasons against a change of the network plugin of an adopted cluster. */
export async function adoptedPluginProblems(
  entries: readonly Prepared[],
  cluster: Cluster,
): Promise<readonly string[]> {
  const plugin = entries.find(({ about }) => about.isNetwork);
  if (plugin?.rendering === undefined) return [];
  const workloads = plugin.rendering.others.filter((object) => containersOf(object).length > 0);
  const live = workloads.flatMap((object) => cluster.dryRuns.get(identityOf(refOf(object)))?.live ?? []);
  const [from, to] = [live, workloads].map((some) => pluginVersionIn(some.flatMap(containersOf).map(imageOf))?.version);
  const problems = [
    ...(plugin.record === undefined && live.length === 0 ? [ANOTHER_PLUGIN] : []),
    ...(from === undefined || to === undefined ? [] : versionProblems(plugin, from, to)),
    ...(await droppedKinds(plugin, cluster)),
  ];
  return problems.map((problem) => `${plugin.inputs.entry.name}: ${problem}`);
}

const ANOTHER_PLUGIN =
  'none of its workloads runs, and a running cluster keeps its plugin. kubewright adopt --hand-over writes its entry';

/** `from` and `to` are the tags of the agent's image. */
function versionProblems({ about, record }: Prepared, from: string, to: string): readonly string[] {
  const isNewVersion = record !== undefined && record.about.version !== about.version;
  if (isNewVersion && isRelease(about.version) && minorsBetween(about.version, to) !== 0)
    return [`its version is ${about.version}, but its values keep the agent at ${to}. Remove the tags from them`];
  const steps = minorsBetween(from, to);
  if (Math.abs(steps) <= 1) return [];
  const way = steps > 0 ? `Apply a release of ${nextMinor(from)} first` : 'It can go back by one only';
  return [`the cluster has ${from}, and ${to} is ${Math.abs(steps)} minor versions away. ${way}`];
}

/** Calico 3.32 no longer enforces AdminNetworkPolicies, and nothing would report that. */
async function droppedKinds({ inputs, record, rendering }: Prepared, cluster: Cluster): Promise<readonly string[]> {
  const calico = calicoOf(inputs.entry);
  if (calico === undefined || record === undefined) return [];
  const staying = new Set(rendering?.first.map(({ metadata }) => metadata.name));
  const problems: string[] = [];
  for (const { name } of recordedRefs(record).filter((ref) => ref.kind === CRD && !staying.has(ref.name))) {
    const kind = cluster.kinds.find((each) => `${each.plural}.${groupOf(each)}` === name);
    const path = kind && apiPathIn([kind], { apiVersion: kind.apiVersion, kind: kind.kind, name: '' });
    const list = path === undefined ? undefined : await cluster.read?.(path.replace(/\/$/, '?limit=1'));
    if (itemsOf(below(list, 'items')).length > 0)
      problems.push(`Calico ${calico.version} would ignore your ${name}. Replace and delete them first`);
  }
  return problems;
}
