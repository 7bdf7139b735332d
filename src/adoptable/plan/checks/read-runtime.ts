import { parse, stringify } from 'smol-toml';
import { isUsualServer } from '../../../model/image-name.ts';
import { compareVersions, isBefore } from '../../../model/kubernetes-version.ts';
import { isFields, leavesOf, type Fields, type Leaf } from '../../../util/fields.ts';
import { REGISTRIES_DIR } from '../../../planners/files/registries.ts';
import { BASE_SPEC } from '../../facts/survey.ts';
import type { FoundCluster, FoundNode } from '../found-cluster.ts';
import { carryFile } from './carry-file.ts';
import type { Notes } from './notes.ts';
import { spread } from './spread.ts';

function tablesIn(text: string): Fields | undefined {
  try {
    return parse(text, { integersAsBigInt: true });
  } catch {
    // The message of the parser would quote the text.
    return undefined;
  }
}

function tablesOf(leaves: readonly Leaf[]): Fields {
  const keys = new Set(leaves.map(([[key = '']]) => key));
  const below = (key: string): readonly Leaf[] =>
    leaves.flatMap(([[first, ...rest], value]): readonly Leaf[] => (first === key ? [[rest, value]] : []));
  return Object.fromEntries(
    [...keys].map((key) => [key, below(key).find(([rest]) => rest.length === 0)?.[1] ?? tablesOf(below(key))]),
  );
}

const shown = (value: unknown): string =>
  JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? String(each) : each));

/** Settings that kubewright's own configuration of containerd decides. */
const OWN = new RegExp(
  String.raw`^(version|imports)$|\.(pinned_images\.sandbox|restrict_oom_score_adj|` +
    String.raw`stats_collect_period|runtimes\.runc\.options\.SystemdCgroup)$`,
);
/** Kubespray writes these defaults out. */
const USUAL =
  /^(debug\.level="info"|grpc\.max_(recv|send)_message_size="16777216"|.*\.image_pull_progress_timeout="5m")$/;
/** Logins, and settings that have no place in the file or name things of one machine. */
const REJECTED = /^state$|\.registry\.(configs|auths|mirrors|headers)\.|\.(address|bin_dirs?|conf_dir|conf_template)$/;

/**
 * Reads the settings of containerd and its registries into the cluster file.
 * They take effect when the first upgrade replaces containerd.
 */
export function readRuntimes(found: FoundCluster, notes: Notes): void {
  const { nodes } = found;
  const own = new Map(nodes.map((node) => [node, ownSettings(node, notes)]));
  const ofRunc = (node: FoundNode): readonly Leaf[] =>
    (own.get(node) ?? []).filter((leaf) => isBaseSpec(leaf) && leaf[0].at(-2) === 'runc');
  const levels = carryFile(
    found,
    BASE_SPEC,
    nodes.filter((node) => ofRunc(node).length > 0),
    notes,
  );
  // containerd runs no pod without that file, so its setting must not reach more nodes than the file does.
  const isOnAll = levels.some(({ path }) => path.length === 1);
  const byNode = new Map<string, Fields>();
  for (const [node, leaves] of own) {
    const inPool = levels.some((level) => level.nodes.includes(node)) ? ofRunc(node) : [];
    const others = isOnAll ? [] : leaves.filter(isBaseSpec);
    if (others.length > inPool.length) notes.converts(BASE_SPEC_ENDS, node.name);
    byNode.set(node.name, entryOf(leaves.filter((leaf) => !others.includes(leaf))));
  }
  spread(notes, byNode, {
    shared: ['spec', 'containerd'],
    own: ['containerd'],
    mayShare: () => true,
    // A pool that gets the base spec has only that in its config.
    mayPool: (name) => name !== 'config' || isOnAll || levels.length === 0,
  });
  const isShared = isOnAll && new Set([...byNode.values()].map(({ config }) => config)).size === 1;
  for (const {
    path,
    nodes: [member],
  } of isShared ? [] : levels)
    notes.set([...path, 'containerd', 'config'], member && entryOf(ofRunc(member))['config']);
  const [first, ...others] = nodes.map((node) => mirrorsOf(node, notes));
  if (others.some((other) => shown(other) !== shown(first)))
    notes.reject('adopt-runtime', `the registries in ${REGISTRIES_DIR} differ between nodes`, {
      fix: 'give all nodes the same files',
    });
  for (const [name, fields] of Object.entries(first ?? {}))
    for (const [key, value] of Object.entries(fields)) notes.set(['spec', 'registries', name, key], value);
  notes.keeps(
    "containerd, runc and the CNI plugins, until the first upgrade. It drains each node, and installs kubewright's",
  );
}

