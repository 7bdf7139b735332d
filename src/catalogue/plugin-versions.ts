import { isBefore, isRelease } from '../model/kubernetes-version.ts';

/** A network plugin with its release, such as `3.31.7`. */
export interface PluginVersion {
  readonly plugin: 'Calico' | 'Cilium';
  readonly version: string;
}

/**
 * For each minor version of a plugin, the newest Kubernetes that its makers test it with. Oldest first.
 * See "System requirements for Kubernetes" in Calico's docs, and "Kubernetes Compatibility" in Cilium's.
 * A version without a row gets the limit of the next one.
 */
const NEWEST_TESTED: Readonly<Record<PluginVersion['plugin'], Readonly<Record<string, string>>>> = {
  Calico: { '3.27': '1.29', '3.28': '1.30', '3.29': '1.32', '3.30': '1.35', '3.31': '1.35', '3.32': '1.36' },
  Cilium: { '1.18': '1.33', '1.20': '1.36' },
};

/** Private registries keep the end of the path, or join it with a dash. */
const AGENT_IMAGE = /(?:^|[/-])(calico[/-]node|cilium):v(\d+\.\d+\.\d+)(?:[-@]|$)/;

/** The plugin whose agent is among these images. They must have their tags. */
export function pluginVersionIn(images: readonly string[]): PluginVersion | undefined {
  const [, agent, version] = images.map((image) => AGENT_IMAGE.exec(image)).find((match) => match !== null) ?? [];
  return version === undefined ? undefined : { plugin: agent === 'cilium' ? 'Cilium' : 'Calico', version };
}

const minorPart = (version: string): string => version.replace(/^v?(\d+\.\d+).*$/, '$1');

/** The newest Kubernetes that the makers of a plugin test it with, if that is older than `kubernetes`. */
export function testedOnlyUpTo({ plugin, version }: PluginVersion, kubernetes: string): string | undefined {
  const rows = Object.entries(NEWEST_TESTED[plugin]);
  const [, tested] = rows.find(([minor]) => !isBefore(`${minor}.0`, minorPart(version))) ?? [];
  return isRelease(version) && tested !== undefined && isBefore(`${tested}.0`, minorPart(kubernetes))
    ? tested
    : undefined;
}

/**
 * Says why a plugin is too old for a version of Kubernetes (`1.36` or `1.36.3`), and which one fits.
 * Undefined if it fits, or if it is newer than the table.
 */
export function whyPluginTooOld({ plugin, version }: PluginVersion, kubernetes: string): string | undefined {
  const tested = testedOnlyUpTo({ plugin, version }, kubernetes);
  if (tested === undefined) return undefined;
  const wanted = minorPart(kubernetes);
  const [first] = Object.entries(NEWEST_TESTED[plugin]).find(([, each]) => !isBefore(`${each}.0`, wanted)) ?? [];
  const way = first === undefined ? `look for a newer ${plugin}` : `use ${plugin} ${first} or newer`;
  return `the makers of ${plugin} ${version} test it with no Kubernetes after ${tested}. For ${wanted}, ${way}`;
}
