import { AppError } from '../../errors/app-error.ts';

/** A node with the address of its machine, as `NAME=ADDRESS`, or as `NAME=ADDRESS,IPV6` in a dual-stack cluster. */
export interface Placed {
  readonly name: string;
  readonly address: string;
  readonly ipv6Address?: string;
}

/** Throws `usage`. */
export function parsePlaced(input: string): Placed {
  const [, name, address, ipv6Address] = /^([^=]+)=([^=,]+)(?:,([^=]+))?$/.exec(input) ?? [];
  if (name === undefined || address === undefined)
    throw new AppError('usage', 'write NAME=ADDRESS, such as w-4=10.0.0.24');
  return { name, address, ...(ipv6Address !== undefined && { ipv6Address }) };
}

/** A machine of the cluster file. If it has an address, it does not need to be in the file. */
export interface NamedMachine {
  readonly name: string;
  readonly address?: string;
}

/** Throws `usage`. */
export function parseNamed(input: string): NamedMachine {
  return input.includes('=') ? parsePlaced(input) : { name: input };
}
