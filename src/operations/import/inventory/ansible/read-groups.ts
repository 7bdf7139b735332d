import { addHosts } from './add-hosts.ts';
import { inventoryError } from './inventory-error.ts';
import type { Group, Inventory } from './inventory.ts';
import { isDictionary, isList, placeWords, textOf, type Dictionary, type Variable } from './variable.ts';

/**
 * Adds an inventory in YAML or JSON. That includes the output of `ansible-inventory --list` and of scripts, with lists
 * of names and `_meta`.
 */
export function readGroups(inventory: Inventory, top: Dictionary): void {
  for (const entry of top.values()) if (entry.name !== '_meta') readGroup(inventory, entry);
  const meta = top.get('_meta')?.value;
  const hostVariables = isDictionary(meta) ? meta.get('hostvars') : undefined;
  for (const entry of hostVariables === undefined ? [] : entriesOf(hostVariables)) {
    const host = inventory.hosts.get(entry.name);
    if (host !== undefined) for (const variable of entriesOf(entry)) inventory.define(host, variable);
  }
}

function readGroup(inventory: Inventory, entry: Variable): Group {
  const group = inventory.addGroup(entry.name, entry.place);
  if (isList(entry.value)) readSection(inventory, group, { ...entry, name: 'hosts' });
  else if (isDictionary(entry.value))
    for (const section of entry.value.values()) readSection(inventory, group, section);
  else if (entry.value !== null)
    inventory.notes.push(`${placeWords(entry.place)}: skipped an entry that is not a group`);
  return group;
}

function readSection(inventory: Inventory, group: Group, section: Variable): void {
  if (section.name === 'vars') for (const variable of entriesOf(section)) inventory.define(group, variable);
  else if (section.name === 'children')
    for (const child of membersOf(section)) inventory.addChild(group, readGroup(inventory, child), child.place);
  else if (section.name === 'hosts')
    for (const host of membersOf(section))
      addHosts(inventory, group, { pattern: host.name, place: host.place, variables: entriesOf(host) });
  else
    inventory.notes.push(`${placeWords(section.place)}: skipped a key of a group that is not hosts, children or vars`);
}

/** Hosts or groups: a map, a list of names, or one name. */
function membersOf(section: Variable): readonly Variable[] {
  const { value, place } = section;
  if (typeof value === 'string') return [{ name: value, value: null, place }];
  if (!isList(value)) return entriesOf(section);
  return value.map((item) => {
    const name = textOf(item);
    if (name === undefined) throw inventoryError(place, 'expected a map of names, not a list of maps');
    return { name, value: null, place };
  });
}

function entriesOf({ value, place }: Variable): readonly Variable[] {
  if (value === null || value === '') return [];
  if (!isDictionary(value)) throw inventoryError(place, 'expected a map of names and values');
  return [...value.values()];
}
