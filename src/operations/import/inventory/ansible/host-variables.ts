import type { Host, Inventory } from './inventory.ts';
import { isVault, readYaml } from './read-yaml.ts';
import type { Dictionary, TextFile, Variable } from './variable.ts';

/** The files below `group_vars` and `host_vars`, by the name of their group or host, in Ansible's order. */
export interface VariableFiles {
  readonly groups: ReadonlyMap<string, readonly TextFile[]>;
  readonly hosts: ReadonlyMap<string, readonly TextFile[]>;
}

/**
 * Adds the definitions of the files to the inventory. Returns the dictionaries of a host. Earlier ones have precedence.
 */
export function readHostVariables(inventory: Inventory, files: VariableFiles): (host: Host) => readonly Dictionary[] {
  const [ofGroups, ofHosts] = [dictionariesOf(inventory, files.groups), dictionariesOf(inventory, files.hosts)];
  return (host) => {
    const groups = inventory.groupsOf(host);
    // Files in group_vars win over all groups in the sources, even group_vars/all.
    const rising = [
      ...groups.map(({ variables }) => variables),
      ...groups.map(({ name }) => ofGroups.get(name)),
      host.variables,
      ofHosts.get(host.name),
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
    inventory.notes.push(
      `${file.path} is encrypted with Ansible Vault. Its variables are missing, and they may override imported ones`,
    );
    return [];
  }
  const variables = [...readYaml(file).values()];
  for (const variable of variables) inventory.definitions.add(variable);
  return variables;
}
