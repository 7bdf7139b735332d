import { parse, TomlError } from 'smol-toml';
import { textOfFile } from '../../facts/applied-copy.ts';
import { fileKey } from '../../facts/keys.ts';
import { OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../../facts/machine/system-files.ts';
import { parseFileList, USER_FILE_LIST } from '../../facts/machine/user-file-list.ts';
import { podSettingsOf, systemOf, type NodeContext } from '../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import { systemOn } from '../../model/node-system.ts';
import { RUNTIME_COMPONENTS, RUNTIME_KEYS, type RuntimeVersions } from '../../model/runtime-versions.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { COMMAND_END, componentPatch, DERIVED_FIELDS, KUBELET_PATCH, readPatch } from '../documents/patches.ts';
import { isFields, leavesOf } from '../../util/fields.ts';
import { flagsOfDropIn, ownFlags } from '../files/kubelet.ts';
import { proxyDropIn, proxyFile, proxyVariables } from '../files/outbound-proxy.ts';
import { mirrorsInList, namesInList, REGISTRY_LIST } from '../files/registries.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { hasForeignRuntime } from '../machine/foreign-runtime.ts';
import { hasRegistry } from '../machine/registry-actions.ts';
import { hostIdOfNode, traitsOf, type Planning } from '../planning/planning.ts';
import { podKeys, podSettingsIn } from '../documents/pod-settings.ts';
import type { PodSettings } from '../../model/pod-settings.ts';
import { HOSTS_FILE, manifestPath } from '../../facts/kubernetes-paths.ts';
import { isNameLine, namesIn } from '../../facts/machine/host-names.ts';
import { parseCaList, shownCa } from '../../facts/machine/trusted-ca-list.ts';
import { TRUSTED_CA_LIST } from '../../shell/trust-store.ts';

/** Values by their keys in the cluster file. A key without `spec.` may stand in the cluster, a pool or a node. */
export type Settings = Readonly<Record<string, unknown>>;

export const below = (key: string, values: Settings): Settings =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${key}.${name}`, value]));

/** What the file asks of one machine. */
export function wantedOn(planning: Planning, context: NodeContext): Settings {
  const { node, wide } = context;
  const system = systemOn(systemOf(node), traitsOf(planning, context)?.platform ?? { container: 'none' });
  return {
    ...below('os.sysctls', system.sysctls),
    'os.modules': system.modules,
    'os.files': system.files?.map(({ path }) => path),
    'os.trustedCAs': system.trustedCAs === 'unread' ? undefined : system.trustedCAs?.map(shownCa),
    ...hostKeys(Object.entries(system.hosts ?? {})),
    'kubelet.extraArgs': kubeletFlagsIn(ownFlags(context)),
    ...versionKeys(planning),
    ...runtimeKeys(system.containerdConfig ?? ''),
    ...proxyKeys(proxyFile(CONTAINERD_UNIT, context)?.text ?? '', context),
    ...Object.fromEntries(wide.registries.map(({ name, mirrors }) => [mirrorsKey(name), mirrors])),
    ...below('kubelet.config', node.kubeletConfig.openFor(node.name)),
    ...flagKeys((component) => node.args.openFor(node.name)[component].map(({ name, value }) => `${name}=${value}`)),
    ...podsKeys((component) => podSettingsOf(node, component)),
  };
}

/** The same keys, read back from kubewright's files on a member. They are only shown, and decide nothing. */
export function foundOn(planning: Planning, context: NodeContext, parsed: Map<string, unknown>): Settings {
  const textOf = (path: string): string => {
    const file = planning.board.read(hostIdOfNode(context), fileKey(path));
    return file?.type === 'file' ? (file.text ?? '') : '';
  };
  // Most nodes have the same patches, so each text is parsed once.
  const patchAt = (path: string): unknown => {
    const text = textOf(path);
    if (!parsed.has(text)) parsed.set(text, readPatch(text));
    return parsed.get(text);
  };
  // An adopted containerd has these settings in its own file, which no plan changes.
  const isForeign = hasForeignRuntime(planning, context);
  const runtime = isForeign ? systemOf(context.node).containerdConfig : textOf(OWN_DROP_IN);
  const sysctls = [...textOf(OWN_SYSCTLS).matchAll(/^([\w./*-]+) = (.*)$/gm)];
  return {
    ...Object.fromEntries(sysctls.map(([, name, value]) => [`os.sysctls.${name}`, value])),
    'os.modules': textOf(OWN_MODULES).match(/^\w+$/gm) ?? [],
    'os.files': parseFileList(textOf(USER_FILE_LIST)).map(({ path }) => path),
    'os.trustedCAs':
      systemOf(context.node).trustedCAs === 'unread' ? undefined : parseCaList(textOf(TRUSTED_CA_LIST)).map(shownCa),
    ...hostKeys([...namesIn(textOf(HOSTS_FILE).split('\n').filter(isNameLine))]),
    'kubelet.extraArgs': kubeletFlagsIn(flagsOfDropIn(textOf(KUBELET_DROP_IN)) ?? ownFlags(context)),
    ...versionKeys(planning, isForeign ? {} : planning.board.peekHost(hostIdOfNode(context))?.runtimeVersions),
    ...runtimeKeys(runtime ?? ''),
    ...proxyKeys(textOf(proxyDropIn(CONTAINERD_UNIT)), context),
    ...mirrorKeys(planning, context, textOf(REGISTRY_LIST)),
    ...kubeletKeys(patchAt(KUBELET_PATCH), context),
    ...flagKeys((component) => flagsIn(patchAt(componentPatch(component)))),
    ...podsKeys((component) => {
      const path = manifestPath(CONTROL_PLANE_PROGRAMS[component]);
      const text = textOfFile(planning.board.peekHost(hostIdOfNode(context))?.files[path]);
      return text === '' ? podSettingsOf(context.node, component) : podSettingsIn(text);
    }),
  };
}

const podsKeys = (settingsOf: (component: ControlPlaneComponent) => PodSettings): Settings =>
  Object.fromEntries(
    controlPlaneComponents.flatMap((name) => Object.entries(below(name, podKeys(name, settingsOf(name))))),
  );

const hostKeys = (names: readonly (readonly [string, readonly string[]])[]): Settings =>
  Object.fromEntries(names.map(([name, addresses]) => [`os.hosts[${name}]`, addresses]));

const kubeletFlagsIn = (words: string): readonly string[] =>
  words.split(' --').filter((flag) => flag !== '' && !flag.startsWith('cloud-provider='));

/** Only the keys that the file has, because removing one changes nothing. */
function versionKeys({ wide: { runtimeVersions: named = {} } }: Planning, found: RuntimeVersions = {}): Settings {
  const given = RUNTIME_COMPONENTS.filter((each) => each in named);
  return Object.fromEntries(given.map((each) => [`containerd.${RUNTIME_KEYS[each]}`, found[each] ?? named[each]]));
}

const CRI = 'plugins.io.containerd.cri.v1.runtime.containerd';

function runtimeKeys(text: string): Settings {
  const keyOf = (path: string): string => {
    if (path === 'root') return 'dataDir';
    if (path === `${CRI}.default_runtime_name`) return 'defaultRuntime';
    const isOfRuntime = path.startsWith(`${CRI}.runtimes.`) && /\.(runtime_type$|options\.)/.test(path);
    return isOfRuntime ? path.slice(CRI.length + 1).replace(/runtime_type$/, 'type') : `config[${path}]`;
  };
  // kubewright adds these two by itself.
  const own = settingsIn(tablesOf(text)).filter(
    ([path, value]) => path !== 'version' && !(path.endsWith('.SystemdCgroup') && value === true),
  );
  return Object.fromEntries(own.map(([path, value]) => [`containerd.${keyOf(path)}`, value]));
}

function tablesOf(text: string): Settings {
  if (text === '') return {};
  try {
    const tables = parse(text, { integersAsBigInt: 'asNeeded' });
    return JSON.parse(
      JSON.stringify(tables, (_key, value: unknown) => (typeof value === 'bigint' ? String(value) : value)),
    ) as Settings;
  } catch (error) {
    if (error instanceof TomlError || error instanceof RangeError) return {};
    throw error;
  }
}

const DEEPEST = 10;

const settingsIn = (tables: Settings): readonly (readonly [string, unknown])[] =>
  leavesOf(tables).flatMap(([path, value]) => (path.length > DEEPEST ? [] : [[path.join('.'), value] as const]));

function proxyKeys(text: string, context: NodeContext): Settings {
  if (text === '') return {};
  const valueOf = (name: string): string | undefined => new RegExp(`^Environment="${name}=(.*)"$`, 'm').exec(text)?.[1];
  const added = new Map(proxyVariables({ ...context, wide: { ...context.wide, proxy: { noProxy: [] } } }));
  const own = new Set(added.get('NO_PROXY')?.split(','));
  const noProxy = valueOf('NO_PROXY')
    ?.split(',')
    .filter((name) => !own.has(name));
  return below('spec.proxy', { httpProxy: valueOf('HTTP_PROXY'), httpsProxy: valueOf('HTTPS_PROXY'), noProxy });
}

const mirrorsKey = (registry: string): string => `spec.registries[${registry}].mirrors`;

function mirrorKeys(planning: Planning, context: NodeContext, list: string): Settings {
  const mirrorsOf = (name: string): unknown => {
    const wanted = planning.wide.registries.find((registry) => registry.name === name);
    if (wanted !== undefined && hasRegistry(planning, context, wanted)) return wanted.mirrors;
    return mirrorsInList(list, name) ?? '(not recorded)';
  };
  return Object.fromEntries(namesInList(list).map((name) => [mirrorsKey(name), mirrorsOf(name)]));
}

function kubeletKeys(patch: unknown, { node }: NodeContext): Settings {
  const wanted = node.kubeletConfig.openFor(node.name);
  const derived = new Map(Object.entries(DERIVED_FIELDS));
  const given = Object.entries(isFields(patch) ? patch : {}).filter(
    ([field, value]) => Object.hasOwn(wanted, field) || derived.get(field)?.includes(value) !== true,
  );
  return below('kubelet.config', Object.fromEntries(given));
}

export function flagKeys(flagsOf: (component: ControlPlaneComponent) => readonly string[]): Settings {
  return Object.fromEntries(controlPlaneComponents.map((component) => [`${component}.extraArgs`, flagsOf(component)]));
}

/** The flags that a JSON patch adds, without their dashes. */
export function flagsIn(patch: unknown): readonly string[] {
  const operations = Array.isArray(patch) ? patch.filter(isFields) : [];
  return operations.flatMap(({ path, value }) =>
    path === COMMAND_END && typeof value === 'string' ? [value.replace(/^--/, '')] : [],
  );
}
