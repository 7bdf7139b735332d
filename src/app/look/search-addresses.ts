import type { Question } from '../../facts/question.ts';
import { askNode } from '../fleet/ask-node.ts';
import { unseenFact } from './unseen-fact.ts';
import { type AddressSearch, parseSearch } from '../../facts/dependents/parse-search.ts';
import { searchScript } from '../../facts/dependents/search-script.ts';
import type { Host } from '../../hosts/host.ts';
import { parseReported } from '../../model/reported.ts';
import type { Fact } from '../../plan/fact.ts';

const searchQuestion = (addresses: readonly string[], server?: string): Question<Fact<AddressSearch>> => ({
  id: 'address-search',
  script: searchScript(addresses, server),
  parse: (answer) => parseSearch(answer, addresses),
  // For the largest cluster. An API server that hangs fails sooner, at the limit of a page.
  timeoutMs: 900_000,
});

interface SearchOptions {
  readonly signal: AbortSignal;
  /** URL of the node's own API server. Default: the one in its kubeconfigs. */
  readonly server?: string | undefined;
}

/** Asks a control plane which objects contain these addresses. Changes nothing. */
export async function searchAddresses(
  host: Host,
  reported: readonly string[],
  { signal, server }: SearchOptions,
): Promise<Fact<AddressSearch>> {
  const addresses = [...new Set(reported.flatMap((address) => parseReported('address', address) ?? []))];
  try {
    return await askNode(host, searchQuestion(addresses, server), signal);
  } catch (error) {
    return unseenFact(error, signal);
  }
}
