import type { Action } from '../../actions/action.ts';
import type { DistributionFamily } from '../../catalogue/distributions.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { fileKey } from '../../facts/keys.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../../facts/machine/system-files.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import { systemOn } from '../../model/node-system.ts';
import { overridesOf, isSysctlPattern, coversSysctl } from '../../model/sysctl-patterns.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal, means } from '../board/step-types.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';

/** `os.packages`. They may bring kernel modules, so they come first. */
export function extraPackages(
  { node }: NodeContext,
  { packageManager }: DistributionFamily,
): readonly Planned<Action>[] {
  const { packages } = systemOf(node);
  return packages.length === 0
    ? []
    : [goal({ kind: 'packages', manager: packageManager, names: packages, keepOff: [] })];
}

/**
 * `os.modules` and `os.sysctls`. The files for the next boot come last,
 * so they contain only what the kernel has accepted.
 */
export function kernelSettings(
  planning: Planning,
  context: NodeContext,
  { platform }: HostTraits,
): readonly Planned<Action>[] {
  const { board } = planning;
  const { modules, sysctls } = systemOn(systemOf(context.node), platform);
  board.look(...modules.map((name) => ({ probe: 'module', name }) as const));
  const settings = Object.entries(sysctls);
  const written = board.read(hostIdOfNode(context), fileKey(OWN_SYSCTLS));
  const earlier = [
    ...(written?.type === 'file' ? (written.text ?? '') : '').matchAll(/^([a-z][\w-]*(?:[./][\w*-]+)+) = /gm),
  ].map(([, name = '']) => name);
  const stillSet = (gone: string): readonly string[] =>
    Object.keys(sysctls).filter((name) => isSysctlPattern(name) || coversSysctl(gone, name));
  return [
    ...modules.map((name) => goal({ kind: 'module', name })),
    ...linesFile(planning, context, OWN_MODULES, modules),
    ...earlier
      .filter((name) => !Object.hasOwn(sysctls, name))
      .map((name) => means({ kind: 'sysctl-restored', name, ...exceptFor(stillSet(name)) })),
    ...settings.map(([name, value]) => goal({ kind: 'sysctl', name, value, ...exceptFor(overridesOf(name, sysctls)) })),
    ...linesFile(
      planning,
      context,
      OWN_SYSCTLS,
      settings.map(([name, value]) => `${name} = ${value}`),
    ),
  ];
}

const exceptFor = (except: readonly string[]): { readonly except?: readonly string[] } =>
  except.length === 0 ? {} : { except };

function linesFile(
  planning: Planning,
  context: NodeContext,
  path: string,
  lines: readonly string[],
): readonly Planned<Action>[] {
  return optionalFile(
    planning,
    context,
    path,
    lines.length === 0 ? undefined : ['# Written by kubewright.', ...lines, ''].join('\n'),
  );
}

/** Writes a file of kubewright, or removes it if there is no text. */
export function optionalFile(
  planning: Planning,
  context: NodeContext,
  path: string,
  text: string | undefined,
): readonly Planned<Action>[] {
  planning.board.look({ probe: 'file', path, text: true });
  if (text !== undefined) return [goal(fileOfNode(planning, context, { path, mode: '644', text }))];
  const isThere = planning.board.read(hostIdOfNode(context), fileKey(path))?.type === 'file';
  return isThere
    ? [
        goal({
          kind: 'absent',
          path,
          because: 'the cluster file no longer has these settings for the node',
          secret: false,
        }),
      ]
    : [];
}

/** Only before the join: afterwards, the folders have the cluster's own data. */
export function dataFolders(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { containerdDataDir, kubeletDataDir } = systemOf(context.node);
  const paths = [containerdDataDir, kubeletDataDir].filter((path) => path !== undefined);
  return paths.length === 0 || joinStateOf(planning, context) === 'joined'
    ? []
    : paths.map((path) => means({ kind: 'data-folder', path }));
}

/** Only before the join. A member keeps its folder. */
export function etcdFolder(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const folder: string = planning.wide.etcdDataDir ?? ETCD_DATA;
  if (folder === ETCD_DATA || context.node.role === 'worker' || joinStateOf(planning, context) !== 'absent') return [];
  return [goal({ kind: 'etcd-folder', folder, hasMember: false })];
}
