import { AppError } from '../../../../errors/app-error.ts';
import { isIPv4Address } from '../../../../model/ranges.ts';
import type { LoadOptions } from '../../../../spec/load-cluster.ts';
import { count } from '../../../../util/count.ts';
import { sha256 } from '../../../../util/sha256.ts';
import { readHostVariables, type VariableFiles } from '../ansible/host-variables.ts';
import type { Host, Inventory } from '../ansible/inventory.ts';
import { textOf, type Dictionary, type Variable } from '../ansible/variable.ts';
import { draftCluster } from './draft-cluster.ts';
import { draftComponents } from './draft-components.ts';
import { draftNodes, isControlPlane, isEtcdMember, isNode } from './draft-nodes.ts';
import { draftPools, type Newcomer } from './draft-pools.ts';
import { draftPresets } from './draft-presets.ts';
import { draftDualStack, draftKubeProxy } from './draft-services.ts';
import { draftSsh, sshHostOf } from './draft-ssh.ts';
import { draftSystem } from './draft-system.ts';
import { Draft, withText } from './draft.ts';
import { isDefault } from './is-default.ts';
import { leftOutOf, shownName, type Foreign, type LeftOut } from './left-out.ts';
import { Machine, type Found } from './machine.ts';
import { otherDefaultsOf } from './other-defaults.ts';
import { consentsOf, obstaclesOf, type NeededConsent, type Obstacle } from './verdict.ts';
import { draftVersions, kubernetesOf, whyVersionBlocks, type Installed } from './versions.ts';
import { writeDraft, type WrittenDraft } from './write-draft.ts';

const OF_HOSTS = /^(ansible_|(access_)?ip6?$|etcd_member_name$)/;
const NO_VARIABLES = 'the inventory has no variables of Kubespray. If they are next to a playbook, add --playbook-dir';

export interface Imported extends WrittenDraft {
  readonly nodeCount: number;
  /** Skipped input, and differences between the cluster and the file, one line each. */
  readonly notes: readonly string[];
  /** Defaults of Kubespray that a new cluster does not have, one line each. */
  readonly otherDefaults: readonly string[];
  readonly leftOut: readonly LeftOut[];
  readonly foreign: readonly Foreign[];
  /** The number of definitions that only repeat a default of Kubespray. */
  readonly defaultCount: number;
  /** The number of other definitions without which a new cluster lacks nothing. */
  readonly harmlessCount: number;
  /** The other variables that are in the file, without those for addresses and logins. */
  readonly converted: readonly string[];
  readonly obstacles: readonly Obstacle[];
  readonly isVersionRejected: boolean;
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
  readonly installedWith: (kubernetes: string) => Installed;
  /** Receives the name of each variable that could go into the cluster file. */
  readonly onAsked?: ((name: string) => void) | undefined;
}

