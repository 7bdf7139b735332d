import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { KEPT_SETTINGS, KEPT_SETTINGS_NAME, keptTextOf, type KeptSettings } from '../../facts/kept-settings.ts';
import { clusterKey } from '../../facts/keys.ts';
import { foreign } from '../../model/foreign.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { taintId, taintWord } from './node-settings.ts';
import { recordWith } from '../../util/record-with.ts';
import { entriesApply, entriesPatch, nodePatch } from '../../facts/writes/api-write.ts';

/**
 * The cluster records these labels and taints for a node that will join under this name.
 * A run that ends in between therefore loses none.
 */
export interface SettingsKeptAction extends KeptSettings {
  readonly kind: 'settings-kept';
  readonly node: string;
}

/** A new Node object has the labels and taints of the old one, and the cluster has no record of them any more. */
export interface SettingsBackAction extends KeptSettings {
  readonly kind: 'settings-back';
  readonly node: string;
}

const { namespace, name } = KEPT_SETTINGS;
const found = kubectl('-n', namespace, 'get', 'configmap', name, '--ignore-not-found', '-o', 'name');
const patch = (node: string, text: string | null): string =>
  kubectl(
    '-n',
    namespace,
    'patch',
    'configmap',
    name,
    '--type=merge',
    '-p',
    JSON.stringify({ data: { [node]: text } }),
  );

const textOf = ({ labels, taints }: KeptSettings): string => JSON.stringify({ labels, taints });
const labelWords = ({ labels }: KeptSettings): readonly string[] =>
  Object.entries(labels).map(([key, value]) => `${key}=${value}`);
const wordsOf = (kept: KeptSettings): string =>
  [...labelWords(kept).map((word) => `label ${word}`), ...kept.taints.map((taint) => `taint ${taintWord(taint)}`)].join(
    ', ',
  ) || 'nothing';

export const settingsKeptKind: Kind<SettingsKeptAction> = {
  words: (action) => `keep for ${action.node}: ${wordsOf(action)}`,
  details: (action) => ({ command: patch(action.node, textOf(action)) }),
  progress: (action, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `labels and taints are kept for ${action.node}`,
          (cluster) => keptTextOf(cluster, action.node) === textOf(action),
          String,
        ),
      ),
    ),
  writes: (action) => [entriesApply(KEPT_SETTINGS_NAME, { [action.node]: textOf(action) })],
  script: (action) => ({
    shell:
      `found=$(${found})\n[ -n "$found" ] || ${kubectl('-n', namespace, 'create', 'configmap', name)}\n` +
      patch(action.node, textOf(action)),
  }),
  predict: (action, view) =>
    withCluster(view, ({ configMaps }) => ({
      configMaps: {
        ...configMaps,
        [KEPT_SETTINGS_NAME]: { ...configMaps[KEPT_SETTINGS_NAME], [action.node]: foreign(textOf(action)) },
      },
    })),
};

function backCommands(action: SettingsBackAction): readonly string[] {
  const [labels, taints] = [labelWords(action), action.taints.map(taintWord)];
  // Taints first: the labels may attract pods.
  return [
    ...(taints.length === 0 ? [] : [kubectl('taint', 'node', action.node, '--overwrite', ...taints)]),
    ...(labels.length === 0 ? [] : [kubectl('label', 'node', action.node, '--overwrite', ...labels)]),
  ];
}

function isBack({ node, labels, taints }: SettingsBackAction, cluster: ClusterFacts): boolean {
  const now = cluster.nodes[node];
  if (now === undefined || keptTextOf(cluster, node) !== undefined) return false;
  return (
    Object.entries(labels).every(([key, value]) => now.labels[key] === value) &&
    taints.every((taint) => now.taints.map(taintWord).includes(taintWord(taint)))
  );
}

export const settingsBackKind: Kind<SettingsBackAction> = {
  words: (action) => `give ${action.node} back: ${wordsOf(action)}`,
  details: (action) => ({ command: backCommands(action).join('\n') }),
  progress: (action, reading) =>
    doneIf(
      reading.read(
        clusterKey(`${action.node} has its labels and taints back`, (cluster) => isBack(action, cluster), String),
      ),
    ),
  writes: ({ node, labels }) => [
    nodePatch(node, { metadata: { labels } }),
    entriesPatch(KEPT_SETTINGS_NAME, { [node]: null }),
  ],
  script: (action) => ({
    shell: [...backCommands(action), `found=$(${found})`, `[ -z "$found" ] || ${patch(action.node, null)}`].join('\n'),
  }),
  predict: ({ node, labels, taints }, view) =>
    withCluster(view, ({ nodes, configMaps }) => {
      const [now, kept] = [nodes[node], configMaps[KEPT_SETTINGS_NAME]];
      if (now === undefined) return {};
      const others = now.taints.filter((taint) => !taints.map(taintId).includes(taintId(taint)));
      return {
        nodes: recordWith(nodes, node, {
          ...now,
          labels: { ...now.labels, ...labels },
          taints: [...others, ...taints],
        }),
        ...(kept !== undefined && {
          configMaps: {
            ...configMaps,
            [KEPT_SETTINGS_NAME]: Object.fromEntries(Object.entries(kept).filter(([key]) => key !== node)),
          },
        }),
      };
    }),
};
