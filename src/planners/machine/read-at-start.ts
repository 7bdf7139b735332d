import type { Action } from '../../actions/action.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import type { UserFile } from '../../model/node-system.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { goal } from '../board/step-types.ts';
import { KUBELET_UNIT, kubeletInputs, ownFlags } from '../files/kubelet.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { isOpenOn, type Actions } from './step-rollback.ts';
import { isTrustPath } from '../../shell/trust-store.ts';

/** What a service reads only when it starts. */
interface Reader {
  /** Paths that it reads without being told. */
  readonly reads: RegExp;
  /** Its settings, which can name further files. */
  readonly settings: readonly string[];
}

/** systemd also applies the drop-ins in `service.d` to every service. */
const placesOf = (name: string): string =>
  String.raw`^/etc/(default|sysconfig)/${name}$|/systemd/system/(${name}\.)?service\.d/`;
const OF_CONTAINERD = new RegExp(`${placesOf('containerd')}|^/etc/(containerd|nri)/`);
const OF_KUBELET = new RegExp(placesOf('kubelet'));
/** The services watch these folders, or read them at each use. */
const READ_LATER = /^\/etc\/(containerd\/certs\.d|cni\/net\.d|kubernetes\/manifests)\//;

/** No entry of `os.files` has such a path. */
const isOwn = (path: string): boolean => path.includes('kubewright');

/** Whether containerd and the kubelet must restart, because one of these actions changes a file that they read. */
export function outdatedBy(
  planning: Planning,
  context: NodeContext,
  actions: Actions,
): { readonly runtime: boolean; readonly kubelet: boolean } {
  const paths = actions
    .filter(({ action }) => action.kind !== 'file-recorded' && isOpenOn(planning, context, action))
    .flatMap(({ action }) => ('path' in action && !READ_LATER.test(action.path) ? action.path : []));
  if (paths.length === 0) return { runtime: false, kubelet: false };
  const { node, wide } = context;
  const { files = [], containerdConfig = '' } = systemOf(node);
  const dropIn = planning.board.read(hostIdOfNode(context), fileKey(KUBELET_DROP_IN));
  const flags = [ownFlags(context), dropIn?.type === 'file' ? (dropIn.text ?? '') : ''];
  const config = JSON.stringify([wide.kubeletConfig.entries, node.kubeletConfig.openFor(node.name)]);
  return {
    // Go reads the trust store once in the life of a process.
    runtime:
      paths.some(isTrustPath) || paths.some(isReadBy({ reads: OF_CONTAINERD, settings: [containerdConfig] }, files)),
    kubelet: paths.some(isReadBy({ reads: OF_KUBELET, settings: [...flags, config] }, files)),
  };
}

/** The unit's record lists only its fixed inputs. Without the record, the goal that it runs with them is open. */
export function outdate({ board }: Planning, context: NodeContext, unit: string): void {
  board.predict(hostIdOfNode(context), (host) => {
    const now = host.units[unit];
    if (now === undefined) return host;
    const { startedWith: _outdated, ...rest } = now;
    return { ...host, units: { ...host.units, [unit]: rest } };
  });
}

/** A kubelet that does not run now may have another fault, which a later step repairs. */
export function restartedKubelet(planning: Planning, context: NodeContext): Planned<Action> {
  const runs = planning.board.read(hostIdOfNode(context), unitKey(KUBELET_UNIT))?.active === 'active';
  outdate(planning, context, KUBELET_UNIT);
  return goal({
    kind: 'unit',
    unit: KUBELET_UNIT,
    want: 'running',
    inputs: kubeletInputs(planning.wide),
    onChange: 'restart',
    ...(runs && { staysUp: true }),
  });
}

/** Follows the names through the user's files. Planners do not see the text of a secret, so it may name any file. */
function isReadBy({ reads, settings }: Reader, files: readonly UserFile[]): (path: string) => boolean {
  const names = settings.flatMap(pathsIn);
  const isRead = (path: string): boolean => reads.test(path) || names.some((name) => covers(name, path));
  const unread = new Set(files.filter(({ path }) => !READ_LATER.test(path)));
  for (;;) {
    const next = [...unread].find(({ path }) => isRead(path));
    if (next === undefined) return isRead;
    if ('secret' in next.content) return (path) => isRead(path) || !isOwn(path);
    unread.delete(next);
    names.push(...pathsIn(next.content.text));
  }
}

/** Of a pattern, its folder. A colon may separate paths, or be a part of one. */
function pathsIn(text: string): readonly string[] {
  const words = text.match(/\/[\w.@+:*/-]+/g) ?? [];
  return words.flatMap((word) => [word, ...word.split(':')]).map((word) => word.replace(/\/([^/]*\*.*)?$/, ''));
}

/** A folder such as `/etc` says nothing about the files in it. */
const covers = (name: string, path: string): boolean =>
  path === name || (name.lastIndexOf('/') > 0 && path.startsWith(`${name}/`));
