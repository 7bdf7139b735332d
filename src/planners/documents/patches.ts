import { answersAt } from '../../facts/machine/addresses.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { podSettingsOf, type ClusterNode, type ComponentArg, type NodeContext } from '../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { OWNED, ownedLabel, POD_FIELDS, type PodSettings } from '../../model/pod-settings.ts';
import { reservationFor } from '../../model/reservation.ts';
import { canonicalJson, compareStrings } from '../../util/canonical-json.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { mergeTrees } from '../../util/merge-trees.ts';
import { nodeText, settingsTree } from './shared-text.ts';
import { PLAIN_RESOLVER, RESOLVED_RESOLVER } from '../../facts/probes/resolver.ts';

/** Passed to every kubeadm init, join and upgrade, because kubeadm does not remember patches. */
export const PATCHES_DIR = '/etc/kubewright/patches';

export const KUBELET_PATCH = `${PATCHES_DIR}/kubeletconfiguration0+merge.yaml`;

/** The patch with the flags, resources and variables of a component on one node. */
export function componentPatch(component: ControlPlaneComponent): string {
  return `${PATCHES_DIR}/${CONTROL_PLANE_PROGRAMS[component]}0+json.yaml`;
}

/** All files that the directory of patches may contain. */
export const patchPaths: readonly string[] = [KUBELET_PATCH, ...controlPlaneComponents.map(componentPatch)];

/** Fields of the kubelet's patch that kubewright derives from the host, with their possible values. */
export const DERIVED_FIELDS: Readonly<Record<string, readonly unknown[]>> = {
  failCgroupV1: [false],
  failSwapOn: [false],
  resolvConf: [RESOLVED_RESOLVER, PLAIN_RESOLVER],
};

