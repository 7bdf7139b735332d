import { TomlError, parse } from 'smol-toml';
import { isAdopted } from '../../../facts/adoption/adoption-record.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import { OWN_DROP_IN } from '../../../facts/machine/runtime-config.ts';
import { NODE_SERVICES } from '../../../facts/node-services.ts';
import { CONTAINERD_PROGRAM, isFromStore } from '../../../facts/runtime-program.ts';
import { systemOf, type NodeContext } from '../../../model/cluster.ts';
import { PLAIN_SYSTEM, type NodeSystem } from '../../../model/node-system.ts';
import { RUNTIME_COMPONENTS, RUNTIME_KEYS, type RuntimeVersions } from '../../../model/runtime-versions.ts';
import { dataFolderProbes, otherDataFolders } from '../../../rules/evidence/data-folders.ts';
import { leavesOf, type Fields } from '../../../util/fields.ts';
import { sha256 } from '../../../util/sha256.ts';
import { means } from '../../board/step-types.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../../planning/planning.ts';
import { textOn } from '../file-of-node.ts';
import { hasForeignRuntime } from '../foreign-runtime.ts';
import { runtimeSettings } from '../runtime-settings.ts';
import type { NodeSetting } from './node-setting.ts';

const RESTARTS = 'restarts containerd, and containers keep running';

export const containerdConfig: NodeSetting = {
  keys: { containerd: 'rejected', 'containerd.config': 'applied' },
  effect: (key) => (key === 'containerd.runcVersion' ? 'replaces runc, and containers keep running' : RESTARTS),
  actions: {
    runtime: (planning, context, { traits, isRuntimeKept }) =>
      isRuntimeKept ? [] : runtimeSettings(planning, context, traits),
  },
  wanted: fileKeys,
  found(planning, context) {
    // An adopted containerd has these settings in its own file, which no plan changes.
    if (hasForeignRuntime(planning, context)) return fileKeys(planning, context);
    const versions = planning.board.peekHost(hostIdOfNode(context))?.runtimeVersions;
    return { ...versionKeys(planning, versions), ...runtimeKeys(textOn(planning, context, OWN_DROP_IN)) };
  },
  check: {
    probes: (system) => (system === PLAIN_SYSTEM ? [] : [{ probe: 'file', path: CONTAINERD_PROGRAM, text: false }]),
    differences: runtimeDifferences,
  },
};

/** A member keeps its folders, because they have the cluster's own data. Preflight rejects other ones. */
export const dataFolders: NodeSetting = {
  keys: { 'containerd.dataDir': 'applied', 'kubelet.dataDir': 'applied' },
  effect: RESTARTS,
  actions: {
    system(planning, context) {
      const { containerdDataDir, kubeletDataDir } = systemOf(context.node);
      const paths = [containerdDataDir, kubeletDataDir].filter((path) => path !== undefined);
      return joinStateOf(planning, context) === 'joined'
        ? []
        : paths.map((path) => means({ kind: 'data-folder', path }));
    },
  },
  revealed: () => [],
  check: {
    probes: (system) => (system === PLAIN_SYSTEM ? [] : dataFolderProbes),
    differences: (system, host) => (system === PLAIN_SYSTEM ? [] : otherDataFolders(system, host)),
  },
};

function fileKeys(planning: Planning, { node }: NodeContext): Fields {
  return { ...versionKeys(planning), ...runtimeKeys(systemOf(node).containerdConfig ?? '') };
}

/** Only the keys that the file has, because removing one changes nothing. */
function versionKeys({ wide: { runtimeVersions: named = {} } }: Planning, found: RuntimeVersions = {}): Fields {
  const given = RUNTIME_COMPONENTS.filter((each) => each in named);
  return Object.fromEntries(given.map((each) => [`containerd.${RUNTIME_KEYS[each]}`, found[each] ?? named[each]]));
}

const CRI = 'plugins.io.containerd.cri.v1.runtime.containerd';

function runtimeKeys(text: string): Fields {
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

function tablesOf(text: string): Fields {
  if (text === '') return {};
  try {
    const tables = parse(text, { integersAsBigInt: 'asNeeded' });
    return JSON.parse(
      JSON.stringify(tables, (_key, value: unknown) => (typeof value === 'bigint' ? String(value) : value)),
    ) as Fields;
  } catch (error) {
    if (error instanceof TomlError || error instanceof RangeError) return {};
    throw error;
  }
}

const DEEPEST = 10;

const settingsIn = (tables: Fields): readonly (readonly [string, unknown])[] =>
  leavesOf(tables).flatMap(([path, value]) => (path.length > DEEPEST ? [] : [[path.join('.'), value] as const]));

/**
 * An adopted node keeps its containerd until the first upgrade. The settings of the cluster file are for the next one.
 */
function hasOldRuntime(host: HostFacts): boolean {
  const program = host.files[CONTAINERD_PROGRAM];
  return isAdopted(host) && program !== undefined && !isFromStore(program);
}

function runtimeDifferences({ containerdConfig: text }: NodeSystem, host: HostFacts): readonly string[] {
  const runtime = host.units[NODE_SERVICES.containerd];
  const isStale =
    text !== undefined &&
    runtime?.active === 'active' &&
    runtime.startedWith?.includes(`${OWN_DROP_IN} ${sha256(text)}\n`) !== true;
  return isStale && !hasOldRuntime(host)
    ? ['containerd was started with other settings than those of the cluster file']
    : [];
}
