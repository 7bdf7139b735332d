import type { Values } from '../model/addon-spec.ts';
import type { PluginTraits } from '../model/network-agent.ts';
import { valueAt } from './document-path.ts';

/** Where the chart of each preset takes the address of the API. */
export const API_HOST = { cilium: ['k8sServiceHost'], calico: ['kubernetesServiceEndpoint', 'host'] } as const;

export const CALICO_NETWORK = ['installation', 'calicoNetwork'] as const;

/** What the values of a preset's chart, with those of the preset, mean for the nodes. */
export function pluginTraitsOf(plugin: keyof typeof API_HOST, values: Values): PluginTraits {
  const host = valueAt(values, API_HOST[plugin]);
  const isSet = (...path: readonly string[]): boolean => Boolean(valueAt(values, path));
  const isCilium = plugin === 'cilium';
  const placement = isCilium ? [] : ['installation', 'calicoNodeDaemonSet', 'spec', 'template', 'spec'];
  return {
    ...(typeof host === 'string' && { api: { key: API_HOST[plugin].join('.'), host } }),
    usesEbpf:
      isCilium ||
      valueAt(values, [...CALICO_NETWORK, 'linuxDataplane']) === 'BPF' ||
      isSet('defaultFelixConfiguration', 'bpfEnabled'),
    choosesNodes: isSet(...placement, 'nodeSelector') || isSet(...placement, 'affinity', 'nodeAffinity'),
  };
}
