import type { Action } from '../../actions/action.ts';
import { decideConntrack } from '../../facts/decisions/conntrack.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { hasOwnDnsAddress } from '../../model/dns.ts';
import type { Content, Planned } from '../../plan/plan.ts';
import type { DraftNeed, SomeStep } from '../board/step-handle.ts';
import { clusterConfiguration, kubeProxyConfiguration, sharedPhaseConfiguration } from '../documents/kubeadm-shared.ts';
import { sharedText } from '../documents/shared-text.ts';
import type { Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';

/** The configuration with which kubeadm prints the objects of CoreDNS. */
export function coreDnsConfig({ wide, defaults, board }: Planning): Content {
  return board.texts.contentOf(sharedText(sharedPhaseConfiguration, clusterConfiguration(wide, defaults)));
}

/**
 * CoreDNS as kubeadm creates it, at the address of the file.
 * The first goal is met unless somebody has deleted a part of it.
 */
export function coreDnsGoals(planning: Planning): readonly Planned<Action>[] {
  if (planning.parts.dns.owner === 'user') return [];
  const [config, { network }] = [coreDnsConfig(planning), planning.wide];
  const objects = { kind: 'kubeadm-addon', addon: 'coredns', config } as const;
  if (!hasOwnDnsAddress(network)) return [goal(objects)];
  return [
    goal({ ...objects, dnsAddress: network.dnsAddress }),
    goal({ kind: 'dns-address', address: network.dnsAddress, config }),
  ];
}

/** Drafts kube-proxy if somebody has deleted it, or if the file had the mode `none` before. */
export function planKubeProxy(
  { wide, defaults, parts, board }: Planning,
  hosts: readonly HostFacts[],
  needs: readonly DraftNeed[],
): SomeStep {
  if (wide.kubeProxyMode === 'none') return undefined;
  if (parts.kubeProxy.owner === 'user') return undefined;
  const documents = [
    sharedPhaseConfiguration,
    clusterConfiguration(wide, defaults),
    kubeProxyConfiguration(wide, decideConntrack(hosts)),
  ];
  return board.add({
    id: 'cluster/kube-proxy',
    title: 'create kube-proxy again',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [
      goal({ kind: 'kubeadm-addon', addon: 'kube-proxy', config: board.texts.contentOf(sharedText(...documents)) }),
    ],
  });
}
