import type { LoginWish } from './issue-login.ts';
import { AppError } from '../../errors/app-error.ts';

export interface LoginFlags {
  readonly user?: string | undefined;
  readonly group?: readonly string[] | undefined;
  readonly ttl?: string | undefined;
}

const UNITS: Readonly<Record<string, number>> = { m: 60, h: 3600, d: 86_400 };
/** The limits of Kubernetes' own signer. */
const [SHORTEST_SECONDS, LONGEST_SECONDS] = [600, 365 * 86_400];
const LONGEST_NAME = 256;

/** The login that the flags ask for. Undefined if they ask for that of the administrator. Throws `usage`. */
export function loginOf({ user, group = [], ttl }: LoginFlags): LoginWish | undefined {
  if (user === undefined) {
    if (group.length > 0 || ttl !== undefined)
      throw new AppError(
        'usage',
        "--group and --ttl need --user: they do not apply to the administrator's certificate",
        {
          hint: 'add --user NAME',
        },
      );
    return undefined;
  }
  const wrong = [user, ...group].find(
    (name) => name === '' || name !== name.trim() || /\p{C}/u.test(name) || name.length > LONGEST_NAME,
  );
  if (wrong !== undefined)
    throw new AppError('usage', `${JSON.stringify(wrong.slice(0, LONGEST_NAME))} is not the name of a user or a group`);
  // Only the names of a directory contain commas, such as cn=dev,dc=example.
  const list = group.find((name) => name.includes(',') && !name.includes('='));
  if (list !== undefined)
    throw new AppError('usage', `--group ${JSON.stringify(list)} would be one group with a comma in its name`, {
      hint: 'repeat --group for each group',
    });
  if (group.includes('system:masters'))
    throw new AppError(
      'usage',
      'kubewright signs no client certificate for the group system:masters, because it bypasses all authorization',
      {
        hint: 'for full access, use --group kubeadm:cluster-admins',
      },
    );
  return { user, groups: [...new Set(group)], seconds: secondsOf(ttl ?? '8h') };
}

/** Reads `--ttl`. Throws `usage`. */
export function secondsOf(ttl: string): number {
  const [, number, unit = ''] = /^(\d{1,6})([mhd])$/.exec(ttl) ?? [];
  const seconds = Number(number) * (UNITS[unit] ?? 0);
  if (seconds >= SHORTEST_SECONDS && seconds <= LONGEST_SECONDS) return seconds;
  throw new AppError('usage', `--ttl ${JSON.stringify(ttl)} is not a time from 10m to 365d`, {
    hint: 'write a number and m, h or d, like 8h',
  });
}
