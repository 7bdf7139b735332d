import { compareStrings } from '../../../../util/canonical-json.ts';
import { inventoryError } from './inventory-error.ts';
import { textOf, type Place, type Variable } from './variable.ts';

/** Twice the number of nodes that Kubernetes supports. */
export const MOST_HOSTS = 10_000;
const MOST_GROUPS = 10_000;
const DEEPEST_GROUP = 64;
/** Ranges multiply their variables, so a short file can stand for very many. */
const MOST_ENTRIES = 1_000_000;

interface Member {
  readonly name: string;
  readonly place: Place;
  readonly parents: Set<Group>;
  readonly variables: Map<string, Variable>;
}

export type Host = Member;

export interface Group extends Member {
  readonly children: Set<Group>;
  /** Length of the longest way from `all`. */
  depth: number;
  priority: number;
}

/** Hosts and groups. All sources of an inventory add to the same one. */
export class Inventory {
  readonly hosts = new Map<string, Host>();
  readonly groups = new Map<string, Group>();
  /** Every definition, also if a later one replaces it. */
  readonly definitions = new Set<Variable>();
  /** Parts of the input that were skipped, one line each. */
  readonly notes: string[] = [];
  /** Files and folders with variables that Ansible may read and import did not, one line each. */
  readonly unread: string[] = [];
  #entries = 0;

  constructor(place: Place) {
    this.addGroup('all', place).depth = 0;
    this.addGroup('ungrouped', place);
  }

  addGroup(name: string, place: Place): Group {
    const group = this.groups.get(name) ?? {
      name,
      place,
      parents: new Set(),
      children: new Set(),
      variables: new Map(),
      depth: 1,
      priority: 1,
    };
    this.groups.set(name, group);
    if (this.groups.size > MOST_GROUPS)
      throw inventoryError(place, `the inventory has more than ${MOST_GROUPS} groups`);
    return group;
  }

  addChild(parent: Group, child: Group, place: Place): void {
    if (child.name === 'all' || withAncestors([parent]).has(child))
      throw inventoryError(place, 'this group would contain itself');
    child.parents.add(parent);
    parent.children.add(child);
    deepen(child, parent.depth + 1, place);
  }

  /** Like Ansible, takes the port only from the first mention of a host. */
  addHost(name: string, group: Group, place: Place, port?: number): Host {
    const known = this.hosts.get(name);
    const host = known ?? { name, place, parents: new Set(), variables: new Map() };
    this.hosts.set(name, host);
    if (this.hosts.size > MOST_HOSTS) throw inventoryError(place, `the inventory has more than ${MOST_HOSTS} hosts`);
    this.#count(place);
    host.parents.add(group);
    if (known === undefined && port !== undefined) this.define(host, { name: 'ansible_port', value: port, place });
    return host;
  }

  define(owner: Host | Group, variable: Variable): void {
    this.#count(variable.place);
    if ('priority' in owner && variable.name === 'ansible_group_priority') {
      owner.priority = Number(textOf(variable.value));
      if (!Number.isInteger(owner.priority))
        throw inventoryError(variable.place, 'ansible_group_priority is not a whole number');
      return;
    }
    owner.variables.set(variable.name, variable);
    this.definitions.add(variable);
  }

  /** The groups of a host. Variables of later ones have precedence. */
  groupsOf(host: Host): readonly Group[] {
    const named = [...withAncestors(host.parents)].filter(({ name }) => name !== 'all' && name !== 'ungrouped');
    named.sort((a, b) => a.depth - b.depth || a.priority - b.priority || compareStrings(a.name, b.name));
    return [this.addGroup('all', host.place), ...(named.length > 0 ? named : [this.addGroup('ungrouped', host.place)])];
  }

  #count(place: Place): void {
    this.#entries += 1;
    if (this.#entries > MOST_ENTRIES)
      throw inventoryError(place, `the inventory has more than ${MOST_ENTRIES} entries`);
  }
}

function withAncestors(groups: Iterable<Group>): ReadonlySet<Group> {
  const found = new Set(groups);
  for (const group of found) for (const parent of group.parents) found.add(parent);
  return found;
}

function deepen(group: Group, depth: number, place: Place): void {
  if (depth <= group.depth) return;
  if (depth > DEEPEST_GROUP) throw inventoryError(place, `groups nest more than ${DEEPEST_GROUP} levels`);
  group.depth = depth;
  for (const child of group.children) deepen(child, depth + 1, place);
}
