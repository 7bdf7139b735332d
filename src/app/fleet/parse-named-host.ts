import type { NamedHost } from './open-named-hosts.ts';
import { AppError } from '../../errors/app-error.ts';

const HOST = new RegExp(
  String.raw`^(?:(?<user>[A-Za-z0-9_][A-Za-z0-9_.-]*)@)?(?:\[(?<bracketed>[0-9a-fA-F:.]+)\]|` +
    '(?<plain>[A-Za-z0-9][A-Za-z0-9.:-]*))$',
);

/** Reads `user@address`, with any form of address that ssh accepts. Default user: root. */
export function parseNamedHost(input: string): NamedHost {
  const { user = 'root', bracketed, plain } = HOST.exec(input)?.groups ?? {};
  const address = bracketed ?? plain;
  if (address === undefined) throw new AppError('usage', 'write USER@ADDRESS');
  // IPv6 addresses have more than one colon.
  if (/^[^:]*:[^:]*$/.test(address))
    throw new AppError('usage', 'it cannot contain a port', {
      hint: 'write USER@ADDRESS, and set the port under Host ADDRESS in your ssh configuration',
    });
  return { user, address };
}
