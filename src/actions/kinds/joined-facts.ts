import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import type { FileFact, HostFacts } from '../../facts/host-facts.ts';
import type { JoinState } from '../../facts/join-state.ts';
import {
  ADMIN_CONF,
  BOOTSTRAP_KUBELET_CONF,
  CLUSTER_CA,
  CONTROL_PLANE_COMPONENTS,
  KUBELET_CONF,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  manifestPath,
} from '../../facts/kubernetes-paths.ts';
import { STARTED_LATER } from '../../facts/unit-inputs.ts';
import { known } from '../../plan/fact.ts';
import { INIT_MARK, JOIN_MARK } from '../../shell/remote-paths.ts';
import type { Progress } from '../kind.ts';
import { predictedNode } from '../predict.ts';
import { recordWith } from '../../util/record-with.ts';

export const progressOf: Record<JoinState, Progress> = {
  absent: 'absent',
  partial: 'partial',
  joined: 'done',
  foreign: 'unknown',
  unknown: 'unknown',
};

export const LATER: FileFact = { type: 'later', after: 'kubeadm' };

const ABSENT: FileFact = { type: 'absent' };

const MARKS_GONE = { [INIT_MARK]: ABSENT, [JOIN_MARK]: ABSENT };

function filesAfter(role: 'control-plane' | 'worker', files: HostFacts['files']): HostFacts['files'] {
  const ofControlPlane = role === 'worker' ? [] : [...CONTROL_PLANE_COMPONENTS.map(manifestPath), ADMIN_CONF];
  const written = [...ofControlPlane, KUBELET_CONF, KUBELET_CONFIG, KUBELET_FLAGS, CLUSTER_CA];
  return {
    ...files,
    ...Object.fromEntries(written.map((path) => [path, LATER])),
    [BOOTSTRAP_KUBELET_CONF]: ABSENT,
    ...MARKS_GONE,
  };
}

export function joinedHost({ files, units }: HostFacts, role: 'control-plane' | 'worker'): Partial<HostFacts> {
  const kubelet = {
    load: 'loaded',
    enabled: 'enabled',
    mainPid: 0,
    ...units['kubelet.service'],
    active: 'active',
    startedWith: STARTED_LATER,
  };
  return {
    files: filesAfter(role, files),
    units: { ...units, 'kubelet.service': kubelet },
    ...(role === 'control-plane' && { hasEtcdData: true }),
  };
}

export function joinedCluster(cluster: ClusterFacts, node: string, role: 'control-plane' | 'worker'): ClusterFacts {
  const nodes = recordWith(cluster.nodes, node, predictedNode(node, { isControlPlane: role === 'control-plane' }));
  const workloads = withoutPodsOfNewNode(cluster.workloads);
  if (role === 'worker' || cluster.etcdMembers.state !== 'known') return { ...cluster, nodes, workloads };
  const member = {
    id: '',
    name: node,
    peerURLs: [],
    clientURLs: [],
    isLearner: false,
    isHealthy: true,
    isLeader: false,
  };
  return {
    ...cluster,
    nodes,
    workloads,
    etcdMembers: known([...cluster.etcdMembers.value.filter(({ name }) => name !== node), member]),
  };
}

/** Each DaemonSet needs one more pod. The node can be Ready before that pod is. */
function withoutPodsOfNewNode(workloads: ClusterFacts['workloads']): ClusterFacts['workloads'] {
  return Object.fromEntries(
    Object.entries(workloads).map(([name, fact]) => [
      name,
      name.includes('/DaemonSet/') ? { ...fact, isRolledOut: false } : fact,
    ]),
  );
}
