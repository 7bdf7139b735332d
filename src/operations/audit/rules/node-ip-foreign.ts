import { isAddress } from '../../../facts/machine/addresses.ts';
import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';

/** Compares the kubelet's `--node-ip`, the Node object and the interfaces. */
export const nodeIpForeign = defineAuditRule({
  code: 'node-ip-foreign',
  severity: 'error',
  title: 'the cluster knows a node by an address that is not its own',
  why:
    "the API server, metrics and the network plugin use the node's InternalIP. " +
    'With a wrong one, they reach another machine or none, and pods on the node have no network',
  fix: "correct --node-ip in the kubelet's arguments, and restart the kubelet. It then corrects the Node object",
  judge: (view) =>
    seenMachines(view).flatMap((machine) =>
      complainOf(
        judge(
          machine,
          machine.facts.addresses.map(({ address }) => address),
        ),
        { node: machine.name },
      ),
    ),
});

function judge(machine: Machine, onInterfaces: readonly string[]): readonly string[] {
  const setting = settingOf(componentOn(machine, 'kubelet'), 'node-ip');
  const given = (setting?.value ?? '')
    .split(',')
    .filter((address) => isAddress(address) && address !== '0.0.0.0' && address !== '::');
  const known = machine.node?.internalIPs ?? [];
  const own = machine.addresses.join(', ');
  const wrong = given.filter((address) => !onInterfaces.includes(address));
  if (wrong.length > 0)
    return [
      `${setting?.where ?? ''}: --node-ip=${wrong.join(',')} is on no interface of the machine, which has ${own}`,
    ];
  const foreign = known.filter((address) => !onInterfaces.includes(address));
  if (foreign.length > 0)
    return [
      `the InternalIP of the Node object is ${foreign.join(', ')}, ` +
        `which is on no interface of the machine; it has ${own}`,
    ];
  const unlike = given.filter((address) => known.length > 0 && !known.includes(address));
  return unlike.map(
    (address) =>
      `${setting?.where ?? ''}: --node-ip=${address}, the InternalIP of the Node object is ${known.join(', ')}`,
  );
}
