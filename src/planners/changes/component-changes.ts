import type { HostFacts } from '../../facts/host-facts.ts';
import { joinState } from '../../facts/join-state.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { podSettingsOf, type Cluster, type ClusterNode, type ClusterWide } from '../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import type { Features } from '../../model/features.ts';
import type { NodeName } from '../../model/scope.ts';
import { toHostId } from '../../plan/plan.ts';
import { canonicalJson, compareStrings } from '../../util/canonical-json.ts';
import { flagsWithDefaults } from '../documents/default-flags.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { COMMAND_END, DERIVED_FIELDS, KUBELET_PATCH, componentPatch, readPatch } from '../documents/patches.ts';
import { differingPodFields } from '../documents/pod-settings.ts';
import type { NodeChange } from './change.ts';
import { isFields } from '../../util/fields.ts';
import { FILE_FLAGS, controlPlaneFileKeys, isInFileFolder, keyOfFlag } from '../../model/control-plane-files.ts';

interface HeldArg {
  readonly name: string;
  readonly value: string;
}

interface HeldComponent {
  readonly extraArgs?: readonly HeldArg[];
}

/** Flags in the cluster's ClusterConfiguration. */
export interface HeldComponents {
  readonly apiServer?: HeldComponent;
  readonly controllerManager?: HeldComponent;
  readonly scheduler?: HeldComponent;
  readonly etcd?: { readonly local?: HeldComponent };
}

/** A field with its value in the file and in the cluster. `why` is set if the two must be the same. */
export type Compared = readonly [field: string, wanted: unknown, found: unknown, why?: string];

/** The flags of each component that kubeadm's configuration holds. */
export function heldFlags({
  etcd,
  ...others
}: HeldComponents): Readonly<Record<ControlPlaneComponent, readonly HeldArg[]>> {
  const of = (component: HeldComponent | undefined): readonly HeldArg[] => component?.extraArgs ?? [];
  return {
    apiServer: of(others.apiServer),
    controllerManager: of(others.controllerManager),
    scheduler: of(others.scheduler),
    etcd: of(etcd?.local),
  };
}

/**
 * Compares the shared flags with those in kubeadm's configuration.
 * Defaults that both have are left out, because nobody wrote them.
 */
export function sharedFlagChanges(wide: ClusterWide, held: HeldComponents, defaults: Features): readonly Compared[] {
  const flags = heldFlags(held);
  const ofFiles = controlPlaneFileKeys.map((key): Compared => {
    const { component, flag } = FILE_FLAGS[key];
    const found = flags[component].find(({ name, value }) => name === flag && isInFileFolder(String(value)));
    return [`spec.controlPlane.files.${key}`, wide.files?.find((file) => file.key === key)?.path ?? null, found?.value];
  });
  const ofArgs = controlPlaneComponents.map((component) => {
    const given = flagsWithDefaults(component, wide, defaults).filter((arg) => !wide.args[component].includes(arg));
    const isOfFile = (arg: string): boolean =>
      ofFiles.some(
        ([field, wanted, found]) =>
          (wanted ?? found) !== undefined && field.endsWith(`.${keyOfFlag(component, arg.split('=')[0] ?? '')}`),
      );
    const silent = sortedArgs(given).filter((arg) => sortedArgs(flags[component]).includes(arg));
    const told = (args: readonly HeldArg[]): readonly string[] =>
      sortedArgs(args).filter((arg) => !silent.includes(arg) && !isOfFile(arg));
    return [
      `spec.controlPlane.${component}.extraArgs`,
      told([...given, ...wide.args[component]]),
      told(flags[component]),
    ] as const;
  });
  return [...ofFiles, ...ofArgs];
}

const sortedArgs = (args: readonly HeldArg[]): readonly string[] =>
  args.map(({ name, value }) => `${name}=${value}`).sort(compareStrings);

/**
 * Compares the settings of single nodes that have joined.
 * They still run with the patches that they had when they joined.
 */
