import { clusterAccess } from '../facts/cluster-access.ts';
import { serverAt } from '../../../facts/machine/addresses.ts';
import { confirmServersScript } from '../facts/confirm-servers.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { Looked } from './look-at-machine.ts';

const TIMEOUT_MS = 30_000;

type Found = Omit<Looked, 'facts'>;

/**
 * Machines whose API server has a certificate from the CA that the user's named machines trust.
 * The named machines check that themselves over TLS, because files on the other machine prove nothing.
 */
export async function confirmedBy(
  named: readonly Found[],
  leads: readonly Found[],
  signal: AbortSignal,
): Promise<readonly Found[]> {
  const servers = new Map(leads.flatMap((lead) => serverOf(lead).map((server) => [server, lead] as const)));
  if (servers.size === 0) return [];
  for (const { host, found } of named) {
    if (found.state !== 'known') continue;
    try {
      const answer = await host.read(confirmServersScript(found.value, [...servers.keys()]), {
        signal,
        timeoutMs: TIMEOUT_MS,
      });
      const confirmed = answer.split('\n').flatMap((line) => servers.get(line.trim()) ?? []);
      if (confirmed.length > 0) return confirmed;
    } catch (error) {
      // Ask the next machine. Interruptions and defects are thrown again.
      if (signal.aborted || !(error instanceof AppError)) throw error;
    }
  }
  return [];
}

/** URL of the API server on a lead, as other machines reach it. */
function serverOf({ host, found }: Found): readonly string[] {
  const access = found.state === 'known' ? clusterAccess(found.value) : undefined;
  const port = /:(\d+)$/.exec(access?.server ?? '')?.[1];
  return port === undefined ? [] : [serverAt(host.target.address, port)];
}
