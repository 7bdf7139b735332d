import type { Action } from '../../actions/action.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { sliceOf } from '../../model/machines.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBELET_UNIT } from '../files/kubelet.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { traitsOf, type Planning } from '../planning/planning.ts';
import { optionalFile } from './system-actions.ts';

/** With cgroup v1, the kubelet needs its groups in these hierarchies, and systemd creates only some of them. */
const HIERARCHIES = ['cpu', 'cpuacct', 'cpuset', 'hugetlb', 'memory', 'pids', 'systemd'];

const dropInOf = (unit: string): string => `/etc/systemd/system/${unit}.d/20-kubewright-cgroups.conf`;
const textOf = (...lines: readonly string[]): string => ['# Written by kubewright.', ...lines, ''].join('\n');

function sliceIn({ node, wide }: NodeContext, field: string): string | undefined {
  if (wide.machines?.reservedCgroups === undefined) return undefined;
  const shared = wide.kubeletConfig.entries.find(([key]) => key === field)?.[1];
  return sliceOf(node.kubeletConfig.openFor(node.name)[field] ?? shared);
}

/** A kubelet does not create the groups of its reservations, and cannot enforce these without them. */
export function kubeletSlices(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const slices = ['kubeReservedCgroup', 'systemReservedCgroup'].flatMap((field) => sliceIn(context, field) ?? []);
  if (slices.length === 0) return optionalFile(planning, context, dropInOf(KUBELET_UNIT), undefined);
  const folders = slices.flatMap((slice) => HIERARCHIES.map((name) => `/sys/fs/cgroup/${name}/${slice}`));
  const isV1 = traitsOf(planning, context)?.platform.cgroup === 'v1';
  const service = isV1 ? ['[Service]', `ExecStartPre=-/bin/mkdir -p ${folders.join(' ')}`] : [];
  const text = textOf('[Unit]', `Wants=${slices.join(' ')}`, `After=${slices.join(' ')}`, ...service);
  return optionalFile(planning, context, dropInOf(KUBELET_UNIT), text);
}

/** The reservation for Kubernetes includes the runtime. */
export function runtimeSlice(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const slice = sliceIn(context, 'kubeReservedCgroup');
  return optionalFile(planning, context, dropInOf(CONTAINERD_UNIT), slice && textOf('[Service]', `Slice=${slice}`));
}
