import { certificateBlocks } from '../../model/pem.ts';
import { sha256 } from '../../util/sha256.ts';

/** Digests of the CA certificates on one machine. There are several while a CA is replaced. */
export interface AuthorityVote<N extends string = string> {
  readonly name: N;
  readonly certificates: ReadonlySet<string>;
}

/** Result of a comparison of CAs. Each machine is in one list. */
export interface AuthorityResult<N extends string = string> {
  /** Machines with the CA of the majority. */
  readonly agreed: readonly N[];
  /** Machines without any certificate of the majority. */
  readonly differing: readonly N[];
  /** Machines that share a certificate with the majority but not all. This is normal while a CA is replaced. */
  readonly partial: readonly N[];
  /** Groups of equal size with different CAs, so that nobody can know which is the cluster's. Otherwise empty. */
  readonly split: readonly (readonly N[])[];
}

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE-----/g;

/** Digests of the certificates in a PEM text. Other text is ignored. */
export function certificateDigests(pem: string): ReadonlySet<string> {
  return new Set([...pem.matchAll(PEM_CERTIFICATE)].map(([, body = '']) => sha256(Buffer.from(body, 'base64'))));
}

/**
 * Digests of this CA file, of each certificate in it, and of both certificates in either order. Ledgers keep only the
 * digest of a whole file. While a CA is replaced, the files of a cluster contain one or two certificates, in different
 * orders. Two machines of one cluster always share a digest.
 */
export function authorityDigests({
  sha256: whole,
  text = '',
}: {
  readonly sha256: string;
  readonly text?: string;
}): ReadonlySet<string> {
  const blocks = certificateBlocks(text);
  const pairs = blocks.length === 2 ? [blocks.join(''), blocks.toReversed().join('')] : [];
  return new Set([whole, ...[...blocks, ...pairs].map((pem) => sha256(pem))]);
}

export function isShared(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return [...one].some((digest) => other.has(digest));
}

/** Machines that share a certificate form a group. The largest group wins. */
export function compareVotes<N extends string>(votes: readonly AuthorityVote<N>[]): AuthorityResult<N> {
  const sides = sidesOf(votes).sort(
    (a, b) => b.length - a.length || votes.indexOf(a[0] as AuthorityVote<N>) - votes.indexOf(b[0] as AuthorityVote<N>),
  );
  const [first = [], second = []] = sides;
  const names = (side: readonly AuthorityVote<N>[]): readonly N[] => side.map(({ name }) => name);
  if (first.length > 0 && first.length === second.length)
    return {
      agreed: [],
      differing: [],
      partial: [],
      split: sides.filter(({ length }) => length === first.length).map(names),
    };
  const partial = outsideCommonSet(first);
  return {
    agreed: names(first.filter((vote) => !partial.includes(vote))),
    differing: names(sides.slice(1).flat()),
    partial: names(partial),
    split: [],
  };
}

/** Groups of machines, in the order of the votes. */
function sidesOf<N extends string>(votes: readonly AuthorityVote<N>[]): (readonly AuthorityVote<N>[])[] {
  let sides: (readonly AuthorityVote<N>[])[] = [];
  for (const vote of votes) {
    const isNear = (side: readonly AuthorityVote<N>[]): boolean =>
      side.some(({ certificates }) => [...certificates].some((digest) => vote.certificates.has(digest)));
    const near = new Set([...sides.filter(isNear).flat(), vote]);
    sides = [...sides.filter((side) => !isNear(side)), votes.filter((other) => near.has(other))];
  }
  return sides;
}

/** Machines whose certificates differ from those that most of the group have. Empty in a tie. */
function outsideCommonSet<N extends string>(side: readonly AuthorityVote<N>[]): readonly AuthorityVote<N>[] {
  const keyOf = ({ certificates }: AuthorityVote): string => [...certificates].sort().join(' ');
  const countOf = (vote: AuthorityVote): number => side.filter((other) => keyOf(other) === keyOf(vote)).length;
  const most = Math.max(0, ...side.map(countOf));
  return side.filter((vote) => countOf(vote) < most);
}
