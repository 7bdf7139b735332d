import type { DepartedNodes } from '../../facts/departed-nodes.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { hostTraces, joinProbes } from '../../facts/join-state.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { unknown } from '../../plan/fact.ts';
import type { Reach } from '../fleet/fleet.ts';
import { observeHost } from './observe-fleet.ts';

/** A machine whose node was removed while it was unreachable. It is back with its old configuration. */
export interface ReturnedMachine {
  readonly name: string;
  readonly address: string;
  readonly host: HostFacts;
}

/**
 * Looks for machines that are back and still configured as nodes.
 * Most of them are off, so the look ends after `patienceMs`.
 */
export async function lookAtDeparted(
  nodes: DepartedNodes,
  reach: Reach,
  {
    signal,
    probes,
    patienceMs,
  }: { readonly signal: AbortSignal; readonly probes: readonly ProbeRequest[]; readonly patienceMs: number },
): Promise<readonly ReturnedMachine[]> {
  const machines = Object.entries(nodes).map(([name, address]) => ({ name, address }));
  if (machines.length === 0) return [];
  const fleet = reach(machines);
  const looks = machines.map(async (machine): Promise<readonly ReturnedMachine[]> => {
    const host = [...fleet].find(([hostId]) => hostId === machine.name)?.[1];
    if (host === undefined) return [];
    const late = AbortSignal.timeout(patienceMs);
    const fact = await observeHost(host, [...joinProbes, ...probes], AbortSignal.any([signal, late])).catch(
      (error: unknown) => {
        if (signal.aborted || !late.aborted) throw error;
        return unknown('it took too long');
      },
    );
    if (fact.state !== 'known') return [];
    const traces = hostTraces({
      read: (key) => key.pick({ host: fact, cluster: unknown('kubewright did not ask it') }),
    });
    return traces === 'some' ? [{ ...machine, host: fact.value }] : [];
  });
  return (await Promise.all(looks)).flat();
}
