import type { Action } from '../../../actions/action.ts';
import { textOfFile } from '../../../facts/applied-copy.ts';
import { fileKey } from '../../../facts/keys.ts';
import { registryCaPath } from '../../../facts/machine/system-files.ts';
import type { NodeContext, Registry } from '../../../model/cluster.ts';
import type { Planned } from '../../../plan/plan.ts';
import type { Fields } from '../../../util/fields.ts';
import { sha256 } from '../../../util/sha256.ts';
import { goal, means } from '../../board/step-types.ts';
import { below, differences, hiddenChange, type Keys } from '../../changes/changed-key.ts';
import {
  REGISTRY_LIST,
  casInList,
  hostsToml,
  namesInList,
  registryList,
  registryPath,
  mirrorLines,
  mirrorsInList,
} from '../../files/registries.ts';
import { hostIdOfNode, type Planning } from '../../planning/planning.ts';
import { textOn, fileGoals } from '../file-of-node.ts';
import { secretFile } from '../secret-file.ts';
import { isOpenOn, type Actions } from '../step-rollback.ts';
import { actionAt, hiddenFile, textAt, type Member } from './member.ts';
import type { NodeSetting } from './node-setting.ts';

export const registrySettings: NodeSetting = {
  keys: { registries: 'applied' },
  effect: (key) =>
    key.endsWith(']')
      ? 'changes credentials, server or unverifiedMirrors, from the next pull on'
      : 'counts from the next pull on',
  actions: { runtime: registryActions },
  wanted: ({ wide }) => Object.fromEntries(wide.registries.map(({ name, mirrors }) => [mirrorsKey(name), mirrors])),
  found: mirrorKeys,
  revealed: registryKeys,
  check: {
    probes: (_system, { registryCas = {} }) =>
      Object.keys(registryCas).map((name) => ({ probe: 'file', path: registryCaPath(name), text: false })),
    differences: (_system, { files }, { registryCas = {} }) =>
      Object.entries(registryCas).flatMap(([name, ca]) => {
        const file = files[registryCaPath(name)];
        const isThere = file?.type === 'file' && file.sha256 === sha256(ca);
        return isThere ? [] : `it does not have the CA of the registry ${name}`;
      }),
  },
};

/**
 * Configures how the node's runtime reaches registries. Old files are removed first, then the list is written, then the
 * new files. So a run that dies leaves no file that the list does not have. Each file may contain a login.
 * Therefore only root can read them, and no plan shows their old content.
 */
function registryActions(planning: Planning, context: NodeContext): Actions {
  const { registries } = planning.wide;
  const names = registries.map(({ name }): string => name);
  const list = planning.board.read(hostIdOfNode(context), fileKey(REGISTRY_LIST));
  if (names.length === 0 && list?.type !== 'file') return [];
  const stale = namesInList(textOfFile(list)).filter((name) => !names.includes(name));
  const cas = new Map(registries.flatMap(({ name, ca }) => (ca === undefined ? [] : [[name as string, ca] as const])));
  const staleCas = casInList(textOfFile(list)).filter((name) => !cas.has(name));
  const plain = registryList(names, [...cas.keys()]);
  // The list of an earlier version stays until a registry changes.
  const isKept =
    list?.type === 'file' && list.text === plain && registries.every((each) => hasRegistry(planning, context, each));
  const removal = (path: string, because: string, secret: boolean): Planned<Action> =>
    means({ kind: 'absent', path, because, secret });
  return [
    ...staleCas.map((name) => removal(registryCaPath(name), 'the cluster file no longer has the CA', false)),
    ...stale.map((name) => removal(registryPath(name), 'the cluster file no longer has the registry', true)),
    ...fileGoals(planning, context, [
      { path: REGISTRY_LIST, mode: '644', text: isKept ? plain : `${plain}${mirrorLines(registries)}` },
      ...[...cas].map(([name, text]) => ({ path: registryCaPath(name), mode: '644', text })),
    ]),
    ...registries.map((registry) => goal(hostsFile(planning, context, registry))),
  ];
}

function hostsFile(planning: Planning, context: NodeContext, registry: Registry): Action {
  return secretFile(planning, hostIdOfNode(context), registryPath(registry.name), hostsToml(registry, planning.wide));
}

/** Whether the node has the registry as the cluster file describes it. */
function hasRegistry(planning: Planning, context: NodeContext, registry: Registry): boolean {
  return !isOpenOn(planning, context, hostsFile(planning, context, registry));
}

const mirrorsKey = (registry: string): string => `spec.registries[${registry}].mirrors`;

function mirrorKeys(planning: Planning, context: NodeContext): Fields {
  const list = textOn(planning, context, REGISTRY_LIST);
  const mirrorsOf = (name: string): unknown => {
    const wanted = planning.wide.registries.find((registry) => registry.name === name);
    if (wanted !== undefined && hasRegistry(planning, context, wanted)) return wanted.mirrors;
    return mirrorsInList(list, name) ?? '(not recorded)';
  };
  return Object.fromEntries(namesInList(list).map((name) => [mirrorsKey(name), mirrorsOf(name)]));
}

function registryKeys(member: Member): Keys {
  const { registries } = member.wide;
  const names = new Set([...namesInList(textAt(member, REGISTRY_LIST)), ...registries.map(({ name }) => name)]);
  return [...names].flatMap((name) => {
    const key = `spec.registries[${name}]`;
    const wanted = registries.find((registry) => registry.name === name);
    if (wanted === undefined) return [hiddenChange(key, true, false)];
    return [...hiddenFile(member, `${key}.ca`, registryCaPath(name)), ...accessKeys(member, key, wanted)];
  });
}

/** Only the digest of a `hosts.toml` is known. It can show that these keys are new, but not which one has changed. */
function accessKeys(member: Member, key: string, wanted: Registry): Keys {
  const { name, hasLogin, server, unverifiedMirrors } = wanted;
  if (actionAt(member, registryPath(name)) === undefined) return [];
  const now = member.facts.files[registryPath(name)];
  const added = [
    ...(hasLogin ? [hiddenChange(`${key}.credentials`, false, true)] : []),
    ...differences({}, below(key, { server, unverifiedMirrors })),
  ];
  if (now?.type !== 'file') return added;
  const list = textAt(member, REGISTRY_LIST);
  const mirrors = (mirrorsInList(list, name) ?? wanted.mirrors) as Registry['mirrors'];
  const had = (old: Registry): boolean => {
    const registries = member.wide.registries.map(({ ca: _ca, ...each }) => ({
      ...(each.name === name ? { ...each, hasLogin: old.hasLogin } : each),
      // The text depends only on whether there is a CA.
      ...(casInList(list).includes(each.name) && { ca: each.name }),
    }));
    return member.isContent(hostsToml(old, { registries }), now.sha256);
  };
  if (had({ ...wanted, mirrors })) return [];
  return had({ name, mirrors, hasLogin: false }) ? added : [hiddenChange(key, true, true)];
}
