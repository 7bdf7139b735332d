import { isDeepStrictEqual } from 'node:util';
import { searchAddresses } from '../../../app/look/search-addresses.ts';
import type { AddressSearch } from '../../../facts/dependents/parse-search.ts';
import type { Host } from '../../../hosts/host.ts';
import { parseReported } from '../../../model/reported.ts';
import type { Fact } from '../../../plan/fact.ts';
import { compareStrings } from '../../../util/canonical-json.ts';
import { clusterAccess } from '../facts/cluster-access.ts';
import type { Looked } from './look-at-machine.ts';

interface Search {
  readonly host: Host;
  /** The URL of the API server on that host. */
  readonly server: string;
  readonly addresses: readonly string[];
}

/**
 * The search for the addresses of the control planes. It can start with those of the cluster file, while the audit
 * still reads the cluster. That answer counts only if the audit then asks the same host the same question.
 */
export class EarlySearch implements Disposable {
  readonly #signal: AbortSignal;
  readonly #needless = new AbortController();
  #begun: (Search & { readonly answer: Promise<Fact<AddressSearch>> }) | undefined;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  begin(controlPlanes: readonly Omit<Looked, 'facts'>[]): void {
    // The API lists Nodes by name.
    const targets = controlPlanes.map(({ host }) => host.target).toSorted((a, b) => compareStrings(a.name, b.name));
    const addresses = addressesAmong(targets.map(({ address }) => address));
    const [first] = controlPlanes;
    const server = first?.found.state === 'known' ? clusterAccess(first.found.value)?.server : undefined;
    if (first === undefined || server === undefined || addresses.length < targets.length) return;
    const signal = AbortSignal.any([this.#signal, this.#needless.signal]);
    const answer = searchAddresses(first.host, addresses, { signal, server });
    // The error is thrown where the answer is awaited.
    answer.catch(() => undefined);
    this.#begun = { host: first.host, server, addresses, answer };
  }

  answerTo({ host, server, addresses }: Search): Promise<Fact<AddressSearch>> {
    const begun = this.#begun;
    if (
      begun?.host === host &&
      begun.server === server &&
      isDeepStrictEqual(begun.addresses, addressesAmong(addresses))
    )
      return begun.answer;
    this.#needless.abort();
    return searchAddresses(host, addresses, { signal: this.#signal, server });
  }

  [Symbol.dispose](): void {
    this.#needless.abort();
  }
}

const addressesAmong = (words: readonly string[]): readonly string[] =>
  words.flatMap((word) => parseReported('address', word) ?? []);
