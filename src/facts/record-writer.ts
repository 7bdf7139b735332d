import { laterFeaturesIn } from '../model/features.ts';
import { isFields } from '../util/fields.ts';
import { OWN_CONFIG_MAP } from './adoption/adoption-state.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { RECORDS_ENTRY } from './node-record.ts';
import { readYaml } from './read-yaml.ts';
import { triedNames } from './recorded-features.ts';

type Maps = Pick<ClusterFacts, 'configMaps'>;

/**
 * The entry of kubewright's ConfigMap with the version of the kubewright that wrote the settings, and their digest.
 * Versions up to 0.5.0 leave it as it is, so it counts only while the digest fits.
 */
export const WRITER_ENTRY = 'written-by';

export function writerOf({ configMaps }: Maps): string | undefined {
  const own = configMaps[OWN_CONFIG_MAP] ?? {};
  const [, version, digest] = /^(\d[\w.+-]{0,40}) (\w+)$/.exec(own[WRITER_ENTRY] ?? '') ?? [];
  return digest === own['digest'] ? version : undefined;
}

const shown = (value: unknown): string =>
  (typeof value === 'string' || typeof value === 'number') && /^[\w.-]{1,64}$/.test(String(value))
    ? String(value)
    : '(unreadable)';

/**
 * The defaults and formats in the record that this kubewright does not know, in words.
 * A later one sets `format` if earlier ones would do harm. Other new fields of the settings need only be kept.
 */
export function unknownInRecord(cluster: Maps): readonly string[] {
  const own = cluster.configMaps[OWN_CONFIG_MAP] ?? {};
  const settings = readYaml(own['applied.json'] ?? '');
  const record = isFields(settings) ? settings : {};
  const { version, names } = laterFeaturesIn(record);
  const tried = laterFeaturesIn({ features: triedNames(cluster) }).names;
  const [format = 1, ofNodes = 'ConfigMap'] = [record['format'], own[RECORDS_ENTRY]];
  return [
    ...(version === undefined ? [] : [`version ${version} of the defaults`]),
    ...[...names, ...tried].map((name) => `the default ${shown(name)}`),
    ...(format === 1 ? [] : [`the format ${shown(format)} of the settings`]),
    ...(ofNodes === 'ConfigMap' ? [] : [`the format ${shown(ofNodes)} of the records of nodes`]),
  ];
}
