import { formatPath, type DocumentPath } from '../../../../spec/document-path.ts';
import type { Variable } from '../ansible/variable.ts';
import { isControlPlane } from './draft-nodes.ts';
import { plainOf, type Draft, type Setting } from './draft.ts';
import { shownName } from './left-out.ts';
import type { Machine } from './machine.ts';

/** What Kubespray would give a new host in the groups of a node. */
export interface Newcomer {
  /** A draft of a cluster with only that host. */
  readonly draft: Draft;
  /** The group that defines the variable with the highest precedence. Undefined if all nodes have them. */
  readonly groupOf: (variables: readonly Variable[]) => string | undefined;
}

/** The keys of a pool, without the values that belong to one machine. */
const OF_POOL =
  /^(labels|taints|os|containerd|ssh\.(user|port|jump|identityFile)|kubelet(?!\.(config\.(address|providerID)|extraArgs.*provider-id)))\b/;
const LONGEST_NAME = 36;

const nodeIndexOf = ({ path }: Setting): number | undefined => (path[1] === 'nodes' ? Number(path[2]) : undefined);
/** The path below a node, a pool or `spec`. */
const placeOf = (setting: Setting): DocumentPath => setting.path.slice(nodeIndexOf(setting) === undefined ? 1 : 3);
const keyOf = (setting: Setting): string => JSON.stringify([placeOf(setting), plainOf(setting.found.value)]);

interface Pool {
  readonly group: string;
  readonly role: string;
  readonly settings: readonly Setting[];
  readonly members: number[];
}

/** Moves the settings that nodes have from their groups into pools, so that later nodes get them too. */
export function draftPools(draft: Draft, nodes: readonly Machine[], newcomerOf: (node: Machine) => Newcomer): void {
  const movable = Map.groupBy(
    draft.settings.filter((each) => each.found.value !== null && OF_POOL.test(formatPath(placeOf(each)))),
    nodeIndexOf,
  );
  const ownOf = (index: number): readonly Setting[] => movable.get(index) ?? [];
  const pools = new Map<string, Pool>();
  for (const alike of Map.groupBy([...nodes.entries()], ([, node]) => JSON.stringify([...node.groups])).values()) {
    const [[, first] = []] = alike;
    const present = new Set(alike.flatMap(([index]) => ownOf(index).map(keyOf)));
    if (first === undefined || present.size === 0) continue;
    const newcomer = newcomerOf(first);
    const settings = newcomer.draft.settings.filter((setting) => present.has(keyOf(setting)));
    const variables = settings.flatMap(({ found }) => found.variable ?? []);
    if (variables.length === 0) continue;
    const [role, ofRole] = isControlPlane(first) ? ['control-plane', 'kube_control_plane'] : ['worker', 'kube_node'];
    const id = JSON.stringify([role, settings.map(keyOf)]);
    const pool = pools.get(id) ?? { group: newcomer.groupOf(variables) ?? ofRole, role, settings, members: [] };
    pool.members.push(...alike.flatMap(([index]) => (fits(ownOf(index), settings) ? index : [])));
    pools.set(id, pool);
  }
  const [taken, moved] = [new Set<string>(), new Set<Setting>()];
  for (const { group, role, settings, members } of pools.values()) {
    const name = freeName(group, taken);
    draft.set(['spec', 'pools', name, 'role'], { value: role });
    draft.settings.push(...settings.map((each) => ({ ...each, path: ['spec', 'pools', name, ...placeOf(each)] })));
    const keys = new Set(settings.map(keyOf));
    for (const index of members) draft.set(['spec', 'nodes', index, 'pool'], { value: name });
    for (const setting of members.flatMap(ownOf)) if (keys.has(keyOf(setting))) moved.add(setting);
    draft.notes.push(
      `the pool ${name} has the settings for hosts of ${shownName(group)}. A later node gets them with kubewright node add --pool ${name}`,
    );
  }
  draft.remove(moved);
}

/** In Ansible, a host's variable replaces the whole one of its group. A node can only override single values. */
function fits(own: readonly Setting[], ofPool: readonly Setting[]): boolean {
  const keys = new Set(own.map(keyOf));
  const overrides = (setting: Setting): boolean =>
    typeof setting.found.value !== 'object' &&
    !/^(taints|containerd\.config)/.test(formatPath(placeOf(setting))) &&
    own.some((other) => formatPath(placeOf(other)) === formatPath(placeOf(setting)));
  return ofPool.every((setting) => keys.has(keyOf(setting)) || overrides(setting));
}

function freeName(group: string, taken: Set<string>): string {
  const stem = (
    group
      .toLowerCase()
      .slice(0, LONGEST_NAME)
      .match(/[a-z\d]+/g) ?? ['pool']
  ).join('-');
  let name = stem;
  for (let number = 2; taken.has(name); number += 1) name = `${stem}-${number}`;
  taken.add(name);
  return name;
}