const isBaseSpec = ([path, value]: Leaf): boolean => path.at(-1) === 'base_runtime_spec' && value === BASE_SPEC;
const BASE_SPEC_ENDS = `after the first upgrade, ${BASE_SPEC} has no effect, and neither have your changes in it. Containers get the limit of open files from containerd's unit`;

/** The key `containerd` of the cluster file. */
function entryOf(leaves: readonly Leaf[]): Fields {
  const root = leaves.find(isRoot)?.[1];
  const kept = leaves.filter((leaf) => !isRoot(leaf));
  return {
    ...(typeof root === 'string' && { dataDir: root.replace(/\/$/, '') }),
    ...(kept.length > 0 && { config: `${stringify(tablesOf(kept), { numbersAsFloat: true }).trim()}\n` }),
  };
}

const isRoot = ([path]: Leaf): boolean => path.join('.') === 'root';

const isEmpty = (value: unknown): boolean => ['""', '"0"', 'false', '[]'].includes(shown(value));

function changedLeaves(
  defaults: Fields,
  settings: Fields,
  otherDefaults: readonly (readonly [string, unknown])[] = [],
): readonly Leaf[] {
  const usual = new Map([
    ...leavesOf(defaults).map(([path, value]) => [path.join('.'), value] as const),
    ...otherDefaults,
  ]);
  return leavesOf(settings).filter(([path, value]) =>
    usual.has(path.join('.')) ? shown(usual.get(path.join('.'))) !== shown(value) : !isEmpty(value),
  );
}

/**
 * containerd 1 prints an empty `sandbox_mode` for a runtime whose table does not name one, and then uses the default.
 */
function inContainerd2(leaves: readonly Leaf[], reject: (seen: string) => unknown): readonly Leaf[] {
  return leaves.flatMap(([old, value]): readonly Leaf[] => {
    const path = pathInContainerd2(old);
    if (path === undefined) reject(`containerd has the setting ${old.join('.')}, which containerd 2 does not have`);
    return path === undefined || (path.at(-1) === 'sandboxer' && value === '') ? [] : [[path, value]];
  });
}

function ownSettings({ name, survey: { runtime, processes } }: FoundNode, notes: Notes): readonly Leaf[] {
  const reject = (seen: string, fix?: string): readonly Leaf[] => (
    notes.reject('adopt-runtime', seen, { node: name, ...(fix !== undefined && { fix }) }),
    []
  );
  const process = processes.find((each) => each.name === 'containerd' && each.unit === 'containerd.service');
  const [defaults, settings] = [tablesIn(runtime.defaults), tablesIn(runtime.settings)];
  if (process === undefined || runtime.version === '') return reject('containerd.service does not run here');
  if (compareVersions(runtime.version, '1.6.0') < 0)
    return reject(`containerd has the version ${runtime.version}`, 'upgrade containerd to 1.6 or newer');
  if (process.args.length > 1)
    return reject('containerd runs with flags', 'move them into /etc/containerd/config.toml');
  if (defaults === undefined || settings === undefined || runtime.settings === '')
    return reject('containerd config dump does not work');
  const isFirstMajor = isBefore(runtime.version, '2.0');
  if (isFirstMajor)
    notes.converts('after the first upgrade, containerd has the defaults of version 2: CDI and NRI are on', name);
  const changed = isFirstMajor
    ? inContainerd2(changedLeaves(defaults, settings, USUAL_OF_CONTAINERD_1), reject)
    : changedLeaves(defaults, settings);
  if (!changed.some(([path, value]) => path.slice(-3).join('.') === 'runc.options.SystemdCgroup' && value === true))
    reject('runc does not use the cgroup driver systemd');
  return changed.filter((leaf) => {
    if (isRoot(leaf) || isBaseSpec(leaf)) return true;
    const [path, value] = leaf;
    const key = path.join('.');
    const isReplaced =
      (key.endsWith('.registry.config_path') && ['', REGISTRIES_DIR].includes(String(value))) ||
      (key.endsWith('.runc.options.BinaryName') && /(^|\/)runc$/.test(String(value)));
    if (OWN.test(key) || USUAL.test(`${key}=${shown(value)}`) || isReplaced) return false;
    const isRejected =
      REJECTED.test(key) || /\.(config_path|base_runtime_spec)$/.test(key) || key.includes('.server.v1.');
    if (isRejected)
      reject(
        `containerd has the setting ${key}`,
        key.includes('.registry.')
          ? `describe the registry in ${REGISTRIES_DIR}, and credentials in spec.registries`
          : undefined,
      );
    return !isRejected;
  });
}

