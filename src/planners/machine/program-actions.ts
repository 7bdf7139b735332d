import type { Action } from '../../actions/action.ts';
import type { NodeContext, Role } from '../../model/cluster.ts';
import { programsOf } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { artifactRef, blobOf } from '../planning/artifact-refs.ts';
import { fetchOf } from './fetch-of.ts';
import { hasForeignRuntime } from './foreign-runtime.ts';
import { artifactsOf, type Planning, hostIdOfNode } from '../planning/planning.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { goal } from '../board/step-types.ts';
import { fileKey } from '../../facts/keys.ts';
import { cniArtifactsOf } from '../../model/cni-programs.ts';

export const KUBERNETES_PROGRAMS = ['crictl', 'kubeadm', 'kubelet', 'kubectl'];

/** An upgrade changes these after the control planes, in the turn of each node. */
const KUBELET_PROGRAMS: readonly string[] = ['kubelet', 'kubectl'];

function programsFor({ parts }: Planning, role: Role): readonly string[] {
  return [
    ...programsOf(parts.runtime),
    ...KUBERNETES_PROGRAMS,
    ...(role === 'control-plane' ? programsOf(parts.etcd) : []),
  ];
}

export function programActions(
  planning: Planning,
  context: NodeContext,
  isRuntimeKept: boolean,
): readonly Planned<Action>[] {
  const programs = programsFor(planning, context.node.role);
  const now = runsOtherKubelet(planning, context)
    ? programs.filter((name) => !KUBELET_PROGRAMS.includes(name))
    : programs;
  // The ctr of containerd 1 lacks flags with which images are imported. kubewright's own works with that containerd.
  const kept = programsOf(planning.parts.runtime).filter(
    (name) => name !== 'ctr' || !hasForeignRuntime(planning, context),
  );
  if (isRuntimeKept)
    return now.filter((name) => !kept.includes(name)).map(installer(planning, context, '/usr/local/bin'));
  return [
    ...now.map(installer(planning, context, '/usr/local/bin')),
    ...ownCniPrograms(planning, context).map(installer(planning, context, CNI_DIR)),
  ];
}

export function runtimePrograms(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  return [
    ...programsOf(planning.parts.runtime).map(installer(planning, context, '/usr/local/bin')),
    ...ownCniPrograms(planning, context).map(installer(planning, context, CNI_DIR)),
  ];
}

/** The kubelet, and the kubectl of the same version. */
export function kubeletPrograms(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  return KUBELET_PROGRAMS.map(installer(planning, context, '/usr/local/bin'));
}

function installer(planning: Planning, context: NodeContext, directory: string): (name: string) => Planned<Action> {
  const artifacts = artifactsOf(planning, context);
  const refs = () =>
    [...programsFor(planning, 'control-plane'), ...CNI_PLUGINS].flatMap((name) => artifacts.get(name) ?? []);
  return (name) => {
    const ref = artifactRef(artifacts, name);
    const fetch = context.wide.pull && fetchOf(ref, refs(), context);
    return goal({
      kind: 'program',
      path: `${directory}/${ref.fileName}`,
      version: ref.version,
      blob: blobOf(ref),
      ...(fetch !== undefined && { fetch }),
    });
  };
}

const CNI_DIR = '/opt/cni/bin';
export const CNI_PLUGINS = [
  'cni-bridge',
  'cni-loopback',
  'cni-host-local',
  'cni-portmap',
  'cni-bandwidth',
  'cni-firewall',
  'cni-tuning',
];

/**
 * The CNI programs that kubewright keeps up to date on a node. Calico's pod replaces four of the links with its own
 * files at each start. These files stay, because every plan would otherwise undo that.
 * Files from before kubewright do not stay: the link `firewall` shows that it has installed its programs.
 */
function ownCniPrograms({ board, wide }: Planning, context: NodeContext): readonly string[] {
  const fileOf = (name: string) => board.read(hostIdOfNode(context), fileKey(`${CNI_DIR}/${name.replace('cni-', '')}`));
  const all = [...CNI_PLUGINS, ...cniArtifactsOf(wide.network)];
  if (wide.network.plugin === 'flannel' || fileOf('cni-firewall')?.type !== 'link') return all;
  return all.filter((name) => {
    const file = fileOf(name);
    return file?.type !== 'file' || file.sizeBytes === 0;
  });
}
