import { inOrderOfNeeds, keysOfPath, type AddonSpec, type ChartSpec, type ManifestsSpec } from '../model/addon-spec.ts';
import type { Cluster, ClusterWide } from '../model/cluster.ts';
import { compareStrings } from '../util/canonical-json.ts';
import { chartSchema, manifestsSchema, type WrittenChart, type WrittenManifests } from './addons-schema.ts';
import { chartPresets, isLocalChart, manifestsPresets, type ChartPreset, type ManifestsPreset } from './presets.ts';
import { sourceOf } from './resolve-registries.ts';
import type { ClusterFile } from './schema.ts';
import { plainVersion } from '../util/plain-version.ts';

type Spec = ClusterFile['spec'];
type Absolute = (path: string) => string;

/** The charts and manifests of a valid file with its presets, each after those that it needs. */
export function resolveAddons(spec: Spec, wide: ClusterWide, absolute: Absolute): readonly AddonSpec[] {
  const [charts, manifests] = [chartPresets(spec, wide), manifestsPresets(spec)];
  const { addons } = spec;
  const specs = [
    ...Object.keys({ ...charts, ...addons.charts }).map((name) =>
      chartOf(name, own(addons.charts, name) ?? chartSchema.parse({}), own(charts, name), { spec, absolute }),
    ),
    ...Object.keys({ ...manifests, ...addons.manifests }).map((name) =>
      manifestsOf(name, own(addons.manifests, name) ?? manifestsSchema.parse({}), own(manifests, name), absolute),
    ),
  ];
  // The user's applications may need an address, a Gateway or a volume, without naming the presets.
  return inOrderOfNeeds(
    specs.toSorted((a, b) => Number(b.isPreset) - Number(a.isPreset) || compareStrings(a.name, b.name)),
  );
}

/** Empty unless the network plugin is a preset whose version the file leaves open. */
export function resolveOpenVersion(spec: Spec, wide: ClusterWide, absolute: Absolute): Pick<Cluster, 'addonSpecsWith'> {
  const {
    addons,
    network: { plugin },
  } = spec;
  if (plugin !== 'calico' && plugin !== 'cilium') return {};
  const written = addons.charts[plugin] ?? chartSchema.parse({});
  if (written.version !== undefined || isLocalChart(written)) return {};
  return {
    addonSpecsWith: (version) => {
      const charts = { ...addons.charts, [plugin]: { ...written, version } };
      return resolveAddons({ ...spec, addons: { ...addons, charts } }, wide, absolute);
    },
  };
}

const own = <T>(map: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(map, name) ? map[name] : undefined;

function commonOf(
  name: string,
  written: WrittenChart | WrittenManifests,
  preset: ChartPreset | ManifestsPreset | undefined,
): Omit<ManifestsSpec, 'type' | 'from'> {
  const isNetwork = written.networkPlugin || preset?.isNetwork === true;
  return {
    name,
    namespace: written.namespace ?? preset?.namespace ?? 'default',
    needs: [...new Set([...(preset?.needs ?? []), ...written.needs])],
    isNetwork,
    ...(written.cloudController !== undefined && { isCloudController: written.cloudController }),
    isBootstrapOnly: written.bootstrapOnly,
    isPrivileged: isNetwork || written.cloudController === true || written.privileged || preset?.isPrivileged === true,
    waits: written.wait,
    timeoutSeconds: written.timeoutSeconds,
    images: [...(preset?.images ?? []), ...written.images],
    ignored: written.ignore.map(({ fields, ...objects }) => ({ ...objects, paths: fields.map(keysOfPath) })),
    isPreset: preset !== undefined,
  };
}

interface Surroundings {
  readonly spec: Spec;
  readonly absolute: Absolute;
}

function chartOf(
  name: string,
  written: WrittenChart,
  preset: ChartPreset | undefined,
  surroundings: Surroundings,
): ChartSpec {
  const { absolute } = surroundings;
  return {
    ...commonOf(name, written, preset),
    type: 'chart',
    from: chartSource(written, preset, surroundings),
    presetValues: preset?.values ?? {},
    ...(preset?.newerValues !== undefined && { newerValues: preset.newerValues }),
    valuesFiles: written.valuesFiles.map(absolute),
    values: written.values,
    ...(written.skipCrds && { skipsCrds: true }),
    ...(!written.serverSideApply && { isClientSide: true }),
    secretValues: Object.entries(written.secretValues)
      .sort(([a], [b]) => compareStrings(a, b))
      .map(([path, secret]) => ({ path: keysOfPath(path), source: sourceOf(secret, absolute) })),
  };
}

/** An add-on that names its own chart does not get the repository of its preset. */
function addressOf(
  { chart, repository, version }: WrittenChart,
  preset: ChartPreset | undefined,
): { readonly chart: string; readonly repository: string | undefined; readonly version: string } {
  return {
    chart: chart ?? preset?.chart ?? '',
    repository: repository ?? (chart === undefined ? preset?.repository : undefined),
    version: version ?? preset?.version ?? '',
  };
}

function chartSource(
  written: WrittenChart,
  preset: ChartPreset | undefined,
  { spec, absolute }: Surroundings,
): ChartSpec['from'] {
  const { chart, repository, version } = addressOf(written, preset);
  const registry = /^oci:\/\/([^/]+)/.exec(chart)?.[1];
  if (repository === undefined && registry === undefined) return { at: 'local', path: absolute(chart) };
  const credentials = written.credentials ?? own(spec.registries, registry ?? '')?.credentials;
  return {
    at: 'remote',
    ...(repository !== undefined && { repository: repository.replace(/\/+$/, '') }),
    chart,
    version,
    ...(credentials !== undefined && {
      login: { username: credentials.username, password: sourceOf(credentials.password, absolute) },
    }),
    ...(written.caFile !== undefined && { caFile: absolute(written.caFile) }),
    ...(written.plainHttp && { isPlainHttp: true }),
  };
}

function manifestsOf(
  name: string,
  written: WrittenManifests,
  preset: ManifestsPreset | undefined,
  absolute: Absolute,
): ManifestsSpec {
  const { path, url, version, basedOn, upgradeCoreDNSAfter } = written;
  const from =
    path === undefined
      ? url === undefined
        ? preset?.from
        : ({ at: 'url', url } as const)
      : ({ at: 'local', path: absolute(path) } as const);
  if (from === undefined) throw new Error(`the manifests ${name} are nowhere, and the file was taken for valid`);
  const calico = basedOn && {
    base: plainVersion(basedOn.calico),
    version: plainVersion(version ?? basedOn.calico),
    hasApiServer: basedOn.apiServer,
  };
  return {
    ...commonOf(name, written, preset),
    type: 'manifests',
    from,
    ...(calico !== undefined && { calico }),
    ...(upgradeCoreDNSAfter !== undefined && { upgradesCoreDnsAfter: upgradeCoreDNSAfter }),
  };
}
