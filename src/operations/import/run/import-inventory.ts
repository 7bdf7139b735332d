import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { defaultVersion, everyRelease, minorOf, minors, release } from '../../../catalogue/catalogue.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { VariableFiles } from '../inventory/ansible/host-variables.ts';
import { readSources } from '../inventory/ansible/read-sources.ts';
import { convertInventory, type Imported } from '../inventory/kubespray/convert-inventory.ts';
import { addKubesprayGroups } from '../inventory/kubespray/groups.ts';
import type { Installed } from '../inventory/kubespray/versions.ts';
import { InventoryFiles } from './inventory-files.ts';

interface ImportRequest {
  readonly signal: AbortSignal;
  /** Of the cluster. */
  readonly name?: string | undefined;
  /** A second folder with group_vars and host_vars. */
  readonly playbookDir?: string | undefined;
}

/**
 * Reads a Kubespray inventory, which is a file or a folder, and returns a cluster file for it.
 * Throws `inventory-invalid`.
 */
export async function importInventory(path: string, { signal, name, playbookDir }: ImportRequest): Promise<Imported> {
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
  if (playbookDir === undefined) inventory.unread.push(...(await variablesAbove(files, folder)));
  else if (!(await files.hasFolder(playbookDir)))
    throw new AppError('inventory-invalid', `${playbookDir} is not a folder`, {
      hint: 'give --playbook-dir the folder of your playbook',
    });
  const variables: VariableFiles[] = [];
  const isApart = playbookDir !== undefined && resolve(playbookDir) !== resolve(folder);
  for (const each of isApart ? [folder, playbookDir] : [folder])
    variables.push({
      groups: await files.variables(join(each, 'group_vars'), inventory.groups.keys()),
      hosts: await files.variables(join(each, 'host_vars'), inventory.hosts.keys()),
    });
  if (files.skipped.length > 0)
    inventory.notes.push(
      `skipped ${files.skipped.join(', ')}, as Ansible does: no group or host has this name, or another file or folder for it comes first`,
    );
  return convertInventory(inventory, variables, {
    path,
    folder: resolve(folder),
    name,
    installedWith,
    minors,
    home: homedir(),
  });
}

/** Only the kubeadm of a release knows its etcd, so a recorded release of the same minor version stands in. */
function installedWith(kubernetes: string): Installed {
  return (everyRelease.findLast(({ minor }) => minor === minorOf(kubernetes)?.minor) ?? release(defaultVersion))
    .versions;
}

/** Playbooks are usually one or two folders above their inventory. */
async function variablesAbove(files: InventoryFiles, folder: string): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const above of [join(folder, '..'), join(folder, '../..')])
    for (const path of [join(above, 'group_vars'), join(above, 'host_vars')])
      if (await files.hasFolder(path))
        lines.push(`${path} applies if your playbook is next to it. Name the playbook's folder with --playbook-dir`);
  return lines;
}
