import { authorOf, type Author } from '../../facts/setting-authors.ts';
import type { ClusterWide, NodeContext } from '../../model/cluster.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { Change } from '../changes/change.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { shownSetting } from '../changes/component-changes.ts';
import { settingsTree } from '../documents/shared-text.ts';
import { isControlPlane, joinStateOf, type Planning } from '../planning/planning.ts';
import { below, flagKeys, foundOn, wantedOn, type Settings } from './machine-settings.ts';
import { formerAddresses } from './plan-serving-certificate.ts';
import { ADMISSION_CONFIG } from '../../shell/remote-paths.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { ETCD_KEY } from '../../model/etcd.ts';
import { manifestOn } from '../planning/needs-etcd-bridge.ts';

/** A key of the cluster file whose value the cluster does not have. */
export interface ChangedKey {
  readonly key: string;
  /** Undefined: not set. */
  readonly from: unknown;
  readonly to: unknown;
  /** Absent for settings of the whole cluster. */
  readonly nodes?: readonly string[];
  /** Who applied the value that goes. */
  readonly applied?: Author;
}

export const NAME_KEYS = {
  virtual: 'spec.endpoint.virtualAddress',
  external: 'spec.endpoint.external',
  others: 'spec.controlPlane.certSANs',
} as const;

/** The entries of a list that the other value lacks. Any other value counts as a list of one. */
export function onlyIn(value: unknown, other: unknown): readonly unknown[] {
  const others = new Set([other ?? []].flat().map(shownSetting));
  return [value ?? []].flat().filter((item) => !others.has(shownSetting(item)));
}

/** The changes of a running cluster in the user's keys. Call it before the first draft. */
export function changedKeys(
  planning: Planning,
  contexts: readonly NodeContext[],
  changes: readonly Change[],
): readonly ChangedKey[] {
  const members = contexts.filter((context) => joinStateOf(planning, context) === 'joined');
  const shared = changes.flatMap((change) =>
    change.change === 'setting' && change.field !== NAME_KEYS.others
      ? [{ key: change.field, from: change.found, to: change.wanted }]
      : [],
  );
  const names = differences(foundNames(planning, members), wantedNames(planning.wide));
  return [
    ...names,
    ...shared.flatMap((change) => withPodSecurity(change, planning.wide)),
    ...etcdKeys(planning, members),
    ...ofMachines(planning, members),
  ].map((change) => {
    const authors = onlyIn(change.from, change.to).flatMap((value) => authorIn(planning, change.key, value) ?? []);
    const applied = authors.toSorted((a, b) => compareStrings(a.at, b.at)).at(-1);
    return applied === undefined ? change : { ...change, applied };
  });
}

/** Removing the key changes nothing. */
function etcdKeys({ board, wide, release }: Planning, members: readonly NodeContext[]): readonly ChangedKey[] {
  if (wide.etcdVersion !== etcdOf(release).version) return [];
  const found = members
    .filter(isControlPlane)
    .map(({ node }) => imageVersion(imageIn(manifestOn(board, node.name, 'etcd'))));
  const other = found.find((version) => version !== '' && version !== wide.etcdVersion);
  return other === undefined ? [] : differenceOf(ETCD_KEY, other, wide.etcdVersion);
}

/** The keys that a new cluster gets. */
export function firstKeys(planning: Planning, contexts: readonly NodeContext[]): readonly ChangedKey[] {
  const { wide } = planning;
  const flags = flagKeys((component) => wide.args[component].map(({ name, value }) => `${name}=${value}`));
  const files = (wide.files ?? []).flatMap(({ key, path }) => (key === undefined ? [] : [[key, path] as const]));
  const shared = {
    ...wantedNames(wide),
    ...below('spec.controlPlane', flags),
    ...below('spec.controlPlane.files', Object.fromEntries(files)),
    ...below('spec.kubelet.config', settingsTree(wide.kubeletConfig) as unknown as Settings),
    ...below('spec.kubeProxy.config', settingsTree(wide.kubeProxyConfig) as unknown as Settings),
    'spec.podSecurity': wide.podSecurity,
    'spec.kubeProxy.mode': wide.kubeProxyMode,
  };
  return [shared, ...contexts.map((context) => wantedOn(planning, context))].flatMap((each) => differences({}, each));
}

