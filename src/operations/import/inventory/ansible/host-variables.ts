import type { Host, Inventory } from './inventory.ts';
import { isVault, readYaml } from './read-yaml.ts';
import type { Dictionary, TextFile, Variable } from './variable.ts';

/** The files below `group_vars` and `host_vars`, by the name of their group or host, in Ansible's order. */
export interface VariableFiles {
  readonly groups: ReadonlyMap<string, readonly TextFile[]>;
  readonly hosts: ReadonlyMap<string, readonly TextFile[]>;
}

/**
 * Adds the definitions of the files to the inventory: first those next to it, then those next to the playbook.
 * Returns the dictionaries of a host. Earlier ones have precedence.
 */
export function readHostVariables(
  inventory: Inventory,
  folders: readonly VariableFiles[],
): (host: Host) => readonly Dictionary[] {
  const ofGroups = folders.map(({ groups }) => dictionariesOf(inventory, groups));
  const ofHosts = folders.map(({ hosts }) => dictionariesOf(inventory, hosts));
  return (host) => {
    const groups = inventory.groupsOf(host);
    const named = groups.filter(({ name }) => name !== 'all');
    // Files in group_vars win over all groups in the sources, even group_vars/all.
    const rising = [
      ...groups.map(({ variables }) => variables),
      ...ofGroups.map((files) => files.get('all')),
      ...ofGroups.flatMap((files) => named.map(({ name }) => files.get(name))),
      host.variables,
      ...ofHosts.map((files) => files.get(host.name)),
    ];
    return rising.filter((dictionary) => dictionary !== undefined).reverse();
  };
}

function dictionariesOf(inventory: Inventory, files: VariableFiles['groups']): ReadonlyMap<string, Dictionary> {
  return new Map(
    [...files].map(([name, ofName]) => [
      name,
      new Map(ofName.flatMap((file) => variablesIn(inventory, file)).map((variable) => [variable.name, variable])),
    ]),
  );
}

function variablesIn(inventory: Inventory, file: TextFile): readonly Variable[] {
  if (isVault(file.text)) {
    inventory.unread.push(`${file.path} is encrypted with Ansible Vault`);
    return [];
  }
  const variables = [...readYaml(file).values()];
  for (const variable of variables) inventory.definitions.add(variable);
  return variables;
}
