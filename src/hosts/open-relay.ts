import type { Relay } from './api-connection.ts';
import { contactSurely, type Request } from './contact.ts';
import { hungError } from './patience.ts';
import type { SshLink } from './ssh-link.ts';
import { StallWatch } from './stall-watch.ts';

interface Relaying {
  readonly link: SshLink;
  readonly program: string;
  /** See `Patience`. */
  readonly loginMs: number;
}

/** Starts a script in a session of its own. The signal ends the session. Throws the errors of the login. */
export async function openRelay(
  { link, program, loginMs }: Relaying,
  script: string,
  signal: AbortSignal,
): Promise<Relay> {
  using late = new StallWatch(loginMs);
  late.goesOn(Number.POSITIVE_INFINITY);
  const request: Request = (nonce) => ({ program, words: [nonce], texts: [script] });
  const stop = AbortSignal.any([signal, late.signal]);
  const exchange = { link, request, signal: stop, isLasting: true, onStage: () => late.goesOn() };
  const { call } = await contactSurely(exchange).catch((error: unknown) => {
    if (!late.signal.aborted || signal.aborted) throw error;
    throw hungError(link.target, `did not start a command within ${loginMs / 1000} s`);
  });
  void call.write(Buffer.from('\n'));
  return {
    output: call.output(),
    write: (bytes) => call.write(bytes),
    end: async () => {
      await using ended = call;
      const failure = signal.aborted ? undefined : await ended.failure();
      if (failure === undefined || signal.aborted) return [];
      if (failure.code === 'host-unreachable') throw failure;
      return failure.details;
    },
  };
}
