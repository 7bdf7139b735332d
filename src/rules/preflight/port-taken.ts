import type { ListenerFact } from '../../facts/preflight/preflight-facts.ts';
import { TRY_NAME } from '../../facts/network/network-script.ts';
import { isRemade } from '../../facts/preflight/leftovers-without-data.ts';
import { portsOf, type NodePort } from '../../model/node-ports.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** An interrupted run may have started these units. The next run continues with them. */
const OUR_UNITS = new Set(['kubewright-api-proxy.service', 'kubelet.service']);

export const portTaken = defineMachineRule({
  code: 'port-taken',
  severity: 'error',
  title: 'another program uses ports that the node needs',
  why: 'the component that needs the port does not start, and the deployment fails after a timeout',
  fix: 'stop and disable that program, or give it another port',
  judgeMachine: ({ node, preflight: { listeners, isPrepared, leftovers } }, { parts }) => {
    if (listeners.state !== 'known') return [{ what: 'who listens on which port', why: listeners.why }];
    const vxlanOf = ({ port, process }: ListenerFact): string | undefined =>
      process === '' ? leftovers.vxlans.find((vxlan) => vxlan.port === port)?.name : undefined;
    const others = listeners.value.filter(
      (listener) =>
        !(isPrepared && OUR_UNITS.has(listener.unit)) &&
        !listener.process.startsWith(TRY_NAME) &&
        !isRemade(vxlanOf(listener) ?? ''),
    );
    return portsOf(node.role, parts).flatMap((port) =>
      others
        .filter((listener) => isSame(port, listener))
        .map((listener) => takenWords(port, listener, vxlanOf(listener))),
    );
  },
});

const isSame = ({ port, protocol }: NodePort, listener: ListenerFact): boolean =>
  listener.port === port && listener.protocol === protocol;

function takenWords(
  { port, protocol, owner }: NodePort,
  { process, unit, address }: ListenerFact,
  vxlan: string | undefined,
): string {
  if (vxlan !== undefined)
    return `interface ${vxlan} uses ${port}/${protocol}, the port of ${owner} (ip link delete ${vxlan})`;
  const who = process === '' ? 'an unknown process' : `${process}${unit === '' ? '' : ` (${unit})`}`;
  return `${who} listens on ${address}:${port}/${protocol}, the port of ${owner}`;
}
