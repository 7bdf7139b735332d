import { defaultVersion, presumedRelease } from '../../catalogue/catalogue.ts';
import { components } from '../../catalogue/components.ts';
import { DEFAULTS_OF, flagDefaults, kubeletDefaults } from '../../catalogue/program-defaults.ts';
import { keyJson, type KeyJson } from '../../contract/key.ts';
import { AppError } from '../../errors/app-error.ts';
import type { ClusterNode, ClusterWide, ComponentArg } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents, eachComponent } from '../../model/control-plane-components.ts';
import { DNS_CACHE_ADDRESS } from '../../model/dns-cache.ts';
import { ALL_FEATURES } from '../../model/features.ts';
import {
  classifyField,
  classifyFlag,
  type Classification,
  type ClassifiedComponent,
  type ConfigurationKind,
} from '../../model/flag-table.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { DATA_DIRS } from '../../model/node-system.ts';
import { constant } from '../../model/scope.ts';
import { DEFAULT_SCHEDULE } from '../../model/snapshot-schedule.ts';
import { KUBEADM_DNS } from '../../planners/built-ins/plan-dns-settings.ts';
import { flagsWithDefaults } from '../../planners/documents/default-flags.ts';
import { kubeletConfiguration, kubeProxyConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import { kubeadmFlags } from '../../planners/settings/kubeadm-flags.ts';
import { valueAt, type DocumentPath } from '../../spec/document-path.ts';
import { findKey, keysBelow, shownKey, type FoundKey, type KeySchema } from '../../spec/explain/find-key.ts';
import {
  layersOf,
  placesOf,
  valuesOf,
  type KeyValue,
  type Layer,
  type ReadFile,
} from '../../spec/explain/key-values.ts';
import { readWithListedNodes } from '../../spec/listed-nodes.ts';
import { clusterFileSchema } from '../../spec/schema.ts';
import { suggest } from '../../spec/suggest.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { readClusterFile, type LoadedCluster } from './cluster-file.ts';
import { nodeListReader } from './node-list.ts';

export interface ExplainRequest {
  readonly key: string;
  readonly node?: string | undefined;
  readonly file?: string | undefined;
  readonly signal: AbortSignal;
}

type Values = Pick<KeyJson, 'values' | 'notes'>;

/**
 * Describes a key of the cluster file, with its effective value. Opens no connection.
 * Throws `usage` for an unknown key or node.
 */
export async function explainKey(request: ExplainRequest): Promise<KeyJson> {
  const key = findKey(request.key);
  const { schema, entry } = key;
  const { values, notes } = await valuesFor(key, request);
  return keyJson({
    key: entry === '' ? shownKey(key.path) : `${shownKey(key.path)}.${entry}`,
    type: entry === '' ? typeOf(schema) : 'entry of a map',
    description: schema.description ?? '',
    keys: Object.entries(keysBelow(schema)).map(([name, { description = '' }]) => ({ name, description })),
    ...(request.node !== undefined && { node: request.node }),
    values,
    notes: [...scopeNotes(key), ...notes],
  });
}

/**
 * People ask about a key before they have a file, and when their file is wrong.
 * So only a file that they have named must be valid.
 */
async function valuesFor(key: FoundKey, { file, node, signal }: ExplainRequest): Promise<Values> {
  try {
    return valuesIn(await readClusterFile(file, signal), key, node);
  } catch (cause) {
    if (
      file !== undefined ||
      node !== undefined ||
      !(cause instanceof AppError) ||
      !['cluster-file-missing', 'cluster-file-invalid'].includes(cause.code)
    )
      throw cause;
    const tree = key.schema.properties === undefined ? key.schema.default : undefined;
    const ofSchema: Layer = { tree, sourceOf: () => ({ from: 'default', where: 'kubewright' }) };
    const values =
      key.schema.type === 'object' && key.entry === ''
        ? valuesOf(key, [ofSchema])
        : withDefaults(key, [ofSchema], await plainCluster(signal), undefined);
    return { values, notes: [`${cause.message}, so only the default is known`] };
  }
}

/** The cluster of a file that sets nothing. kubewright and kubeadm replace defaults of Kubernetes there too. */
async function plainCluster(signal: AbortSignal): Promise<ClusterWide> {
  const nodes = [{ name: 'cp-1', address: '192.0.2.1', role: 'control-plane' }];
  const spec = { kubernetes: { version: defaultVersion }, nodes };
  const text = JSON.stringify({
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'a' },
    spec,
  });
  const { cluster } = await readClusterFile(undefined, signal, { text });
  return { ...cluster.wide, name: constant('NAME') };
}

