import { AppError } from '../../errors/app-error.ts';
import { count } from '../../util/count.ts';
import { isFailure } from './ask-publisher.ts';

/** A file or image for which only a mirror has told a digest. */
export interface Offer {
  /** As in the user's list of digests. */
  readonly name: string;
  readonly sha256: string;
  /** Why its signature could not be read. It may have a valid one, so errors do not suggest `--allow`. */
  readonly signatureFailure?: AppError | undefined;
}

export interface Accepting {
  /** The values of `--allow digest=NAME.SHA256`. */
  readonly accepted?: readonly string[] | undefined;
  /** Receives the other offers. The caller must then prove the bytes, or drop them. Default: they are errors. */
  readonly onOffer?: ((offer: Offer) => void) | undefined;
}

/** Asks for one download, and keeps nothing of it. Throws `artifact-failed`. */
export type DownloadCheck = (signal: AbortSignal, onOffer: Accepting['onOffer']) => Promise<unknown>;

/** Throws `artifact-failed` unless the user has accepted the offer. `cause`: why the publisher did not answer. */
export function requireAccepted(offer: Offer, { accepted = [], onOffer }: Accepting, cause?: AppError): void {
  if (accepted.includes(wordOf(offer))) return;
  if (onOffer !== undefined) return onOffer(offer);
  if (offer.signatureFailure !== undefined) throw unreadSignature(offer.name, offer.signatureFailure);
  throw new AppError(
    'artifact-failed',
    `kubewright cannot verify ${offer.name} from the mirror: its digest is unknown, and it has no valid signature`,
    { details: [lineOf(offer), ...(cause === undefined ? [] : [cause.message])], hint: howToAccept([offer]), cause },
  );
}

function unreadSignature(name: string, cause: AppError): AppError {
  return new AppError('artifact-failed', `kubewright cannot read the signature of ${name} from the mirror`, {
    details: [cause.message, ...cause.details],
    hint: `run the command again later. If the mirror never serves signatures, write "SHA256  NAME" with upstream's digest into a file, and name that file in KUBEWRIGHT_UPSTREAM_DIGESTS`,
    cause,
  });
}

/** Runs all checks at the same time. Throws one `artifact-failed` with every failure and every offer. */
export async function checkDownloads(checks: readonly DownloadCheck[], signal: AbortSignal): Promise<void> {
  const offers: Offer[] = [];
  const onOffer = (offer: Offer): void => void offers.push(offer);
  const results = await Promise.allSettled(checks.map((check) => check(signal, onOffer)));
  const failures = results.flatMap((result) => {
    if (result.status === 'fulfilled') return [];
    if (isFailure(result.reason)) return [result.reason];
    throw result.reason;
  });
  refuseDownloads(failures, offers);
}

/** Throws one `artifact-failed` for all of these, if there are any. */
export function refuseDownloads(failed: readonly AppError[], offered: readonly Offer[]): void {
  const unread = offered.flatMap(({ name, signatureFailure: cause }) => (cause ? [unreadSignature(name, cause)] : []));
  const failures = [...failed, ...unread];
  const unsigned = offered.filter(({ signatureFailure }) => signatureFailure === undefined);
  const offers = [...new Map(unsigned.map((offer) => [lineOf(offer), offer])).values()];
  const lines = new Set(failures.map(({ message, details }) => [message, ...details].join('; ')));
  if (lines.size + offers.length === 0) return;
  const parts = [
    ...(lines.size > 0 ? [`get ${count(lines.size, 'download')}`] : []),
    ...(offers.length > 0 ? [`verify ${count(offers.length, 'download')} from a mirror`] : []),
  ];
  const hints = new Set([...failures.flatMap(({ hint }) => hint ?? []), ...(offers[0] ? [howToAccept(offers)] : [])]);
  throw new AppError('artifact-failed', `kubewright cannot ${parts.join(', and cannot ')}`, {
    details: [...oncePerCause([...lines]), ...offers.map(lineOf)],
    hint: [...hints].join('; '),
  });
}

/** A server that is unreachable fails in the same way for each path. A file that it lacks keeps its own line. */
function oncePerCause(lines: readonly string[]): readonly string[] {
  const causeOf = (line: string): string => line.replaceAll(/(:\/\/[^/\s]+)\S*(?= could not be downloaded:)/g, '$1');
  return [...new Set(lines.map(causeOf))].map((cause) => {
    const [first = cause, ...others] = lines.filter((line) => causeOf(line) === cause);
    return others.length === 0 ? first : `${first}; the same for ${count(others.length, 'more download')}`;
  });
}

const lineOf = ({ name, sha256 }: Offer): string => `${sha256}  ${name}`;

/** With the last part of the name, so that a mirror cannot send one accepted download in place of another. */
function wordOf({ name, sha256 }: Offer): string {
  const last = name.slice(name.lastIndexOf('/') + 1).replace(/:.*/, '');
  return `${(last.toLowerCase().match(/[a-z0-9]+/g) ?? []).join('-')}.${sha256}`;
}

const howToAccept = (offers: readonly Offer[]): string =>
  `compare each sha256 with upstream's. If they differ, repair the mirror. If they are equal, run apply or artifacts lock once with ${offers.map((offer) => `--allow digest=${wordOf(offer)}`).join(' ')}, or write these lines into the file of KUBEWRIGHT_UPSTREAM_DIGESTS`;
