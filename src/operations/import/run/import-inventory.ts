import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { minors } from '../../../catalogue/catalogue.ts';
import { readSources } from '../inventory/ansible/read-sources.ts';
import { convertInventory, type Imported } from '../inventory/kubespray/convert-inventory.ts';
import { addKubesprayGroups } from '../inventory/kubespray/groups.ts';
import { InventoryFiles } from './inventory-files.ts';

/**
 * Reads a Kubespray inventory, which is a file or a folder, and returns a cluster file for it.
 * Throws `inventory-invalid`.
 */
export async function importInventory(path: string, { signal }: { readonly signal: AbortSignal }): Promise<Imported> {
  const files = new InventoryFiles(signal);
  const folder = (await files.isFolder(path)) ? path : dirname(path);
  const sources = await files.sources(path);
  const inventory = readSources(path, sources);
  // Kubespray's ansible.cfg skips *.ini in a folder, so a forgotten file may add hosts here.
  if (sources.length > 1)
    inventory.notes.push(
      `read hosts from ${sources.map((source) => source.path).join(', ')}. To read only one of them, name that file`,
    );
  addKubesprayGroups(inventory);
  const groups = await files.variables(join(folder, 'group_vars'), inventory.groups.keys());
  const hosts = await files.variables(join(folder, 'host_vars'), inventory.hosts.keys());
  for (const skipped of files.skipped)
    inventory.notes.push(
      `skipped ${skipped}, as Ansible does: ` +
        'no group or host has this name, or another file or folder for it comes first',
    );
  const above = join(folder, '..', 'group_vars');
  if (await files.hasFolder(above))
    inventory.notes.push(`did not read ${above}. Ansible reads it if your playbook is next to it`);
  return convertInventory(inventory, { groups, hosts }, { path, folder: resolve(folder), minors, home: homedir() });
}