function valuesIn({ text, path, cluster, minor }: LoadedCluster, key: FoundKey, name: string | undefined): Values {
  const document = readWithListedNodes(text, path, nodeListReader(path));
  if (document.located === undefined) throw new AppError('internal', `${path} passed the checks, but cannot be read`);
  const read: ReadFile = { file: clusterFileSchema.parse(document.raw), located: document.located };
  const names = read.file.spec.nodes.map((node) => node.name);
  const node = cluster.nodes.find((each) => each.name === name);
  if (name !== undefined && node === undefined)
    throw new AppError('usage', `${path} has no node ${name}`, { hint: `its nodes: ${nameRanges(names)}` });
  expectField(key, minor);
  expectFlag(key, minor);
  const { shared } = placesOf(key);
  if (node?.role === 'worker' && shared?.[1] === 'controlPlane')
    return { values: [], notes: [`${name} is a worker, so this key has no effect there`] };
  // The whole list of nodes, or the whole file, is no value that helps anybody.
  if (key.path.length < 2 || shownKey(key.path) === 'spec.nodes') return { values: [], notes: [] };
  const layers = layersOf(key, read, name === undefined ? undefined : names.indexOf(name));
  const values = withDefaults(key, layers, cluster.wide, node);
  const others = name === undefined ? nodesWithOwnValue(key, read) : [];
  if (others.length > 0)
    return {
      values,
      notes: [`${nameRanges(others)}: the node or its pool sets it. To see the value, add --node NAME`],
    };
  return { values, notes: values.length === 0 ? [notSet(key)] : [] };
}

function withDefaults(
  key: FoundKey,
  layers: readonly Layer[],
  wide: ClusterWide,
  node: ClusterNode | undefined,
): readonly KeyValue[] {
  const { shared } = placesOf(key);
  if (shared === undefined) return valuesOf(key, layers);
  const set = valuesOf(key, [...layers, ...defaultLayers(shared, wide, node)]);
  return set.length > 0 ? set : valuesOf(key, impliedDefaults(shared, wide));
}

/** The schema takes any name below `config`, so a misspelt field would look like one that the file does not set. */
function expectField({ path, entry }: FoundKey, { minor, settings }: LoadedCluster['minor']): void {
  const kind = configurationOf(String(path.at(-2)), String(path.at(-1)));
  if (kind === undefined || entry === '') return;
  const [field = ''] = entry.split('.');
  if (Object.hasOwn(settings.fields[kind], field)) return;
  const meant = suggest(field, Object.keys(settings.fields[kind]));
  const hint = meant === undefined ? `look it up in the reference of ${kind}` : `did you mean ${meant}?`;
  throw new AppError('usage', `${kind} of Kubernetes ${minor} has no field ${field}`, { hint });
}

function expectFlag({ path, entry }: FoundKey, { minor, settings }: LoadedCluster['minor']): void {
  const program = programOf(String(path.at(-2)));
  if (program === undefined || path.at(-1) !== 'extraArgs' || entry === '') return;
  if (settings.flags[program].includes(entry)) return;
  const meant = suggest(entry, settings.flags[program]);
  const hint = meant === undefined ? `look it up in the reference of ${program}` : `did you mean ${meant}?`;
  throw new AppError('usage', `${program} of Kubernetes ${minor} has no flag ${entry}`, { hint });
}

function nodesWithOwnValue(key: FoundKey, read: ReadFile): readonly string[] {
  if (placesOf(key).own === undefined) return [];
  const hasOwn = (index: number): boolean =>
    valuesOf(key, layersOf(key, read, index)).some(({ from }) => from === 'node' || from === 'pool');
  return read.file.spec.nodes.flatMap(({ name }, index) => (hasOwn(index) ? [name] : []));
}

function notSet({ path, entry }: FoundKey): string {
  const isPassedOn = entry !== '' && ['config', 'extraArgs'].includes(String(path.at(-1)));
  return isPassedOn
    ? `neither the file nor kubewright sets it. The reference of the program has the default of ${entry}`
    : 'the file does not set it, and it has no default value';
}

function typeOf({ type = 'any value', enum: choices, const: only, anyOf, items }: KeySchema): string {
  if (choices !== undefined || only !== undefined) return (choices ?? [only]).map(String).join(' | ');
  if (anyOf !== undefined) return anyOf.map(typeOf).join(' | ');
  if (items !== undefined) return `list of ${typeOf(items)}`;
  return { object: 'map', string: 'text', boolean: 'true | false' }[type] ?? type;
}

/** What the flag table says about one flag or field. */
function scopeNotes({ path, entry }: FoundKey): readonly string[] {
  const rule = entry === '' ? undefined : ruleOf(String(path.at(-2)), String(path.at(-1)), entry);
  if (rule === undefined || rule.scope === 'cluster') return [];
  const scope = rule.scope === 'managed' ? 'kubewright sets it itself' : 'it belongs to one node';
  return [
    `${scope}: ${rule.reason}`,
    ...(rule.instead === undefined ? [] : [`if the file rejects your value, ${rule.instead}`]),
  ];
}

