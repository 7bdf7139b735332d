import { isWithinRange } from '../model/ranges.ts';
import { CONFIG_DIR } from '../shell/remote-paths.ts';
import type { HostFacts, FileFact } from './host-facts.ts';

export const KEEPALIVED_CONFIG = `${CONFIG_DIR}/virtual-address.conf`;
/** SELinux lets keepalived write only files whose names begin like this. */
export const KEEPALIVED_PID = '/run/keepalived-kubewright.pid';

/** Names that are safe in keepalived's configuration. The kernel allows 15 characters. */
const INTERFACE = /^\w[\w.-]{0,14}$/;

type Addresses = Pick<HostFacts, 'addresses'>;

export const holds = ({ addresses }: Addresses, address: string): boolean =>
  addresses.some((each) => each.address === address);

/** The interface with this address. */
export function interfaceWith({ addresses }: Addresses, address: string): string | undefined {
  return addresses.find((each) => each.address === address && INTERFACE.test(each.interface))?.interface;
}

/** The interface in whose network an address lies. The one with the node's own address comes first. */
export function interfaceFor({ addresses }: Addresses, address: string, own: string): string | undefined {
  const fitting = addresses.filter(
    (each) =>
      each.address !== address &&
      INTERFACE.test(each.interface) &&
      isWithinRange(address, `${each.address}/${each.prefixLength}`),
  );
  return (fitting.find((each) => each.address === own) ?? fitting[0])?.interface;
}

/** A virtual address, and the interface that gets it. */
export interface HeldAddress {
  readonly address: string;
  readonly heldOn: string;
}

/** The addresses in a configuration of keepalived. It has two while one replaces the other. */
export function configuredAddresses(file: FileFact | undefined): readonly HeldAddress[] {
  const text = file?.type === 'file' ? (file.text ?? '') : '';
  return [...text.matchAll(/^ +(\d{1,3}(?:\.\d{1,3}){3})\/32 dev (\S+)$/gm)]
    .map(([, address = '', heldOn = '']) => ({ address, heldOn }))
    .filter(({ heldOn }) => INTERFACE.test(heldOn));
}