/** The mirrors of each registry. kubewright writes these files again. */
function mirrorsOf({ name: node, survey }: FoundNode, notes: Notes): Readonly<Record<string, Fields>> {
  const files = [...survey.texts]
    .filter(([path]) => path.startsWith(`${REGISTRIES_DIR}/`) && path.endsWith('/hosts.toml'))
    .toSorted(([a], [b]) => a.localeCompare(b));
  const entries = files.flatMap(([path, text]) => {
    const name = path.split('/').at(-2) ?? '';
    const { server, host, ...others } = tablesIn(text) ?? { unreadable: true };
    const hosts = Object.entries(isFields(host) ? host : {});
    const mirrors = hosts.map(([url]) => url);
    const unverifiedMirrors = hosts.flatMap(([url, options]) =>
      isFields(options) && options['skip_verify'] === true && url.startsWith('https://') ? [url] : [],
    );
    const ownServer = isUsualServer(name, server) ? undefined : server;
    const isPlain = (url: string, [key, value]: readonly [string, unknown]): boolean =>
      (key === 'capabilities' && Array.isArray(value) && value.includes('pull') && value.includes('resolve')) ||
      key === 'skip_verify' ||
      (key === 'override_path' && value === /^https?:\/\/[^/]+\/./.test(url));
    const unknown = [
      ...Object.keys(others),
      ...hosts.flatMap(([url, options]) =>
        Object.entries(isFields(options) ? options : {}).flatMap((option) => (isPlain(url, option) ? [] : [option[0]])),
      ),
      ...(shown([server, ...mirrors]).includes('@') ? ['credentials in a URL'] : []),
    ];
    if (unknown.length > 0)
      notes.reject('adopt-runtime', `${path} has ${[...new Set(unknown)].join(', ')}`, {
        node,
        fix: 'keep only mirrors there. Write credentials and CAs into spec.registries',
      });
    const isLeftOut = unknown.length > 0 || (mirrors.length === 0 && ownServer === undefined);
    return isLeftOut ? [] : [[name, { mirrors, unverifiedMirrors, server: ownServer }] as const];
  });
  return Object.fromEntries(entries);
}

const CRI = 'io.containerd.grpc.v1.cri';
const IMAGES = ['plugins', 'io.containerd.cri.v1.images'];
const RUNTIME = ['plugins', 'io.containerd.cri.v1.runtime'];

const OF_IMAGES = new RegExp(
  '^(registry|image_decryption|max_concurrent_downloads|' +
    'image_pull_progress_timeout|image_pull_with_sync_fs|stats_collect_period)$',
);
const OF_SNAPSHOTS = /^containerd\.(snapshotter|disable_snapshot_annotations|discard_unpacked_layers)$/;
const OF_SERVER = /^(disable_tcp_service|stream_\w+|enable_tls_streaming|x509_key_pair_streaming)$/;
/** containerd 2 would ignore them. */
const GONE = new RegExp(
  String.raw`\.cri\.(systemd_cgroup|disable_cgroup|` +
    String.raw`containerd\.(no_pivot|default_runtime\..*|untrusted_workload_runtime\..*))$|` +
    String.raw`\.(runtime_engine|runtime_root|CriuPath)$|^plugins\.io\.containerd\.(runtime\.v1\.linux|` +
    String.raw`snapshotter\.v1\.aufs|internal\.v1\.restart|monitor\.v1\.cgroups)\.`,
);
/** containerd 1 also reads options of runc that start with a small letter, and Kubespray writes them so. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['sandbox_mode', 'sandboxer'],
  ['systemdCgroup', 'SystemdCgroup'],
  ['binaryName', 'BinaryName'],
]);

/** Defaults of kubewright's containerd that differ from those of version 1. */
const USUAL_OF_CONTAINERD_1: readonly (readonly [key: string, value: unknown])[] = [
  // Debian's build has another, where the containerd of kubewright would not find the network plugin.
  [`plugins.${CRI}.cni.bin_dir`, '/opt/cni/bin'],
  // An upgrade must not give pods more rights than they had.
  [`plugins.${CRI}.enable_unprivileged_ports`, true],
  [`plugins.${CRI}.enable_unprivileged_icmp`, true],
];

/**
 * The place of a setting of containerd 1 in containerd 2 (its plugins/cri, `migrateConfig`). Undefined if it has none.
 */
function pathInContainerd2(path: readonly string[]): readonly string[] | undefined {
  if (GONE.test(path.join('.'))) return undefined;
  const [, plugin, ...rest] = path;
  const [first = ''] = rest;
  if (plugin !== CRI || OF_SERVER.test(first)) return path;
  if (first === 'sandbox_image') return [...IMAGES, 'pinned_images', 'sandbox'];
  if (OF_IMAGES.test(first)) return [...IMAGES, ...rest];
  if (OF_SNAPSHOTS.test(rest.join('.'))) return [...IMAGES, ...rest.slice(1)];
  return [...RUNTIME, ...rest.map((key) => RENAMED.get(key) ?? key)];
}
