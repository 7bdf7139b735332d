import type { Action } from '../../actions/action.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { authorOf, type Author } from '../../facts/setting-authors.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { ClusterWide, NodeContext } from '../../model/cluster.ts';
import { ETCD_KEY } from '../../model/etcd.ts';
import type { HostId } from '../../plan/plan.ts';
import { ADMISSION_CONFIG } from '../../shell/remote-paths.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { Fields } from '../../util/fields.ts';
import type { Change } from '../changes/change.ts';
import {
  below,
  differenceOf,
  differences,
  entryFor,
  onNode,
  type ChangedKey,
  type Keys,
} from '../changes/changed-key.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { shownSetting } from '../changes/component-changes.ts';
import { settingsTree } from '../documents/shared-text.ts';
import { flagKeys } from '../machine/settings/components.ts';
import { aboutKey, allSettings } from '../machine/settings/node-settings.ts';
import { manifestOn } from '../planning/needs-etcd-bridge.ts';
import { isControlPlane, joinStateOf, hostIdOfNode, type Planning } from '../planning/planning.ts';
import { CLUSTER_EFFECTS, actionKeys, sharedKeys } from './cluster-keys.ts';
import { formerAddresses } from './plan-serving-certificate.ts';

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
export function changedKeys(planning: Planning, contexts: readonly NodeContext[], changes: readonly Change[]): Keys {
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
function etcdKeys({ board, wide, release }: Planning, members: readonly NodeContext[]): Keys {
  if (wide.etcdVersion !== etcdOf(release).version) return [];
  const found = members
    .filter(isControlPlane)
    .map(({ node }) => imageVersion(imageIn(manifestOn(board, node.name, 'etcd'))));
  const other = found.find((version) => version !== '' && version !== wide.etcdVersion);
  return other === undefined ? [] : differenceOf(ETCD_KEY, other, wide.etcdVersion);
}

/** The keys that a new cluster gets. */
export function firstKeys(planning: Planning, contexts: readonly NodeContext[]): Keys {
  const { wide } = planning;
  const flags = flagKeys((component) => wide.args[component].map(({ name, value }) => `${name}=${value}`));
  const files = (wide.files ?? []).flatMap(({ key, path }) => (key === undefined ? [] : [[key, path] as const]));
  const shared = {
    ...wantedNames(wide),
    ...below('spec.controlPlane', flags),
    ...below('spec.controlPlane.files', Object.fromEntries(files)),
    ...below('spec.kubelet.config', settingsTree(wide.kubeletConfig) as unknown as Fields),
    ...below('spec.kubeProxy.config', settingsTree(wide.kubeProxyConfig) as unknown as Fields),
    'spec.podSecurity': wide.podSecurity,
    'spec.kubeProxy.mode': wide.kubeProxyMode,
  };
  return [shared, ...contexts.map((context) => wantedOn(planning, context))].flatMap((each) => differences({}, each));
}

/** The cluster has `spec.podSecurity` only as a flag, which the user has not written. */
function withPodSecurity(change: ChangedKey, { podSecurity }: ClusterWide): Keys {
  const flag = `admission-control-config-file=${ADMISSION_CONFIG}`;
  const has = (flags: unknown): boolean => Array.isArray(flags) && flags.includes(flag);
  if (has(change.from) === has(change.to)) return [change];
  const split = (flags: unknown, otherwise?: string): Fields => ({
    [change.key]: onlyIn(flags, flag),
    'spec.podSecurity': has(flags) ? 'baseline' : otherwise,
  });
  return differences(split(change.from), split(change.to, podSecurity));
}

function authorIn({ board }: Planning, key: string, value: unknown): Author | undefined {
  const cluster = board.peek();
  return cluster.state === 'known' ? authorOf(cluster.value, key, value) : undefined;
}

/** Nodes with the same change share an entry. */
function mergedByNodes(changes: Keys): Keys {
  const groups = new Map<string, ChangedKey & { readonly nodes: string[] }>();
  for (const { nodes = [], ...change } of changes) {
    const id = JSON.stringify(change);
    const group = groups.get(id) ?? { ...change, nodes: [] };
    group.nodes.push(...nodes);
    groups.set(id, group);
  }
  return [...groups.values()].map(({ nodes, ...change }) => (nodes.length === 0 ? change : { ...change, nodes }));
}

const wantedOn = (planning: Planning, context: NodeContext): Fields =>
  joined(allSettings().map((each) => ('wanted' in each ? each.wanted(planning, context) : {})));

const foundOn = (planning: Planning, context: NodeContext): Fields =>
  joined(allSettings().map((each) => ('found' in each ? each.found(planning, context) : {})));

const joined = (all: readonly Fields[]): Fields => Object.fromEntries(all.flatMap((each) => Object.entries(each)));

function ofMachines(planning: Planning, members: readonly NodeContext[]): Keys {
  const keysOn = (context: NodeContext): Keys => differences(foundOn(planning, context), wantedOn(planning, context));
  return mergedByNodes(members.flatMap((context) => onNode(context.node.name, keysOn(context))));
}

/**
 * The changed keys that only the planned steps reveal. Call it after the last draft.
 * It reads the snapshot and not the board, so that no digest of a secret enters the plan's basis.
 */
export function stepKeys(planning: Planning, contexts: readonly NodeContext[], snapshot: Snapshot): Keys {
  if (snapshot.cluster.state !== 'known') return [];
  const cluster = snapshot.cluster.value;
  const byHost = new Map<HostId | undefined, Action[]>();
  for (const { on, actions } of planning.board.steps()) {
    const hostId = 'hostId' in on ? on.hostId : undefined;
    const all = byHost.get(hostId) ?? [];
    all.push(...actions.map(({ action }) => action));
    byHost.set(hostId, all);
  }
  if (byHost.size === 0) return [];
  const [hosts, settings] = [new Map(knownHosts(snapshot)), allSettings()];
  const ofMembers = contexts.flatMap((context) => {
    const { name } = context.node;
    const [facts, actions] = [hosts.get(hostIdOfNode(context)), byHost.get(hostIdOfNode(context))];
    if (facts === undefined || actions === undefined || cluster.nodes[name] === undefined) return [];
    const member = { ...context, facts, actions, isContent: planning.isContent };
    return settings.flatMap((each) => ('revealed' in each ? onNode(name, each.revealed(member)) : []));
  });
  const readers = [actionKeys, ...settings.flatMap((each) => ('inAction' in each ? each.inAction : []))];
  const ofActions = [...byHost.values()].flat().flatMap((action) => readers.flatMap((read) => read(action, cluster)));
  return mergedByNodes([...ofMembers, ...ofActions, ...sharedKeys(planning, cluster)]);
}

function byKey(all: readonly string[], virtual: string | undefined, external: string | undefined): Fields {
  const others = all.filter((name) => name !== virtual && name !== external).toSorted(compareStrings);
  return { [NAME_KEYS.virtual]: virtual, [NAME_KEYS.external]: external, [NAME_KEYS.others]: others };
}

const wantedNames = ({ certSANs, virtualAddress, external }: ClusterWide): Fields =>
  byKey(certSANs, virtualAddress, external?.host);

/** kubeadm has the names of three keys in one list. keepalived and the record of authors tell them apart. */
function foundNames(planning: Planning, members: readonly NodeContext[]): Fields {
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

const isName = ({ key }: ChangedKey): boolean => Object.values<string>(NAME_KEYS).includes(key);

/** What users of the cluster notice of a change. */
export function keyEffect(change: ChangedKey): string | undefined {
  const { key, from, to } = change;
  if (key.startsWith('spec.addons.') && to === true) return 'installs the add-on';
  if (!isName(change)) return aboutKey(key)?.effect ?? entryFor(key, CLUSTER_EFFECTS);
  if (key !== NAME_KEYS.virtual) return 'the API servers get new certificates, without a restart';
  if (to === undefined) return 'the API no longer answers there';
  return from === undefined ? 'the API answers there too' : 'the new address serves before the old one goes';
}

/** Warns of each address of the API that goes. */
export function lostAddresses(changes: Keys, { certSANs }: ClusterWide): readonly string[] {
  return changes
    .filter(isName)
    .flatMap(({ key, from, to }) =>
      onlyIn(from, key === NAME_KEYS.virtual ? to : certSANs).map(
        (name) =>
          `kubeconfigs with the address ${String(name)} stop working, because ${key} no longer has it. Get a new one afterwards with kubewright kubeconfig --merge, or --out FILE`,
      ),
    );
}

/** The keys that change the runtime or the kernel, by node. An error names them if no pod starts afterwards. */
export function machineKeys(changes: Keys): ReadonlyMap<string, readonly string[]> {
  const byNode = new Map<string, readonly string[]>();
  for (const { key, nodes = [] } of changes) {
    const [short] = /^(containerd|os)\.\w+|^spec\.proxy/.exec(key) ?? [];
    if (short !== undefined) for (const node of nodes) byNode.set(node, [...new Set(byNode.get(node)).add(short)]);
  }
  return byNode;
}
