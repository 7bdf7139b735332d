import { appendFileSync } from 'node:fs';
import { labPaths } from '../../src/lab/lab-paths.ts';
import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** This number is added to the last part of the address. */
const FURTHER = 100;

export const secondAddressOf = ({ address }: Machine): string =>
  address.replace(/\d+$/, (last) => String(Number(last) + FURTHER));

/** Gives a Debian machine a second address, from which it sends, also after a boot. ssh knows its key there. */
export async function addSecondAddress(machine: Machine): Promise<string> {
  const next = secondAddressOf(machine);
  // Both halves of the network win over the kernel's route to the whole.
  const routes = [0, 128].map(
    (half) => `[Route]\nDestination=${next.replace(/\d+$/, `${half}/25`)}\nScope=link\nPreferredSource=${next}`,
  );
  await read(
    machine,
    `set -e; folder=$(ls /etc/systemd/network/10-*.network).d; mkdir -p "$folder"
cat > "$folder/second.conf" <<'END'\n[Network]\nAddress=${next}/24\n${routes.join('\n')}\nEND
networkctl reload; until ip route | grep -q '/25 .*src ${next}'; do sleep 0.1; done`,
  );
  await knowSecondAddress(machine);
  return next;
}

/** `lab restore` forgets this key. */
export async function knowSecondAddress(machine: Machine): Promise<void> {
  const key = await read(machine, 'cat /etc/ssh/ssh_host_ed25519_key.pub');
  appendFileSync(labPaths(machine.lab).knownHostsFile, `${secondAddressOf(machine)} ${key}\n`);
}
