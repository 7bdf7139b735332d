import type { GateVerdict } from '../../engine/ports.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { Fact } from '../../plan/fact.ts';
import type { Gate } from '../../planners/board/step-types.ts';

const AGAIN_MS = 2000;

/**
 * Whether a machine is back from its reboot. It must be the same machine,
 * because its address may have gone to another one meanwhile.
 */
export function rebootedVerdict(
  { node, bootId, machineId, isOptional }: Extract<Gate, { gate: 'rebooted' }>,
  host: Fact<HostFacts>,
): GateVerdict {
  const closed = (why: string, ...details: readonly string[]): GateVerdict => ({
    open: false,
    why,
    details,
    mayOpen: true,
    againMs: AGAIN_MS,
  });
  const stays = `${node} stays cordoned, and no further node has its turn. When it is back, run the command again`;
  if (host.state !== 'known')
    return closed(`${node} has not come back from its reboot`, host.why, `look at its console. ${stays}`);
  const { identity, platform, reboot } = host.value;
  if (identity.machineId !== machineId)
    return {
      open: false,
      why: `the machine at the address of ${node} has another machine ID than before the reboot`,
      details: [stays],
      mayOpen: false,
    };
  if (
    platform.bootId !== bootId ||
    (isOptional === true && reboot?.isRebooting === false && reboot.reasons.length === 0)
  )
    return { open: true };
  return closed(
    `${node} has not begun its reboot`,
    'systemd-inhibit --list on the node shows programs that prevent one',
    stays,
  );
}
