import { parseReported } from '../model/reported.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { NODE_LIST } from './kubelet-addresses.ts';

/**
 * ConfigMap with the names and addresses of nodes that were removed while their machines were unreachable.
 * If such a machine comes back, it is still configured as a node.
 */
export const DEPARTED_NODES = { namespace: 'kube-system', name: 'kubewright-departed' } as const;

export type DepartedNodes = Readonly<Record<string, string>>;

/** Only the valid entries, because anybody may have written them. */
function departedIn(data: Readonly<Record<string, string>> = {}): DepartedNodes {
  return Object.fromEntries(
    Object.entries(data).flatMap(([node, text]) => {
      const [name, address] = [parseReported('node-name', node), parseReported('address', text)];
      return name === undefined || address === undefined ? [] : [[name, address] as const];
    }),
  );
}

export const departedOf = ({ configMaps }: Pick<ClusterFacts, 'configMaps'>): DepartedNodes =>
  departedIn(configMaps[`${DEPARTED_NODES.namespace}/${DEPARTED_NODES.name}`]);

/** The address of a machine that has departed, if the last `apply` gave its name to a machine at another address. */
export function replacedAddress(cluster: Pick<ClusterFacts, 'configMaps'>, node: string): string | undefined {
  const old = departedOf(cluster)[node];
  const listed = cluster.configMaps[NODE_LIST]?.[node];
  return old === undefined || listed === undefined || listed.split(/[, ]/).includes(old) ? undefined : old;
}
