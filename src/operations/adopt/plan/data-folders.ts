import type { Action } from '../../../actions/action.ts';
import { etcdFolderOf } from '../../../adoptable/plan/found-cluster.ts';
import { ETCD_DATA } from '../../../facts/kubernetes-paths.ts';
import { systemOf } from '../../../model/cluster.ts';
import type { Planned } from '../../../plan/plan.ts';
import { goal, means } from '../../../planners/board/step-types.ts';
import type { AdoptedNode } from './adoption.ts';

const OF_CONTAINERD = ['lost+found', 'io.containerd.*', 'tmpmounts'];
const OF_KUBELET = [
  'lost+found',
  'pods',
  'plugins*',
  'pod-resources',
  'device-plugins',
  'checkpoints',
  'image_manager',
  '*_state',
];

/** Records the folders that the node's removal must empty, and gives the data of etcd its usual path. */
export function adoptedFolders({ context, found }: AdoptedNode): readonly Planned<Action>[] {
  const { containerdDataDir, kubeletDataDir } = systemOf(context.node);
  const hasMember = found.etcd !== 'joins';
  const folder = hasMember ? etcdFolderOf(found) : context.wide.etcdDataDir;
  const recorded = (path: string | undefined, only: readonly string[]): readonly Planned<Action>[] =>
    path === undefined ? [] : [means({ kind: 'data-folder', path, only })];
  return [
    ...recorded(containerdDataDir, OF_CONTAINERD),
    ...recorded(kubeletDataDir, OF_KUBELET),
    ...(folder === undefined || folder === ETCD_DATA ? [] : [goal({ kind: 'etcd-folder', folder, hasMember })]),
  ];
}
