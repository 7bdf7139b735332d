import { relative } from 'node:path';
import { secretOf } from '../../app/files/operator-secrets.ts';
import { dottedPath, type AddonSpec, type ChartSpec, type SecretValue, type Values } from '../../model/addon-spec.ts';
import { isMap } from '../../model/api-object.ts';
import { ALL_FEATURES, type Features } from '../../model/features.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { mergeTrees } from '../../util/merge-trees.ts';
import { sha256 } from '../../util/sha256.ts';
import { invalidAddon } from './addon-error.ts';
import { sourceFiles, valuesFiles, wholeChartFolder, type Files } from './local-files.ts';
import { hasRoundedNumber, parseDocuments } from './parse-objects.ts';
import { releaseDnsImage, type ReleaseImages } from './release-dns.ts';

/** A chart or a file that is not on the workstation. With a lock, its digest is known without its bytes. */
export interface Remote {
  readonly sha256: string;
  readonly bytes: () => Promise<Buffer>;
}

/** Everything that decides the objects of an add-on. */
export interface AddonInputs {
  readonly entry: AddonSpec;
  readonly files: Files;
  readonly remote: Remote | undefined;
  /** Replaces an older image of CoreDNS. */
  readonly dnsImage?: string | undefined;
  readonly values: Values;
  readonly secrets: readonly (Pick<SecretValue, 'path'> & { readonly value: string })[];
  /** The values of `secrets` were not read, so they can neither be compared nor rendered. */
  readonly lacksSecrets?: true;
  /**
   * The same on every workstation. It leaves out the secret values, because anybody could try to guess them from it.
   */
  readonly digest: string;
  /** The digest in records of earlier versions, which also counted the files that `.helmignore` excludes. */
  readonly earlierDigest?: string;
}

/** Reads the files and the secrets of an entry. Starts no program. Throws `addon-invalid`. */
export async function readInputs(
  entry: AddonSpec,
  remote: Remote | undefined,
  release?: ReleaseImages,
  defaults = ALL_FEATURES,
  { lacksSecrets }: Pick<AddonInputs, 'lacksSecrets'> = {},
): Promise<AddonInputs> {
  const { name, type, namespace, from, ignored, isPrivileged } = entry;
  const files = await sourceFiles(entry);
  const values = await chartValues(entry, defaults);
  if (hasRoundedNumber(values))
    throw invalidAddon(name, 'a number in its values has more than 15 digits', { hint: 'write it in quotes' });
  const secrets = (type === 'chart' ? entry.secretValues : []).map(({ path, source }) => ({
    path,
    value: lacksSecrets ? '' : secretOf(source, `the value ${dottedPath(path)} of ${name}`, 'any text'),
  }));
  const dnsImage = release && releaseDnsImage(entry, release);
  const contentOf = (counted: Files): unknown =>
    from.at === 'local'
      ? [...counted].map(([path, bytes]) => [relative(from.path, path), sha256(bytes)])
      : from.at === 'preset'
        ? from.objects
        : remote?.sha256;
  const digestOf = (counted: Files): string =>
    sha256(
      canonicalJson({
        type,
        namespace,
        content: contentOf(counted),
        values,
        secrets: secrets.map(({ path }) => path),
        ignored,
        isPrivileged,
        dnsImage,
        ...(type === 'manifests' && entry.calico && { calico: entry.calico, upstream: remote?.sha256 }),
        ...(type === 'chart' && { skipsCrds: entry.skipsCrds, isClientSide: entry.isClientSide }),
      }),
    ).slice(0, 16);
  const whole = await wholeChartFolder(entry);
  return {
    entry,
    files,
    remote,
    dnsImage,
    values,
    secrets,
    ...(lacksSecrets && { lacksSecrets }),
    digest: digestOf(files),
    ...(whole && { earlierDigest: digestOf(whole) }),
  };
}

/** The values of a chart without its secrets: the user's files and values over those of its preset. */
export async function chartValues(entry: AddonSpec, defaults = ALL_FEATURES): Promise<Values> {
  if (entry.type !== 'chart') return {};
  const written = [...(await valuesFiles(entry))].map(([file, bytes]) => valuesIn(entry.name, file, bytes));
  return overPreset(presetFor(entry, defaults), [...written, entry.values].reduce(mergeTrees));
}

function presetFor({ presetValues, newerValues = [] }: ChartSpec, defaults: Features): Values {
  return newerValues.flatMap(([name, values]) => (defaults.has(name) ? [values] : [])).reduce(mergeTrees, presetValues);
}

function valuesIn(addon: string, file: string, bytes: Buffer): Values {
  const documents = parseDocuments(bytes, { addon, file });
  if (!documents.every(isMap)) throw invalidAddon(addon, `${file} is not a map of values`);
  return documents.reduce(mergeTrees, {});
}

/** The secrets as a tree of values. */
export function secretTree(secrets: AddonInputs['secrets']): Values {
  return secrets
    .map(({ path, value }) => path.reduceRight<unknown>((inner, key) => ({ [key]: inner }), value) as Values)
    .reduce(mergeTrees, {});
}

/** The file that Helm gets on the node, and the digest that the node puts on the release. */
export function secretsFile({ secrets }: AddonInputs): { readonly text: string; readonly digest: string } {
  const text = canonicalJson(secretTree(secrets));
  return { text, digest: sha256(text).slice(0, 32) };
}

/** Maps in which each key is another method. Calico's operator rejects two of them. */
const CHOICE = /^installation\.calicoNetwork\.nodeAddressAutodetectionV[46]$/;
/**
 * Values of presets that charts copy into objects, and for which they have no default. Helm would print a null there.
 * Elsewhere Helm must get the null, to remove the chart's default too.
 */
const COPIED = /^(installation\.(calicoNetwork|cni)(\.|$)|service\.annotations\.)/;

/** The values of a preset with those of the user on top. `null` removes one. */
function overPreset(preset: Values, written: Values, above = ''): Values {
  const values = new Map(Object.entries(preset));
  for (const [key, value] of Object.entries(written)) {
    const path = `${above}${key}`;
    const ofPreset = values.get(key);
    if (value === null && ofPreset !== undefined && COPIED.test(path)) values.delete(key);
    else if (!isMap(value) || !isMap(ofPreset)) values.set(key, value);
    else values.set(key, choiceIn(path, value) ?? overPreset(ofPreset, value, `${path}.`));
  }
  return Object.fromEntries(values);
}

function choiceIn(path: string, written: Values): Values | undefined {
  const methods = Object.entries(written).filter(([, value]) => value !== null && value !== false);
  return CHOICE.test(path) && methods.length > 0 ? Object.fromEntries(methods) : undefined;
}