/** The cluster has `spec.podSecurity` only as a flag, which the user has not written. */
function withPodSecurity(change: ChangedKey, { podSecurity }: ClusterWide): readonly ChangedKey[] {
  const flag = `admission-control-config-file=${ADMISSION_CONFIG}`;
  const has = (flags: unknown): boolean => Array.isArray(flags) && flags.includes(flag);
  if (has(change.from) === has(change.to)) return [change];
  const split = (flags: unknown, otherwise?: string): Settings => ({
    [change.key]: onlyIn(flags, flag),
    'spec.podSecurity': has(flags) ? 'baseline' : otherwise,
  });
  return differences(split(change.from), split(change.to, podSecurity));
}

function authorIn({ board }: Planning, key: string, value: unknown): Author | undefined {
  const cluster = board.peek();
  return cluster.state === 'known' ? authorOf(cluster.value, key, value) : undefined;
}

export function differences(found: Settings, wanted: Settings): readonly ChangedKey[] {
  return Object.keys({ ...found, ...wanted })
    .toSorted(compareStrings)
    .map((key) => ({ key, from: found[key], to: wanted[key] }))
    .filter(({ from, to }) => shownSetting(from ?? []) !== shownSetting(to ?? []));
}

export const differenceOf = (key: string, from: unknown, to: unknown): readonly ChangedKey[] =>
  differences({ [key]: from }, { [key]: to });

const NOT_SHOWN = '(not shown)';

/** A change of a secret, or of a value that is too long for a line. */
export function hiddenChange(key: string, wasSet: boolean, isSet: boolean): ChangedKey {
  return { key, from: wasSet ? NOT_SHOWN : undefined, to: isSet ? NOT_SHOWN : undefined };
}

/** Nodes with the same change share an entry. */
export function mergedByNodes(changes: readonly ChangedKey[]): readonly ChangedKey[] {
  const groups = new Map<string, ChangedKey & { readonly nodes: string[] }>();
  for (const { nodes = [], ...change } of changes) {
    const id = JSON.stringify(change);
    const group = groups.get(id) ?? { ...change, nodes: [] };
    group.nodes.push(...nodes);
    groups.set(id, group);
  }
  return [...groups.values()].map(({ nodes, ...change }) => (nodes.length === 0 ? change : { ...change, nodes }));
}

function ofMachines(planning: Planning, members: readonly NodeContext[]): readonly ChangedKey[] {
  const parsed = new Map<string, unknown>();
  const changes = members.flatMap((context) => {
    const own = differences(foundOn(planning, context, parsed), wantedOn(planning, context));
    return own.map((change) => ({ ...change, nodes: [context.node.name] }));
  });
  return mergedByNodes(changes);
}

function byKey(all: readonly string[], virtual: string | undefined, external: string | undefined): Settings {
  const others = all.filter((name) => name !== virtual && name !== external).toSorted(compareStrings);
  return { [NAME_KEYS.virtual]: virtual, [NAME_KEYS.external]: external, [NAME_KEYS.others]: others };
}

const wantedNames = ({ certSANs, virtualAddress, external }: ClusterWide): Settings =>
  byKey(certSANs, virtualAddress, external?.host);

/** kubeadm has the names of three keys in one list. keepalived and the record of authors tell them apart. */
function foundNames(planning: Planning, members: readonly NodeContext[]): Settings {
  const { board, wide } = planning;
  const all = heldConfiguration(board)?.apiServer?.certSANs ?? [];
  const [former] = members.filter(isControlPlane).flatMap((context) => formerAddresses(planning, context));
  const virtual = former?.address ?? all.find((name) => name === wide.virtualAddress);
  const gone = all.filter((name) => !wide.certSANs.some((wanted) => wanted === name));
  const external =
    gone.find((name) => authorIn(planning, NAME_KEYS.external, name) !== undefined) ??
    all.find((name) => name === wide.external?.host);
  return byKey(
    all.filter((name) => name !== wide.virtualAddress),
    virtual,
    external,
  );
}
