import { encodeRunName } from '../shell/run-name.ts';
import { AppError } from '../errors/app-error.ts';
import { ask } from './ask.ts';
import { contactSurely } from './contact.ts';
import type { HostPrograms } from './host-programs.ts';
import type { FetchOutcome, FetchRequest, ShareRequest, ShareState } from './shared-files.ts';
import { throwIfInterrupted, type SshLink } from './ssh-link.ts';
import { StallWatch } from './stall-watch.ts';
import { syncWord } from './programs/receive.ts';
import { scaled } from './timeout-factor.ts';

interface Caller {
  readonly link: SshLink;
  readonly programs: HostPrograms;
  /** The host may report nothing for this long. It reports progress every second, except while it unpacks a file. */
  readonly stallMs: number;
}

export async function openShare(
  { link, programs }: Caller,
  { runId, address, port, allowed }: ShareRequest,
  signal: AbortSignal,
): Promise<ShareState> {
  const { outcome } = await ask({
    link,
    signal,
    request: (nonce) => ({
      program: programs.share,
      words: [nonce, encodeRunName(runId), address, port],
      texts: [allowed.join(' ')],
    }),
  });
  return outcome === 'open' || outcome === 'mute' ? outcome : 'unable';
}

export async function closeShare({ link, programs }: Caller, runId: string, signal: AbortSignal): Promise<void> {
  await ask({
    link,
    signal,
    request: (nonce) => ({ program: programs.unshare, words: [nonce, encodeRunName(runId)] }),
  });
}

/** Time for a host to unpack and verify a file. */
const UNPACK_MS = 120_000;

const OUTCOMES: readonly FetchOutcome[] = ['done', 'silent', 'broken', 'wrong'];

/**
 * Lets the host download files from another node.
 * Throws `host-unreachable` if the connection to the host itself is lost or hangs.
 */
export async function fetchFiles({ link, programs, stallMs }: Caller, request: FetchRequest): Promise<FetchOutcome> {
  const { from, files, signal } = request;
  using watch = new StallWatch(stallMs);
  const text = files
    .map(({ sha256, sizeBytes, copy, isKept, isTemporary }) =>
      [sha256, sizeBytes, copy.form, copy.sizeBytes, copy.sha256, isKept ? 'keep' : '-', syncWord(isTemporary)].join(
        ' ',
      ),
    )
    .join('\n');
  await using contact = await contactSurely({
    link,
    signal: AbortSignal.any([signal, watch.signal]),
    endsSession: true,
    request: (nonce) => ({ program: programs.fetch, words: [nonce, from.address, from.port], texts: [text] }),
  });
  for await (const part of contact.parts) {
    watch.goesOn(scaled(UNPACK_MS));
    if (part.type === 'lines')
      part.bytes
        .toString('utf8')
        .split('\n')
        .forEach((line) => report(line, request));
    if (part.type === 'ended') return OUTCOMES.find((known) => part.outcome.split(' ')[0] === known) ?? 'unable';
  }
  throwIfInterrupted(link.target, signal);
  if (watch.signal.aborted)
    throw new AppError(
      'host-unreachable',
      `${link.target.name} reported nothing about its download for ${stallMs / 1000} s`,
      { retry: 'safe' },
    );
  throw await contact.call.failure();
}

/** Ignores lines about other files. A host can only report what it was asked for. */
function report(line: string, { files, onProgress, onStored }: FetchRequest): void {
  const [what = '', sha256 = '', rest = ''] = line.split(' ');
  const file = files.find((each) => each.sha256 === sha256);
  if (file === undefined) return;
  if (what === 'stored') onStored(sha256, rest === 'kept');
  if (what === 'at' && /^\d{1,15}$/.test(rest)) onProgress?.(sha256, Math.min(Number(rest), file.copy.sizeBytes));
}
