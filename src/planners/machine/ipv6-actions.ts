import type { Action } from '../../actions/action.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal } from '../board/step-types.ts';
import type { Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';

const FORWARDING = 'net.ipv6.conf.all.forwarding';
const BRIDGES = 'net.bridge.bridge-nf-call-ip6tables';

/** Kernel settings of a node in a dual-stack cluster. They must follow the module br_netfilter. */
export function ipv6Actions(
  planning: Planning,
  context: NodeContext,
  { platform, sysctls }: HostTraits,
): readonly Planned<Action>[] {
  if (planning.wide.network.ipv6 === undefined) return [];
  // A container cannot load the module. It has the settings for both families, or for none.
  const hasBridges = platform.container === 'none' || sysctls['net.bridge.bridge-nf-call-iptables'] !== undefined;
  const names = hasBridges ? [FORWARDING, BRIDGES] : [FORWARDING];
  const text = `# Written by kubewright.\n${names.map((name) => `${name} = 1\n`).join('')}`;
  return [
    goal(fileOfNode(planning, context, { path: '/etc/sysctl.d/90-kubewright-ipv6.conf', mode: '644', text })),
    ...names.map((name) => goal({ kind: 'sysctl', name, value: '1' })),
  ];
}
