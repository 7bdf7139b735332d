import { testedOnlyUpTo } from '../../catalogue/plugin-versions.ts';
import { presetCharts } from '../../catalogue/presets.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { isLocalChart } from '../presets.ts';
import type { Check } from './check.ts';

const NAMES = { calico: 'Calico', cilium: 'Cilium' } as const;

/** The makers of a preset's network plugin should test it with the Kubernetes of the file. */
export const checkPluginVersion: Check = ({ spec }, { minor }) => {
  const plugin = spec?.network?.plugin;
  if (minor === undefined || (plugin !== 'calico' && plugin !== 'cilium')) return [];
  const written = spec?.addons?.charts?.[plugin] ?? {};
  const isOpen = written.version === undefined;
  if (isOpen && isLocalChart(written)) return [];
  const version = plainVersion(written.version ?? presetCharts[plugin].version);
  const tested = testedOnlyUpTo({ plugin: NAMES[plugin], version }, minor.minor);
  if (tested === undefined) return [];
  const which = `${NAMES[plugin]} ${version}${isOpen ? ', which new clusters get,' : ''}`;
  return [
    {
      code: 'plugin-untested',
      path: ['spec', 'kubernetes', 'version'],
      message: `${which} is tested only up to Kubernetes ${tested}`,
    },
  ];
};
