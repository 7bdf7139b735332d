import type { PortTry } from '../../../facts/network/network-facts.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import { admits } from '../../../model/firewall-rules.ts';
import type { PreflightView } from '../preflight-input.ts';

/**
 * Whether a firewall that the plan opens explains why this try failed.
 * If its rules admit the node already, something else blocks the port.
 */
export function isOpenedByPlan(
  { wide, nodes, snapshot }: PreflightView,
  tried: PortTry & { readonly from: string },
): boolean {
  const host = hostOfNode(snapshot, tried.to);
  if (
    wide.machines?.firewall === undefined ||
    host.state !== 'known' ||
    tried.outcome === 'open' ||
    tried.outcome === 'deaf'
  )
    return false;
  const address = nodes.find(({ name }) => name === tried.from)?.address ?? '';
  return Object.values(host.value.machine?.firewalls ?? {}).some(
    ({ own, others }) => !admits([...own, ...others], address, tried),
  );
}