/** Makes a cluster file from an inventory that has Kubespray's groups. Throws `inventory-invalid`. */
export function convertInventory(
  inventory: Inventory,
  files: readonly VariableFiles[],
  { path, folder, name: clusterName, installedWith, onAsked, ...loadOptions }: ConvertOptions,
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
        shadowed: draft.shadowed,
        onAsked,
      }),
  );
  const nodes = [
    ...machines.filter(isControlPlane),
    ...machines.filter((machine) => machine.groups.has('k8s_cluster') && !isControlPlane(machine)),
  ];
  const first = machines.find(isControlPlane);
  if (first === undefined)
    throw new AppError('inventory-invalid', `${path} has no host in the group kube_control_plane`, {
      hint: 'name the inventory that you give to Kubespray with -i. In YAML, a group lists its hosts under the key hosts',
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
  draftPools(draft, nodes, ({ name }) => newcomerIn(inventory, name, dictionariesOf, folder));
  draftVersions(draft, nodes, etcd, installedWith(kubernetesOf(first)));
  const written = writeDraft(draft, loadOptions);
  const isVersionRejected = draft.rejected.some(({ code }) => code === 'version-unknown');
  const hasSettings = [...inventory.definitions].some(({ name }) => !OF_HOSTS.test(name));
  return {
    ...written,
    ...fatesOf(inventory, draft, nodes, machines.filter(isEtcdMember)),
    nodeCount: nodes.length,
    notes: [...differencesOf(machines, first), ...new Set(draft.notes), ...inventory.notes],
    otherDefaults: otherDefaultsOf(draft, nodes, first),
    obstacles: obstaclesOf(machines, draft, whyVersionBlocks(first, loadOptions.minors)),
    isVersionRejected,
    consents: isVersionRejected ? [] : consentsOf(machines, first),
    unread: hasSettings || inventory.unread.length > 0 ? inventory.unread : [NO_VARIABLES],
  };
}

/** A host in the groups of this one, without variables of its own. */
function newcomerIn(
  inventory: Inventory,
  like: string,
  dictionariesOf: (host: Host) => readonly Dictionary[],
  folder: string,
): Newcomer {
  const draft = new Draft();
  const model = inventory.hosts.get(like);
  if (model === undefined) throw new Error(`the inventory has no host ${like}`);
  const host = { ...model, name: '', variables: new Map() };
  const groups = inventory.groupsOf(host);
  const names = new Set(groups.map(({ name }) => name));
  const { used, shadowed } = draft;
  const machine = new Machine({ host, groups: names, dictionaries: dictionariesOf(host), folder, used, shadowed });
  draftNodes(draft, [machine]);
  draftSsh(draft, [machine], undefined);
  draftComponents(draft, [machine], machine);
  draftSystem(draft, [machine], machine);
  // A group also has the variables of its parents, and these come before it.
  const positionOf = (variable: Variable): number =>
    groups.findIndex((group) =>
      dictionariesOf({ ...host, parents: new Set([group]) }).some((each) => each.get(variable.name) === variable),
    );
  const groupOf = (variables: readonly Variable[]): string | undefined => {
    const name = groups[Math.max(...[...new Set(variables)].map(positionOf))]?.name;
    return name === 'all' || name === 'k8s_cluster' ? undefined : name;
  };
  return { draft, groupOf };
}

function fatesOf(
  { definitions }: Inventory,
  draft: Draft,
  nodes: readonly Machine[],
  members: readonly Machine[],
): Pick<Imported, 'defaultCount' | 'harmlessCount' | 'converted' | 'leftOut' | 'foreign'> {
  const effectiveOn = (machine: Machine) => machine.effective().map((variable) => [variable, machine] as const);
  const effective = new Map([
    ...nodes.flatMap(effectiveOn),
    ...members.flatMap(effectiveOn).filter(([{ name }]) => name.startsWith('etcd_')),
  ]);
  const changed = [...definitions].filter((variable) => !isDefault(variable));
  const left = new Set(draft.left.map(({ variable }) => variable));
  const written = new Set(draft.settings.map(({ found }) => found.variable));
  const read = changed.filter((variable) => draft.used.has(variable) && !left.has(variable));
  const whole = read.filter((variable) => written.has(variable) || !draft.needless.has(variable));
  const { harmlessCount, ...reported } = leftOutOf(draft, changed, effective, nodes);
  return {
    defaultCount: definitions.size - changed.length,
    converted: [...new Set(whole.map(({ name }) => shownName(name)))].filter((name) => !OF_HOSTS.test(name)),
    harmlessCount: harmlessCount + read.length - whole.length,
    ...reported,
  };
}

const PATH = ['metadata', 'name'];
const [LONGEST_STEM, DIGEST_DIGITS] = [30, 6];

/** `folder`: the absolute path of the inventory's folder. */
function draftName(draft: Draft, first: Machine, folder: string, given: string | undefined): void {
  if (given !== undefined) return draft.set(PATH, { value: given }, 'needed');
  const named = first.isChanged('cluster_name') ? first.take('cluster_name') : undefined;
  const name = named && withText(named, (text) => text.toLowerCase().replaceAll(/[._]/g, '-'));
  draft.set(PATH, name ?? nameAfterFolder(first, folder), 'needed');
  draft.comments.push({ path: PATH, text: 'You may choose another name, but it cannot change later.' });
}

/**
 * Clusters with one name share their journal and their secrets on the workstation.
 * Most inventories keep the default cluster_name, and many have the same folder name, such as `mycluster`.
 */
function nameAfterFolder(first: Machine, folder: string): Found {
  const stem = (folder.split('/').at(-1) ?? '').toLowerCase().slice(0, LONGEST_STEM);
  const digest = sha256(JSON.stringify([folder, sshHostOf(first).value, first.peek('ip')]));
  return { value: [...(stem.match(/[a-z\d]+/g) ?? []), digest.slice(0, DIGEST_DIGITS)].join('-') };
}

const MOST_NAMES = 10;

/**
 * What the cluster has and the file cannot say. Much of it comes from Kubespray's defaults, so no variable shows it.
 */
function differencesOf(machines: readonly Machine[], first: Machine): readonly string[] {
  const isOpen = (machine: Machine): boolean => isControlPlane(machine) && machine.groups.has('kube_node');
  const hasOtherAccess = (node: Machine): boolean =>
    typeof node.peek('access_ip') === 'string' &&
    node.peek('access_ip') !== (node.peek('ip') ?? node.peek('ansible_host'));
  const about = (test: (machine: Machine) => boolean, words: string): readonly string[] => {
    const names = machines.filter(test).map(({ name }) => name);
    const more = names.length > MOST_NAMES ? ` and ${names.length - MOST_NAMES} more` : '';
    return names.length === 0 ? [] : [`${names.slice(0, MOST_NAMES).join(', ')}${more}: ${words}`];
  };
  // In a folder, any file with one word reads as a host without a group. That word may be a password.
  const ungrouped = machines.filter(({ groups }) => groups.has('ungrouped')).length;
  return [
    ...about(
      (each) => isNode(each) && each.peek('ip') === undefined && isIPv4Address(textOf(sshHostOf(each).value) ?? ''),
      'no ip in the inventory. Kubespray took the address of the default route, so check the address in the file',
    ),
    ...about(
      (each) => isNode(each) && hasOtherAccess(each),
      'access_ip differs from ip. kubewright has one address for each node, and the file has ip',
    ),
    ...about(
      (each) => isEtcdMember(each) && !isNode(each),
      'only etcd runs here, so these hosts are not in spec.nodes. kubewright does not log in to them',
    ),
    ...about(
      (each) => isEtcdMember(each) && isNode(each) && !isControlPlane(each),
      'etcd runs on a worker. kubewright runs etcd only on control planes',
    ),
    ...about(
      (each) => isControlPlane(each) && !isEtcdMember(each),
      'no etcd member runs here. kubewright runs one on every control plane',
    ),
    ...about(
      (each) => isOpen(each) && !machines.filter(isControlPlane).every(isOpen),
      'applications may run only on these control planes. spec.controlPlane.schedulable opens all',
    ),
    ...about(
      (each) => !isNode(each) && !isEtcdMember(each) && !each.groups.has('ungrouped'),
      'neither in kube_node nor in kube_control_plane, so not in spec.nodes',
    ),
    ...ifSo(ungrouped > 0, `${count(ungrouped, 'host')} without a group: not in spec.nodes`),
    ...settingNotes(first),
  ];
}

const ifSo = (isSo: boolean, words: string): readonly string[] => (isSo ? [words] : []);

function settingNotes(first: Machine): readonly string[] {
  return [
    ...ifSo(
      first.isOn('enable_nodelocaldns'),
      "the cluster has NodeLocal DNSCache (enable_nodelocaldns). adopt keeps it. With spec.dns.cache, a new cluster gets kubewright's, at 169.254.20.10",
    ),
    ...ifSo(first.hasIpv6() && !first.isOn('ipv4_stack'), 'the cluster has only IPv6, and the file has only IPv4'),
  ];
}
