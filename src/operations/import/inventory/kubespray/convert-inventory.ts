import { AppError } from '../../../../errors/app-error.ts';
import type { LoadOptions } from '../../../../spec/load-cluster.ts';
import { readHostVariables, type VariableFiles } from '../ansible/host-variables.ts';
import type { Inventory } from '../ansible/inventory.ts';
import { differencesOf } from './differences.ts';
import { draftCluster } from './draft-cluster.ts';
import { draftComponents } from './draft-components.ts';
import { draftNodes, isControlPlane, isEtcdMember } from './draft-nodes.ts';
import { draftDualStack, draftKubeProxy } from './draft-services.ts';
import { draftSsh } from './draft-ssh.ts';
import { Draft } from './draft.ts';
import { leftOutOf, shownName, type LeftOut } from './left-out.ts';
import { Machine } from './machine.ts';
import { writeDraft, type WrittenDraft } from './write-draft.ts';
import { draftSystem } from './draft-system.ts';
import { draftPresets } from './draft-presets.ts';
import { isDefault } from './is-default.ts';
import { obstaclesOf, type Obstacle } from './verdict.ts';

const OF_HOSTS = /^(ansible_|(access_)?ip6?$|etcd_member_name$)/;
const NO_VARIABLES =
  'found no variables of Kubespray, so the file and the verdict assume its defaults. ' +
  'If your group_vars are next to a playbook, copy them next to the inventory';

export interface Imported extends WrittenDraft {
  readonly nodeCount: number;
  /** Skipped input, and differences between the cluster and the file, one line each. */
  readonly notes: readonly string[];
  readonly leftOut: readonly LeftOut[];
  /** The number of definitions that only repeat a default of Kubespray. */
  readonly defaultCount: number;
  /** The other variables that are in the file, without those for addresses and logins. */
  readonly converted: readonly string[];
  readonly obstacles: readonly Obstacle[];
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
  const etcd = machines.find(isEtcdMember) ?? first;
  const bastion = machines.find(({ name, groups }) => name === 'bastion' || groups.has('bastion'));
  draftCluster(draft, first);
  draftNodes(draft, nodes);
  draftSsh(draft, nodes, bastion);
  draftComponents(draft, nodes, etcd);
  draftKubeProxy(draft, first);
  draftDualStack(draft, nodes, first);
  draftPresets(draft, first);
  draftSystem(draft, nodes, first);
  const written = writeDraft(draft, loadOptions);
  const hasSettings = [...inventory.definitions].some(({ name }) => !OF_HOSTS.test(name));
  const notes = [
    ...(hasSettings ? [] : [NO_VARIABLES]),
    ...inventory.notes,
    ...differencesOf(machines, first),
    ...new Set(draft.notes),
  ];
  return {
    ...written,
    ...fatesOf(inventory, draft, nodes, etcd),
    nodeCount: nodes.length,
    notes,
    obstacles: obstaclesOf(machines, draft),
  };
}

function fatesOf(
  { definitions }: Inventory,
  draft: Draft,
  nodes: readonly Machine[],
  etcd: Machine,
): Pick<Imported, 'defaultCount' | 'converted' | 'leftOut'> {
  const effectiveOn = (machine: Machine) => machine.effective().map((variable) => [variable, machine] as const);
  const effective = new Map([
    ...nodes.flatMap(effectiveOn),
    ...effectiveOn(etcd).filter(([{ name }]) => name.startsWith('etcd_')),
  ]);
  const changed = [...definitions].filter((variable) => !isDefault(variable));
  const left = new Set(draft.left.map(({ variable }) => variable));
  const whole = changed.filter((variable) => draft.used.has(variable) && !left.has(variable));
  return {
    defaultCount: definitions.size - changed.length,
    converted: [...new Set(whole.map(({ name }) => shownName(name)))].filter((name) => !OF_HOSTS.test(name)),
    leftOut: leftOutOf(draft, changed, effective),
  };
}
