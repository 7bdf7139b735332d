import { planBuiltIns } from '../../built-ins/plan-built-ins.ts';
import { planKubeProxy } from '../../built-ins/plan-kubeadm-built-ins.ts';
import { finished, ofNodes } from '../../board/step-handle.ts';
import { appliedSettings } from '../../changes/cluster-record.ts';
import { planAddresses } from '../../nodes/kubelet-certificates.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Installs everything that needs only an API server. */
export function installBuiltIns(
  { planning, contexts, hosts, notes }: Deployment,
  { api, prepared, members }: Reached<'api' | 'prepared' | 'members'>,
): Reached<'kubeProxy' | 'builtIns' | 'addresses'> {
  const applied = appliedSettings(planning.board);
  if (applied !== undefined && applied.mtu !== planning.wide.network.mtu)
    notes.risks.push('running nodes and pods keep their old MTU. Afterwards, run kubewright node reboot for all nodes');
  const kubeProxy = planKubeProxy(planning, hosts, api);
  const builtIns = planBuiltIns(planning, contexts, {
    api,
    kubeProxy,
    images: finished(...ofNodes(prepared, members).map(({ images }) => images)),
  });
  return { kubeProxy, builtIns, addresses: planAddresses(planning, contexts, api) };
}
