import { known, unknown, type Fact } from '../../plan/fact.ts';
import { fieldsOf } from '../observe/sections.ts';
import { parseAddresses, PRINT_ADDRESSES } from '../probes/addresses.ts';
import { parseProcesses, processesShell } from '../probes/processes.ts';
import type { ScriptSection } from '../section-script.ts';
import type { IdentityFacts, RunningMachine } from './machine-facts.ts';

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

/** Shell that prints what `parseIdentity` reads. */
const PRINT_IDENTITY = [
  'for f in /proc/sys/kernel/hostname /etc/machine-id /sys/class/dmi/id/product_uuid; do ' +
    `line=; read -r line 2>/dev/null < "$f"; printf '%s\\n' "$line"; done`,
  'for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || ' +
    `{ mac=; read -r mac 2>/dev/null < "$i/address"; printf 'mac|%s|%s\\n' "\${i##*/}" "$mac"; }; done`,
  'for k in /etc/ssh/ssh_host_*_key.pub; do [ -f "$k" ] && ' +
    `{ read -r type key _comment < "$k"; printf 'key|%s %s\\n' "$type" "$key"; }; done`,
].join('\n');

/** `container`: the output of `systemd-detect-virt --container`. */
function parseIdentity(text: string, container: string): IdentityFacts {
  const [hostname = '', machineId = '', productUuid = '', ...rest] = text.split('\n');
  const marked = (mark: string, count: number) =>
    rest.filter((line) => line.startsWith(`${mark}|`)).map((line) => fieldsOf(line, count).slice(1));
  return {
    hostname,
    machineId,
    productUuid: productUuidFact(productUuid, container),
    macs: Object.fromEntries(marked('mac', 3).map(([name = '', mac = '']) => [name, mac])),
    sshHostKeys: marked('key', 2).map(([key = '']) => key),
  };
}

/** In a container, product_uuid is that of the host, so it does not identify the machine. */
function productUuidFact(value: string, container: string): Fact<string> {
  if (container !== 'none') return unknown(`in a container (${container}) it is the host's`);
  return value === '' ? unknown('the kernel shows none') : known(value.toLowerCase());
}
