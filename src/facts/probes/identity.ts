import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { IdentityFacts } from '../machine/machine-facts.ts';
import { fieldsOf } from '../observe/sections.ts';

/** Shell that prints what `parseIdentity` reads. */
export const PRINT_IDENTITY = [
  'for f in /proc/sys/kernel/hostname /etc/machine-id /sys/class/dmi/id/product_uuid; do ' +
    `line=; read -r line 2>/dev/null < "$f"; printf '%s\\n' "$line"; done`,
  'for i in /sys/class/net/*; do [ "${i##*/}" = lo ] || ' +
    `{ mac=; read -r mac 2>/dev/null < "$i/address"; printf 'mac|%s|%s\\n' "\${i##*/}" "$mac"; }; done`,
  'for k in /etc/ssh/ssh_host_*_key.pub; do [ -f "$k" ] && ' +
    `{ read -r type key _comment < "$k"; printf 'key|%s %s\\n' "$type" "$key"; }; done`,
].join('\n');

/** `container`: the output of `systemd-detect-virt --container`. */
export function parseIdentity(text: string, container: string): IdentityFacts {
  const [hostname = '', machineId = '', productUuid = '', ...rest] = text.split('\n');
  const marked = (mark: string, count: number) =>
    rest.filter((line) => line.startsWith(`${mark}|`)).map((line) => fieldsOf(line, count).slice(1));
  return {
    ...{ hostname, machineId, productUuid: productUuidFact(productUuid, container) },
    macs: Object.fromEntries(marked('mac', 3).map(([name = '', mac = '']) => [name, mac])),
    sshHostKeys: marked('key', 2).map(([key = '']) => key),
  };
}

/** In a container, product_uuid is that of the host, so it does not identify the machine. */
function productUuidFact(value: string, container: string): Fact<string> {
  if (container !== 'none') return unknown(`in a container (${container}) it is the host's`);
  return value === '' ? unknown('the kernel shows none') : known(value.toLowerCase());
}
