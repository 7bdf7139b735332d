import { AppError } from '../../../../errors/app-error.ts';
import type { LoadOptions } from '../../../../spec/load-cluster.ts';
import { readHostVariables, type VariableFiles } from '../ansible/host-variables.ts';
import type { Inventory } from '../ansible/inventory.ts';
import { consentsOf, type NeededConsent } from './consents.ts';
import { differencesOf } from './differences.ts';
import { draftCluster } from './draft-cluster.ts';
import { draftComponents } from './draft-components.ts';
import { draftName } from './draft-name.ts';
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
const NO_VARIABLES = 'the inventory has no variables of Kubespray. If they are next to a playbook, add --playbook-dir';

export interface Imported extends WrittenDraft {
  readonly nodeCount: number;
  /** Skipped input, and differences between the cluster and the file, one line each. */
  readonly notes: readonly string[];
  readonly leftOut: readonly LeftOut[];
  /** The number of definitions that only repeat a default of Kubespray. */
  readonly defaultCount: number;
  /** The number of other definitions without which a new cluster lacks nothing. */
  readonly harmlessCount: number;
  /** The other variables that are in the file, without those for addresses and logins. */
  readonly converted: readonly string[];
  readonly obstacles: readonly Obstacle[];
  readonly consents: readonly NeededConsent[];
  /** Variables that may exist and were not read, one line each. They could change every part of a verdict. */
  readonly unread: readonly string[];
}

interface ConvertOptions extends LoadOptions {
  /** The inventory as the user named it. */
  readonly path: string;
  /** Absolute path of its folder. */
  readonly folder: string;
  /** Of the cluster. */
  readonly name: string | undefined;
}

/** Makes a cluster file from an inventory that has Kubespray's groups. Throws `inventory-invalid`. */
export function convertInventory(
  inventory: Inventory,
  files: readonly VariableFiles[],
  { path, folder, name: clusterName, ...loadOptions }: ConvertOptions,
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
  draftName(draft, first, folder, clusterName);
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
  return {
    ...written,
    ...fatesOf(inventory, draft, nodes, machines.filter(isEtcdMember)),
    nodeCount: nodes.length,
    notes: [...differencesOf(machines, first), ...new Set(draft.notes), ...inventory.notes],
    obstacles: obstaclesOf(machines, draft),
    consents: consentsOf(machines, first),
    unread: hasSettings || inventory.unread.length > 0 ? inventory.unread : [NO_VARIABLES],
  };
}

function fatesOf(
  { definitions }: Inventory,
  draft: Draft,
  nodes: readonly Machine[],
  members: readonly Machine[],
): Pick<Imported, 'defaultCount' | 'harmlessCount' | 'converted' | 'leftOut'> {
  const effectiveOn = (machine: Machine) => machine.effective().map((variable) => [variable, machine] as const);
  const effective = new Map([
    ...nodes.flatMap(effectiveOn),
    ...members.flatMap(effectiveOn).filter(([{ name }]) => name.startsWith('etcd_')),
  ]);
  const changed = [...definitions].filter((variable) => !isDefault(variable));
  const left = new Set(draft.left.map(({ variable }) => variable));
  const whole = changed.filter((variable) => draft.used.has(variable) && !left.has(variable));
  return {
    defaultCount: definitions.size - changed.length,
    converted: [...new Set(whole.map(({ name }) => shownName(name)))].filter((name) => !OF_HOSTS.test(name)),
    ...leftOutOf(draft, changed, effective, nodes),
  };
}
