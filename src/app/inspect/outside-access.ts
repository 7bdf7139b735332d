import type { StatusJson } from '../../contract/status.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';

interface Declared {
  readonly virtualAddress?: string;
  readonly external?: { readonly host: string; readonly port: number };
}

/** The addresses at which people reach the API, and the machines that report the virtual one as their own. */
export function outsideAccessOf(
  { virtualAddress, external }: Declared,
  snapshot: Pick<Snapshot, 'hosts'>,
): Pick<StatusJson['endpoint'], 'virtualAddress' | 'external'> {
  const heldBy = knownHosts(snapshot).flatMap(([node, { addresses }]) =>
    addresses.some(({ address }) => address === virtualAddress) ? [node] : [],
  );
  return {
    ...(virtualAddress !== undefined && { virtualAddress: { address: virtualAddress, heldBy } }),
    ...(external !== undefined && { external: `${external.host}:${external.port}` }),
  };
}
