import { DEPARTED_NODES, departedOf } from '../../facts/departed-nodes.ts';
import { clusterKey } from '../../facts/keys.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';

/** The cluster records which machines were left unchanged when their nodes were removed. */
export interface DepartedNodesAction {
  readonly kind: 'departed-nodes';
  /** Addresses by node. */
  readonly nodes: Readonly<Record<string, string>>;
}

const { namespace, name } = DEPARTED_NODES;
const FULL_NAME = `${namespace}/${name}`;

export const departedNodesKind: Kind<DepartedNodesAction> = {
  words: ({ nodes }) => `record machines that stay as they are: ${Object.keys(nodes).sort().join(', ') || 'none'}`,
  details: () => ({ command: kubectl('-n', namespace, 'replace', 'configmap', name) }),
  probes: () => [],
  progress: ({ nodes }, reading) => {
    const fact = reading.read(
      clusterKey(
        `${FULL_NAME} lists these nodes`,
        (cluster) => canonicalJson(departedOf(cluster)) === canonicalJson(nodes),
        String,
      ),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  script: ({ nodes }) => {
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data: nodes };
    return {
      shell: [
        `${command('printf', '%s', JSON.stringify(map))} > "$KW_IN/departed.json"`,
        `found=$(${kubectl('-n', namespace, 'get', 'configmap', name, '--ignore-not-found', '-o', 'name')})`,
        `if [ -n "$found" ]; then verb=replace; else verb=create; fi`,
        `${kubectl()} "$verb" -f "$KW_IN/departed.json"`,
      ].join('\n'),
      inputs: [],
    };
  },
  predict: ({ nodes }, view) =>
    withCluster(view, ({ configMaps }) => ({
      configMaps: { ...configMaps, ...foreignObjects({ [FULL_NAME]: nodes }) },
    })),
};
