import { AppError } from '../../../../errors/app-error.ts';
import type { LoadOptions } from '../../../../spec/load-cluster.ts';
import { readHostVariables, type VariableFiles } from '../ansible/host-variables.ts';
import type { Inventory } from '../ansible/inventory.ts';
import { differencesOf } from './differences.ts';
import { draftCluster } from './draft-cluster.ts';
import { draftComponents } from './draft-components.ts';
import { draftNodes, isControlPlane } from './draft-nodes.ts';
import { draftDualStack, draftKubeProxy } from './draft-services.ts';
import { draftSsh } from './draft-ssh.ts';
import { Draft, withText } from './draft.ts';
import { leftOutOf, type LeftOut } from './left-out.ts';
import { Machine } from './machine.ts';
import { writeDraft, type WrittenDraft } from './write-draft.ts';
import { draftSystem } from './draft-system.ts';
import { isTrue } from '../ansible/variable.ts';

const ADDONS = ['spec', 'addons'];

/** Writes the add-ons for which kubewright has a preset. */
function draftPresets(draft: Draft, first: Machine): void {
  const pools = isTrue(first.peek('metallb_enabled')) ? draft.entriesOf(first.take('metallb_config')) : [];
  for (const [key, found] of pools) {
    if (key !== 'address_pools') draft.leave(found, 'the preset of MetalLB announces one pool on layer 2');
    const ranges =
      key === 'address_pools'
        ? draft.entriesOf(found).flatMap(([, pool]) => draft.itemsOf(new Map(draft.entriesOf(pool)).get('ip_range')))
        : [];
    if (ranges.length > 0) first.take('metallb_enabled');
    for (const range of ranges) draft.set([...ADDONS, 'loadBalancer', 'addresses'], range, 'item');
  }
  if (!isTrue(first.peek('local_path_provisioner_enabled'))) return;
  const enabled = first.take('local_path_provisioner_enabled');
  const root = first.take('local_path_provisioner_claim_root') ?? { ...enabled, value: '/opt/local-path-provisioner' };
  draft.set(
    [...ADDONS, 'storage', 'path'],
    withText(root, (path) => path.replace(/\/+$/, '')),
  );
}

export interface Imported extends WrittenDraft {
  readonly nodeCount: number;
  /** Skipped input, and differences between the cluster and the file, one line each. */
  readonly notes: readonly string[];
  readonly leftOut: readonly LeftOut[];
}

interface ConvertOptions extends LoadOptions {
  /** The inventory as the user named it. */
  readonly path: string;
  /** Absolute path of its folder. */
  readonly folder: string;
}

/** Makes a cluster file from an inventory that has Kubespray's groups. Throws `inventory-invalid`. */
export function convertInventory(
  inventory: Inventory,
  files: VariableFiles,
  { path, folder, ...loadOptions }: ConvertOptions,
): Imported {
  const draft = new Draft();
  const dictionariesOf = readHostVariables(inventory, files);
  const machines = [...inventory.hosts.values()].map(
    (host) =>
      new Machine({
        host,
        groups: new Set(inventory.groupsOf(host).map(({ name }) => name)),
        dictionaries: dictionariesOf(host),
        folder,
        used: draft.used,
      }),
  );
  const nodes = [
    ...machines.filter(isControlPlane),
    ...machines.filter((machine) => machine.groups.has('k8s_cluster') && !isControlPlane(machine)),
  ];
  const first = machines.find(isControlPlane);
  if (first === undefined)
    throw new AppError('inventory-invalid', `${path} has no host in the group kube_control_plane`, {
      hint: 'name the inventory that you give to Kubespray with -i',
    });
  const etcd = machines.find(({ groups }) => groups.has('etcd')) ?? first;
  const bastion = machines.find(({ name, groups }) => name === 'bastion' || groups.has('bastion'));
  draftCluster(draft, first);
  draftNodes(draft, nodes);
  draftSsh(draft, nodes, bastion);
  draftComponents(draft, nodes, first, etcd);
  draftKubeProxy(draft, first);
  draftDualStack(draft, nodes, first);
  draftPresets(draft, first);
  draftSystem(draft, nodes, first);
  const written = writeDraft(draft, loadOptions);
  const effective = new Set([
    ...nodes.flatMap((node) => node.effective()),
    ...etcd.effective().filter(({ name }) => name.startsWith('etcd_')),
  ]);
  return {
    ...written,
    nodeCount: nodes.length,
    notes: [...inventory.notes, ...differencesOf(machines, first), ...draft.notes],
    leftOut: leftOutOf(draft, inventory.definitions, effective),
  };
}
