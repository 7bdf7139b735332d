import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** This number is added to the last part of the address. */
const FURTHER = 100;

/** Gives the machine a second address, from which it sends. ssh continues to use the first one. */
export async function addSecondAddress(machine: Machine): Promise<string> {
  const parts = machine.address.split('.');
  const network = parts.slice(0, 3).join('.');
  const next = `${network}.${Number(parts[3]) + FURTHER}`;
  await read(
    machine,
    `link=$(ip -o -4 address show to ${machine.address} | awk '{print $2}'); ip address add ${next}/24 ` +
      `dev "$link"; ip route replace ${network}.0/24 dev "$link" proto kernel scope link src ${next}`,
  );
  return next;
}
