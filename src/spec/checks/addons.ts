import { keysOfPath, neededBy } from '../../model/addon-spec.ts';
import type { WrittenChart, WrittenManifests } from '../addons-schema.ts';
import type { DocumentPath } from '../document-path.ts';
import { presetNames } from '../presets.ts';
import type { SpecFinding } from '../problem.ts';
import type { Partly, PartlyClusterFile } from '../salvage.ts';
import { shown } from '../shown-value.ts';
import type { Check } from './check.ts';

interface Placed {
  readonly name: string;
  readonly group: 'charts' | 'manifests';
  readonly path: DocumentPath;
  readonly written: Partly<WrittenChart & WrittenManifests>;
  readonly needs: readonly string[];
  readonly isPreset: boolean;
}

/** Every chart and set of manifests has one source, its own name, and needs that can be met. */
export const checkAddons: Check = (file, { isRefused }) => {
  const { addons, network } = file.spec ?? {};
  const presets = presetNames((key) =>
    key === 'cilium' || key === 'calico' ? network?.plugin === key : addons?.[key] !== undefined,
  );
  const all = (['charts', 'manifests'] as const).flatMap((group) =>
    Object.entries<Placed['written'] | undefined>(addons?.[group] ?? {}).map(([name, written = {}]): Placed => {
      const needs = (written.needs ?? []).filter((need) => need !== undefined);
      return {
        name,
        group,
        path: ['spec', 'addons', group, name],
        written,
        needs,
        isPreset: presets[group].includes(name),
      };
    }),
  );
  const namesIn = (group: Placed['group']): readonly string[] => [
    ...presets[group],
    ...Object.keys(addons?.[group] ?? {}),
  ];
  const isTold = ({ path }: Placed): boolean =>
    ['chart', 'repository', 'version', 'path', 'url', 'basedOn'].some((key) => isRefused([...path, key])) ||
    isRefused(path);
  return [
    ...all.filter((addon) => !isTold(addon)).flatMap(sourceFindings),
    ...all
      .filter(({ name, group }) => namesIn(group === 'charts' ? 'manifests' : 'charts').includes(name))
      .map(({ name, path }): SpecFinding => ({
        code: 'addon-name-taken',
        path,
        at: 'key',
        message: `${name} is the name of a chart and of manifests`,
      })),
    ...all
      .filter(({ isPreset, written }) => isPreset && written.namespace !== undefined)
      .map(({ name, path }): SpecFinding => ({
        code: 'addon-preset-namespace',
        path: [...path, 'namespace'],
        message: `${name} is a preset, and has its own namespace`,
      })),
    ...all.flatMap((addon) => needsFindings(addon, all, [...namesIn('charts'), ...namesIn('manifests')])),
    ...all.flatMap(overlapFindings),
    ...(isRefused(['spec', 'network', 'plugin']) ? [] : networkFindings(file, all)),
  ];
};

const LOCAL_VERSION = 'has a version, but no repository';

function sourceFindings(addon: Placed): readonly SpecFinding[] {
  const why = addon.group === 'charts' ? chartProblem(addon) : manifestsProblem(addon);
  // Calico's preset takes its images and CRDs from the version.
  return why === undefined || (why === LOCAL_VERSION && addon.isPreset && addon.name === 'calico')
    ? []
    : [{ code: 'addon-source', path: addon.path, at: 'key', message: `${addon.name} ${why}` }];
}

function manifestsProblem({ written: { path, url, version, basedOn }, isPreset }: Placed): string | undefined {
  if (version !== undefined && basedOn === undefined)
    return 'has a version, which only manifests with basedOn can have';
  if (basedOn !== undefined && path === undefined) return 'has basedOn, but no path';
  if (path !== undefined && url !== undefined) return 'has both path and url';
  if (path?.includes('://') === true) return 'has a URL as its path';
  return path === undefined && url === undefined && !isPreset ? 'has neither path nor url' : undefined;
}

function chartProblem({ written: { chart, repository, version }, isPreset }: Placed): string | undefined {
  if (chart === undefined) return isPreset ? undefined : 'has no chart';
  const isOci = chart.startsWith('oci://');
  if (isOci && !/^oci:\/\/[\w.-]+(:\d+)?(\/[\w.-]+)+$/.test(chart))
    return 'has an address that is not oci://REGISTRY/PATH';
  if (isOci && repository !== undefined) return 'has both a repository and an address with oci://';
  if (repository !== undefined && !/^\w[\w.-]*$/.test(chart)) return 'has a repository, so chart must be a name in it';
  if (isOci || repository !== undefined) return version === undefined && !isPreset ? 'has no version' : undefined;
  if (chart.includes('://')) return 'has a URL as its chart, but no repository';
  return version === undefined ? undefined : LOCAL_VERSION;
}

function overlapFindings({ path, written }: Placed): readonly SpecFinding[] {
  const all = Object.keys(written.secretValues ?? {}).map((dotted) => ({ dotted, keys: keysOfPath(dotted) }));
  return all.flatMap(({ dotted, keys }): readonly SpecFinding[] => {
    const above = all.find(
      (other) => other.keys.length < keys.length && other.keys.every((key, index) => key === keys[index]),
    );
    if (above === undefined) return [];
    return [
      {
        code: 'addon-keys-overlap',
        path: [...path, 'secretValues', dotted],
        at: 'key',
        message: `${shown(dotted)} is below ${shown(above.dotted)}, which is a secret value too`,
      },
    ];
  });
}

function whyUnknown(need: string, names: readonly string[]): string {
  const ofPreset = Object.values(presetNames((key) => key === need))
    .flat()
    .filter((name) => names.includes(name));
  return ofPreset.length === 0
    ? 'which is not in the file'
    : `but that preset has the ${ofPreset.length === 1 ? 'entry' : 'entries'} ${ofPreset.join(' and ')}`;
}

function needsFindings(addon: Placed, all: readonly Placed[], names: readonly string[]): readonly SpecFinding[] {
  const path = [...addon.path, 'needs'];
  const unknown = addon.needs.filter((need) => !names.includes(need));
  return [
    ...unknown.map((need): SpecFinding => ({
      code: 'addon-needs',
      path,
      message: `${addon.name} needs ${shown(need)}, ${whyUnknown(need, names)}`,
    })),
    ...(neededBy([addon], all).has(addon.name)
      ? [{ code: 'addon-needs', path, message: `${addon.name} needs itself, directly or through others` } as const]
      : []),
  ];
}

function networkFindings({ spec }: PartlyClusterFile, all: readonly Placed[]): readonly SpecFinding[] {
  const plugin = spec?.network?.plugin;
  const marked = all.filter(({ name, written }) => written.networkPlugin === true && name !== plugin);
  if (plugin === 'addon' && marked.length === 0)
    return [
      {
        code: 'addon-network',
        path: ['spec', 'network', 'plugin'],
        message: 'no chart and no manifests have networkPlugin: true',
      },
    ];
  return marked.slice(plugin === 'addon' ? 1 : 0).map(({ name, path }) => ({
    code: 'addon-network',
    path: [...path, 'networkPlugin'],
    message: `${name} is marked as the network plugin, but that is ${plugin === 'addon' ? marked[0]?.name : plugin}`,
  }));
}