/** Parses a patch, without a derived reservation. Only its comment shows that it is not from the cluster file. */
export function readPatch(text: string): unknown {
  const patch = readYaml(text);
  if (!isFields(patch) || !/^# kubeReserved: /m.test(text)) return patch;
  const { kubeReserved: _derived, ...others } = patch;
  return others;
}

/** The path at which a JSON patch adds to the command of a static pod. */
export const COMMAND_END = '/spec/containers/0/command/-';

export interface NodeFile {
  readonly path: string;
  readonly mode: string;
  readonly text: string;
  /** As in `FileAction`. */
  readonly isPrivate?: true;
}

function resolverOf(platform: HostTraits['platform']): readonly [path: string, why: string] {
  if (!platform.isResolvedActive) return [PLAIN_RESOLVER, 'no systemd-resolved here'];
  if (platform.isResolvedBypassed === true) return [PLAIN_RESOLVER, 'this machine does not use its systemd-resolved'];
  return [RESOLVED_RESOLVER, 'systemd-resolved runs here: its stub is of no use in a pod'];
}

type DerivedSetting = readonly [setting: string, value: unknown, why: string];

/** Kubelet settings that depend on the host, each with its reason as a comment. Settings of the file override them. */
function derivedSettings({ node, wide }: NodeContext, { platform, size }: HostTraits): readonly DerivedSetting[] {
  const own = node.kubeletConfig.openFor(node.name);
  const reserved = size && reservationFor(size, mergeTrees(settingsTree(wide.kubeletConfig) as unknown as Fields, own));
  const all: readonly DerivedSetting[] = [
    ...(platform.cgroup === 'v1' ? ([['failCgroupV1', false, 'this host has cgroup v1']] as const) : []),
    ['failSwapOn', false, 'systemd may turn swap on at a boot, without a line in /etc/fstab'],
    ...(reserved === undefined ? [] : ([['kubeReserved', reserved, 'follows the size of this machine']] as const)),
    // Always set, so that the directory of patches is never empty and no node depends on another's resolver.
    ['resolvConf', ...resolverOf(platform)],
  ];
  return all.filter(([setting]) => !Object.hasOwn(own, setting));
}

/**
 * The node's kubeadm patches. They give components the settings of a single node (kubeadm page "Customizing components
 * with the kubeadm API", patches).
 */
export function patchFiles(context: NodeContext, facts: HostTraits): readonly NodeFile[] {
  const { node, wide } = context;
  const args = node.args.openFor(node.name);
  const patched = controlPlaneComponents.filter((component) => isPatched(node, component));
  return [
    { path: KUBELET_PATCH, mode: '600', text: kubeletPatch(context, facts) },
    ...patched.map((component) => ({
      path: componentPatch(component),
      mode: '600',
      text: nodeText([
        ...podPatch(component, args[component], wide.args[component]),
        ...settingsPatch(podSettingsOf(node, component)),
      ]),
    })),
  ];
}

const isPatched = (node: ClusterNode, component: ControlPlaneComponent): boolean =>
  node.args.openFor(node.name)[component].length + Object.keys(podSettingsOf(node, component)).length > 0;

/**
 * Patches of components that need none on this node.
 * They must go, because kubeadm would still apply them.
 */
export function unwantedPatches({ node }: NodeContext): readonly string[] {
  return node.role === 'worker'
    ? []
    : controlPlaneComponents.filter((component) => !isPatched(node, component)).map(componentPatch);
}

/** Kubelet settings of this node only. */
export function ownKubeletSettings(context: NodeContext, facts: HostTraits): Fields {
  const { name, kubeletConfig } = context.node;
  const derived = derivedSettings(context, facts).map(([setting, value]) => [setting, value] as const);
  return { ...Object.fromEntries(derived), ...kubeletConfig.openFor(name) };
}

function kubeletPatch(context: NodeContext, facts: HostTraits): string {
  const remarks = derivedSettings(context, facts).map(([setting, , why]) => `# ${setting}: ${why}\n`);
  return [...remarks, nodeText(ownKubeletSettings(context, facts))].join('');
}

/**
 * Probes that kubeadm writes for the two components that serve on loopback (kubeadm phases/controlplane/manifests.go).
 */
export const LOOPBACK_PROBES: Readonly<Partial<Record<ControlPlaneComponent, readonly string[]>>> = {
  controllerManager: ['livenessProbe', 'startupProbe'],
  scheduler: ['livenessProbe', 'readinessProbe', 'startupProbe'],
};

interface JsonPatch {
  readonly op: 'add' | 'replace';
  readonly path: string;
  readonly value: unknown;
}

/** The settings as fields of a container, in a fixed order. */
export function containerFields({ resources, env }: PodSettings): Fields {
  const variables = Object.entries(env ?? {})
    .toSorted(([a], [b]) => compareStrings(a, b))
    .map(([name, value]) => ({ name, value }));
  return {
    ...(env && { env: variables }),
    ...(resources && { resources: JSON.parse(canonicalJson(resources)) as unknown }),
  };
}

/** Shared values are patches too, because kubeadm's configuration has no resources. `add` also replaces a field. */
function settingsPatch(settings: PodSettings): readonly JsonPatch[] {
  const fields = containerFields(settings);
  return POD_FIELDS.filter((field) => field in fields).flatMap((field): readonly JsonPatch[] => [
    { op: 'add', path: `/spec/containers/0/${field}`, value: fields[field] },
    { op: 'add', path: `/metadata/labels/${ownedLabel(field).replace('/', '~1')}`, value: OWNED },
  ]);
}

/**
 * JSON patches add flags to the command, but a strategic merge would replace all of it.
 * If a flag is given twice, the last one counts.
 */
function podPatch(
  component: ControlPlaneComponent,
  args: readonly ComponentArg<string>[],
  shared: readonly ComponentArg<string>[],
): readonly JsonPatch[] {
  return [
    ...args.map(({ name, value }): JsonPatch => ({ op: 'add', path: COMMAND_END, value: `--${name}=${value}` })),
    ...probePatch(component, args, shared),
  ];
}

/** The address at which a component with these flags answers health checks. */
export function probeHost(command: readonly string[]): string {
  return answersAt(boundAddress(command));
}

export function boundAddress(command: readonly string[]): string | undefined {
  return command.findLast((word) => word.startsWith('--bind-address='))?.slice('--bind-address='.length);
}

/**
 * kubeadm makes the kubelet check these two on loopback, even if a patch changes their address (kubeadm util/staticpod,
 * GetControllerManagerProbeAddress). Without this patch, the kubelet would kill a component that serves only on another
 * address again and again.
 */
function probePatch(
  component: ControlPlaneComponent,
  args: readonly ComponentArg<string>[],
  shared: readonly ComponentArg<string>[],
): readonly JsonPatch[] {
  const address = probeHost(args.map(({ name, value }) => `--${name}=${value}`));
  // For a shared wildcard, kubeadm writes no host that could be replaced.
  const hasHost = shared.every(({ name }) => name !== 'bind-address');
  if (hasHost && address === answersAt()) return [];
  return (LOOPBACK_PROBES[component] ?? []).map((probe) => ({
    op: hasHost ? 'replace' : 'add',
    path: `/spec/containers/0/${probe}/httpGet/host`,
    value: address,
  }));
}
