import type { KubeadmResetAction } from '../actions/kinds/kubeadm-reset.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../facts/kubelet-addresses.ts';
import {
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  KUBERNETES_DIR,
} from '../facts/kubernetes-paths.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { INIT_MARK, JOIN_MARK } from '../shell/remote-paths.ts';
import type { Phase } from './kubeadm-init.ts';
import { hasServed } from './sim-cluster.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** The phases of `kubeadm reset` without the one for etcd, and the files that the action removes afterwards. */
export function resetPhases(
  world: SimWorld,
  machine: SimMachine,
  { endsCluster }: KubeadmResetAction,
): readonly Phase[] {
  return [
    { name: 'stop', run: () => machine.stop(KUBELET_UNIT) },
    { name: 'manifests', run: () => machine.remove(...machine.paths(`${KUBERNETES_DIR}/manifests/`)) },
    {
      name: 'kubelet',
      run: () => machine.remove(KUBELET_CONFIG, KUBELET_FLAGS, KUBELET_CLIENT_CERTIFICATE, KUBELET_SERVING_CERTIFICATE),
    },
    { name: 'directories', run: () => machine.remove(...machine.paths(`${KUBERNETES_DIR}/`)) },
    { name: 'etcd data', run: () => wipe(world, machine, endsCluster) },
    { name: 'marks', run: () => machine.remove(INIT_MARK, JOIN_MARK) },
  ];
}

/**
 * Records a violation if a listed etcd member loses its data.
 * A member that has forgotten its votes must never start again.
 */
function wipe(world: SimWorld, machine: SimMachine, endsCluster: boolean): void {
  const member = world.memberOf(machine);
  if (member !== undefined && !endsCluster)
    world.violations.push(`the data of member ${member.name} is wiped while it is listed`);
  const members = world.cluster?.members ?? [];
  if (endsCluster && members.length > 1 && members.some(hasServed))
    world.violations.push(`${machine.name} ends a cluster that has other members`);
  machine.etcdMemberId = undefined;
  if (endsCluster) world.cluster = undefined;
}