export function nodeSettingChanges(cluster: Cluster, board: DraftBoard): readonly NodeChange[] {
  const patches = patchReader(board);
  return cluster.nodes
    .filter(({ name, role }) => joinState(name, role, board.reading(toHostId(name))) === 'joined')
    .flatMap((node) => {
      const components = node.role === 'control-plane' ? controlPlaneComponents : [];
      return [
        ...components.flatMap((component) => flagChanges(node, component, { board, patches })),
        ...components.flatMap((component) => podChanges(node, component, board)),
        ...kubeletChanges(node, patches),
      ];
    });
}

type PatchReader = (node: NodeName, path: string) => unknown;

/** Reads the patches on nodes. Most nodes have the same ones, so each text is parsed once. */
function patchReader(board: DraftBoard): PatchReader {
  const parsed = new Map<string, unknown>();
  return (node, path) => {
    const file = board.read(toHostId(node), fileKey(path));
    if (file?.type !== 'file' || file.text === undefined) return undefined;
    if (!parsed.has(file.text)) parsed.set(file.text, readPatch(file.text));
    return parsed.get(file.text);
  };
}

interface Seen {
  readonly board: DraftBoard;
  readonly patches: PatchReader;
}

const argumentsKey = (program: string) =>
  platformKey(`arguments of ${program}`, ({ processes }: HostFacts) =>
    (processes.find(({ name }) => name === program)?.args ?? []).join('\n'),
  );

/**
 * Finds flags of the file that the running process lacks, and flags of the node's patch that the file no longer has.
 */
function flagChanges(
  { name, args }: ClusterNode,
  component: ControlPlaneComponent,
  { board, patches }: Seen,
): readonly NodeChange[] {
  const hostId = toHostId(name);
  const program = CONTROL_PLANE_PROGRAMS[component];
  const wanted = args.openFor(name)[component].map((arg) => `--${arg.name}=${arg.value}`);
  const running = board.read(hostId, argumentsKey(program)) ?? '';
  const missing = running === '' ? [] : wanted.filter((arg) => !running.split('\n').includes(arg));
  const path = componentPatch(component);
  const patch = patches(name, path);
  const given = (Array.isArray(patch) ? patch.filter(isFields) : []).flatMap((operation) =>
    operation['path'] === COMMAND_END ? [String(operation['value'])] : [],
  );
  const dropped = given.filter((value) => !wanted.includes(value));
  return [
    ...missing.map((arg) => ({
      change: 'node-setting' as const,
      node: name,
      component: program,
      what: `${program} runs without ${arg}`,
    })),
    ...dropped.map((value) => ({
      change: 'node-setting' as const,
      node: name,
      component: program,
      what: `${path} sets ${value} for ${program}, but the cluster file does not`,
    })),
  ];
}

function podChanges(node: ClusterNode, component: ControlPlaneComponent, board: DraftBoard): readonly NodeChange[] {
  const program = CONTROL_PLANE_PROGRAMS[component];
  const file = board.peekHost(toHostId(node.name))?.files[manifestPath(program)];
  if (file?.type !== 'file' || file.text === undefined) return [];
  return differingPodFields(file.text, podSettingsOf(node, component)).map((field) => ({
    change: 'node-setting',
    node: node.name,
    component: program,
    what: `${program} and the cluster file differ in ${field}`,
  }));
}

/** Ignores fields that kubewright derives from the host. */
function kubeletChanges({ name, kubeletConfig }: ClusterNode, patches: PatchReader): readonly NodeChange[] {
  const wanted = kubeletConfig.openFor(name);
  const patch = patches(name, KUBELET_PATCH);
  const given = isFields(patch) ? patch : {};
  const isDerived = (field: string): boolean =>
    !Object.hasOwn(wanted, field) && DERIVED_FIELDS[field]?.includes(given[field]) === true;
  return [...new Set([...Object.keys(wanted), ...Object.keys(given)])]
    .sort(compareStrings)
    .filter((field) => !isDerived(field) && shownSetting(wanted[field]) !== shownSetting(given[field]))
    .map((field) => ({
      change: 'node-setting' as const,
      node: name,
      component: 'kubelet',
      what: `the kubelet has ${shownSetting(given[field])} for ${field}, but the cluster file has ${shownSetting(wanted[field])}`,
    }));
}

/** A setting as text. `nothing` means that the program's own default applies. */
export function shownSetting(value: unknown): string {
  return value === undefined || value === null ? 'nothing' : canonicalJson(value);
}
