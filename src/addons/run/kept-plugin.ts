import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import type { Cluster } from '../../model/cluster.ts';
import { recordIn, type AddonRecords } from '../facts/addon-records.ts';

const CHART_VERSION = /^v?\d+\.\d+\.\d+(-[\w.-]+)?$/;

/**
 * The add-ons of the file. If it names no version of the network plugin, the plugin keeps that of the cluster, or else
 * that of the first pin from a lock or a bundle. So an update of kubewright never upgrades the network.
 */
export function withKeptPlugin(
  { addonSpecs = [], addonSpecsWith }: Pick<Cluster, 'addonSpecs' | 'addonSpecsWith'>,
  records: AddonRecords,
  pins: readonly Pick<LockedAddonJson, 'name' | 'source'>[] = [],
): readonly AddonSpec[] {
  const plugin = addonSpecs.find(({ isNetwork }) => isNetwork);
  if (plugin === undefined || addonSpecsWith === undefined) return addonSpecs;
  const pinned = pins.filter(({ name }) => name === plugin.name).map(({ source = '' }) => source.split(' ').at(-1));
  const kept = [recordIn(records, plugin.name)?.about.version, ...pinned].find((each = '') => CHART_VERSION.test(each));
  return kept === undefined ? addonSpecs : addonSpecsWith(kept);
}
