import { PRINT_ADDRESSES, parseAddresses } from '../probes/addresses.ts';
import { PRINT_IDENTITY, parseIdentity } from '../probes/identity.ts';
import { parseProcesses, processesShell } from '../probes/processes.ts';
import type { ScriptSection } from '../section-script.ts';
import type { RunningMachine } from './machine-facts.ts';

/**
 * The sections that every look at a machine has.
 * `hasEnvironment`: also asks for the origin of the processes.
 */
export function machineSections(
  programs: readonly string[],
  options: { readonly hasEnvironment?: boolean } = {},
): readonly ScriptSection[] {
  return [
    { name: 'identity', shell: PRINT_IDENTITY },
    { name: 'addresses', shell: PRINT_ADDRESSES },
    { name: 'processes', shell: processesShell(programs, options) },
  ];
}

/** Reads the answers to `machineSections`. `container`: the output of `systemd-detect-virt --container`. */
export function parseRunningMachine(answerOf: (section: string) => string, container: string): RunningMachine {
  return {
    identity: parseIdentity(answerOf('identity'), container),
    addresses: parseAddresses(answerOf('addresses')),
    processes: parseProcesses(answerOf('processes')),
  };
}