function ruleOf(owner: string, map: string, entry: string): Classification | undefined {
  const program = programOf(owner);
  if (program !== undefined && map === 'extraArgs') return classifyFlag(program, entry);
  const kind = configurationOf(owner, map);
  return kind && classifyField(kind, entry);
}

function configurationOf(owner: string, map: string): ConfigurationKind | undefined {
  if (map !== 'config') return undefined;
  return owner === 'kubelet' ? 'KubeletConfiguration' : owner === 'kubeProxy' ? 'KubeProxyConfiguration' : undefined;
}

function programOf(owner: string): ClassifiedComponent | undefined {
  if (owner === 'kubelet') return owner;
  const component = controlPlaneComponents.find((each) => each === owner);
  return component && CONTROL_PLANE_PROGRAMS[component];
}

const byName = (args: readonly ComponentArg<string>[]): object => ({
  extraArgs: Object.fromEntries(args.map(({ name, value }) => [name, value])),
});

/**
 * Below a whole section, the defaults of flags and fields would hide the few values of the file. They come either all
 * or not at all, because kubewright and kubeadm replace some of those of Kubernetes.
 */
const isOfProgram = (path: DocumentPath): boolean =>
  path.some((part) => part === 'config' || controlPlaneComponents.some((component) => component === part));

/**
 * Flags and fields that a cluster gets although its file does not name them, at a path of the cluster scope.
 * They come from the same functions as the files of the nodes.
 */
function defaultLayers(path: DocumentPath, given: ClusterWide, node: ClusterNode | undefined): readonly Layer[] {
  if (!isOfProgram(path)) return [];
  const wide = {
    ...given,
    args: eachComponent(() => []),
    kubeletConfig: { entries: [] },
    kubeProxyConfig: { entries: [] },
  };
  const own = {
    controlPlane: eachComponent((component) => byName(flagsWithDefaults(component, wide, ALL_FEATURES))),
    kubelet: { config: kubeletConfiguration(wide, ALL_FEATURES) },
    kubeProxy: {
      config:
        wide.kubeProxyMode === 'none' ? {} : kubeProxyConfiguration(wide, { leaveAlone: constant(false), why: '' }),
    },
  };
  const source = {
    node: node?.name ?? 'NODE',
    address: node?.address.openFor(node.name) ?? 'ADDRESS',
    clusterName: wide.name,
    podCIDR: rangesOf(wide.network, 'podCIDR'),
    serviceCIDR: rangesOf(wide.network, 'serviceCIDR'),
    dnsDomain: wide.network.dnsDomain,
    etcdVersion: presumedRelease(wide.kubernetesVersion)?.versions.etcd,
  };
  const ofKubeadm = { controlPlane: eachComponent((component) => byName(kubeadmFlags(component, source))) };
  return [
    { tree: valueAt({ spec: own }, path), sourceOf: () => ({ from: 'default', where: 'kubewright, in new clusters' }) },
    { tree: valueAt({ spec: ofKubeadm }, path), sourceOf: () => ({ from: 'default', where: 'kubeadm' }) },
  ];
}

/** What applies if neither the file nor a document of kubewright or kubeadm has the key. */
function impliedDefaults(path: DocumentPath, wide: ClusterWide): readonly Layer[] {
  const address = wide.network.dnsAddress;
  const bySource = {
    kubewright: {
      backup: { everyHours: DEFAULT_SCHEDULE.everyHours, keep: DEFAULT_SCHEDULE.keep },
      kubeProxy: { mode: 'iptables' },
      dns: { cache: false, ...(wide.dns?.cache && { clusterDNS: [DNS_CACHE_ADDRESS, address] }) },
      kubelet: { dataDir: DATA_DIRS.kubelet },
      containerd: { dataDir: DATA_DIRS.containerd, defaultRuntime: 'runc' },
      ssh: { userFromConfig: false },
    },
    'kubewright, in new clusters': { containerd: { version: components.containerd, runcVersion: components.runc } },
    'kubewright, in new clusters without an admission file': { podSecurity: 'baseline' },
    'kubewright, in new clusters with flannel': { network: { policy: 'enabled' } },
    kubeadm: { dns: { ...KUBEADM_DNS, address, clusterDNS: [address] } },
    [`Kubernetes ${DEFAULTS_OF}`]: isOfProgram(path) && {
      controlPlane: eachComponent((component) => ({ extraArgs: flagDefaults[component] })),
      kubelet: { config: kubeletDefaults },
    },
  };
  return Object.entries(bySource).map(([where, spec]) => ({
    tree: valueAt({ spec }, path),
    sourceOf: () => ({ from: 'default', where }),
  }));
}
