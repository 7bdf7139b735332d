import { chartValues } from '../../addons/run/addon-inputs.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { PluginTraits } from '../../model/network-agent.ts';
import { pluginTraitsOf } from '../../spec/plugin-values.ts';

/** Reads the values of the preset for Cilium or Calico, also those in files. Undefined for other plugins. */
export async function readPluginTraits({ wide, addonSpecs = [] }: Cluster): Promise<PluginTraits | undefined> {
  const { plugin } = wide.network;
  if (plugin !== 'cilium' && plugin !== 'calico') return undefined;
  const entry = addonSpecs.find(({ name }) => name === plugin);
  return entry && pluginTraitsOf(plugin, await chartValues(entry));
}
