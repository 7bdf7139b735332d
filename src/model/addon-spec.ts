import type { Feature } from './features.ts';
import type { RegistryLogin, SecretSource } from './secret-source.ts';
import { compareVersions } from './kubernetes-version.ts';

export type Values = Readonly<Record<string, unknown>>;

/** A chart in a repository or in an OCI registry. */
export interface RemoteChart {
  readonly at: 'remote';
  /** Absent if `chart` is an address with `oci://`. */
  readonly repository?: string;
  readonly chart: string;
  readonly version: string;
  readonly login?: RegistryLogin;
  readonly caFile?: string;
  readonly isPlainHttp?: true;
}

/** A file or a folder on the workstation, by its absolute path. */
export interface LocalSource {
  readonly at: 'local';
  readonly path: string;
}

export interface SecretValue {
  readonly path: readonly string[];
  readonly source: SecretSource;
}

/**
 * Fields that kubewright leaves to other software.
 * A path names keys only, and stands for every item of a list on its way.
 */
export interface IgnoredFields {
  readonly kind: string;
  readonly name?: string | undefined;
  readonly paths: readonly (readonly string[])[];
}

interface CommonSpec {
  readonly name: string;
  /** For objects that name none. */
  readonly namespace: string;
  readonly needs: readonly string[];
  /** It is installed before nodes must be Ready, and is never removed. */
  readonly isNetwork: boolean;
  /** It is installed as early as a network plugin. Absent if the file says neither yes nor no. */
  readonly isCloudController?: boolean;
  /** kubewright installs it once. Other software owns it afterwards. */
  readonly isBootstrapOnly: boolean;
  /** Its namespace admits pods with access to their node. */
  readonly isPrivileged: boolean;
  readonly waits: boolean;
  readonly timeoutSeconds: number;
  /** Images that no pod template names. */
  readonly images: readonly string[];
  readonly ignored: readonly IgnoredFields[];
  readonly isPreset: boolean;
}

export interface ChartSpec extends CommonSpec {
  readonly type: 'chart';
  readonly from: LocalSource | RemoteChart;
  /** Later ones override earlier ones: a preset's values, files, values, secret values. */
  readonly presetValues: Values;
  /** Further values of the preset, for clusters that have these defaults. */
  readonly newerValues?: readonly (readonly [Feature, Values])[];
  readonly valuesFiles: readonly string[];
  readonly values: Values;
  readonly secretValues: readonly SecretValue[];
  /** The folders `crds/` are left out. */
  readonly skipsCrds?: true;
  /** Helm patches its objects as Helm 3 did. */
  readonly isClientSide?: true;
}

/** Releases of Calico, without a leading `v`. */
export interface CalicoVersions {
  /** That of the local files. */
  readonly base: string;
  /** That which the cluster gets. */
  readonly version: string;
  readonly hasApiServer: boolean;
}

export interface ManifestsSpec extends CommonSpec {
  readonly type: 'manifests';
  readonly from:
    | LocalSource
    | { readonly at: 'url'; readonly url: string }
    | { readonly at: 'preset'; readonly objects: readonly object[] };
  readonly calico?: CalicoVersions;
  /** With a later release of Kubernetes than this one, CoreDNS gets the image of that release. */
  readonly upgradesCoreDnsAfter?: string;
}

/** A chart or a set of manifests of the cluster file. */
export type AddonSpec = ChartSpec | ManifestsSpec;

/** Without such an add-on, no node takes ordinary pods. */
export const isNeededByNodes = (addon: AddonSpec): boolean => addon.isNetwork || addon.isCloudController === true;

export const isClientSide = (addon: AddonSpec): boolean => addon.type === 'chart' && addon.isClientSide === true;

/** Keys below `spec.addons` that stand for add-ons with pinned versions. */
export type PresetKey = 'loadBalancer' | 'gateway' | 'storage';

interface Needing {
  readonly name: string;
  readonly needs: readonly string[];
}

/** Puts each add-on after those that it needs, and otherwise keeps the order. Ignores unknown names and cycles. */
export function inOrderOfNeeds<T extends Needing>(addons: readonly T[]): readonly T[] {
  const seen = new Set<string>();
  const visit = (addon: T): readonly T[] => {
    if (seen.has(addon.name)) return [];
    seen.add(addon.name);
    return [...addons.filter(({ name }) => addon.needs.includes(name)).flatMap(visit), addon];
  };
  return addons.flatMap(visit);
}

/** The names of everything that these add-ons need, directly or through others. */
export function neededBy(some: readonly Needing[], all: readonly Needing[]): ReadonlySet<string> {
  const names = new Set(some.flatMap(({ needs }) => needs));
  for (const name of names) for (const next of all.find((addon) => addon.name === name)?.needs ?? []) names.add(next);
  return names;
}

/** The secrets that the workstation must have for an add-on, each with its place in the add-on. */
export function secretsOfAddon(
  addon: AddonSpec,
): readonly { readonly place: readonly string[]; readonly source: SecretSource }[] {
  if (addon.type !== 'chart') return [];
  const login = addon.from.at === 'remote' ? addon.from.login : undefined;
  return [
    ...addon.secretValues.map(({ path, source }) => ({ place: ['secretValues', dottedPath(path)], source })),
    ...(login === undefined ? [] : [{ place: ['credentials', 'password'], source: login.password }]),
  ];
}

/** Splits `a.b\.c` into `a` and `b.c`, as Helm's `--set` does. */
export function keysOfPath(dotted: string): readonly string[] {
  return dotted.split(/(?<!\\)\./).map((key) => key.replaceAll('\\.', '.'));
}

export const dottedPath = (keys: readonly string[]): string => keys.map((key) => key.replaceAll('.', '\\.')).join('.');

/** Whether the CoreDNS of this entry gets the image of that release of Kubernetes. */
export function followsReleaseDns(entry: AddonSpec, kubernetes: string): boolean {
  const after = entry.type === 'manifests' ? entry.upgradesCoreDnsAfter : undefined;
  return after !== undefined && compareVersions(kubernetes, after) > 0;
}
