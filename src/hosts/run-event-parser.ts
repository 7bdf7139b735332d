import { parseMarker } from '../shell/markers.ts';
import type { HostRunEvent } from './host.ts';

const NEWLINE = 0x0a;
/** Longer lines are cut, because people read them and the journal stores them. */
const LONGEST_LINE = 10_000;

/**
 * Turns the output of a run into events. It counts the bytes, so that reading can continue at the same byte after a
 * lost connection.
 */
export class RunEventParser {
  #nonce = '';
  #index: number | undefined;
  #seenBytes = 0;

  /** Size of all complete lines so far. */
  get seenBytes(): number {
    return this.#seenBytes;
  }

  /** Sets the nonce of the run, which the host sends. Another process may have started the run. */
  begin(nonce: string): void {
    this.#nonce = nonce;
  }

  /** Whole lines, with their newlines. */
  *lines(bytes: Buffer): Generator<HostRunEvent> {
    this.#seenBytes += bytes.length;
    for (let from = 0; from < bytes.length;) {
      const end = bytes.indexOf(NEWLINE, from);
      yield* this.#events(bytes.subarray(from, end));
      from = end + 1;
    }
  }

  /** The last output, without a newline. */
  *rest(bytes: Buffer): Generator<HostRunEvent> {
    this.#seenBytes += bytes.length;
    if (bytes.length > 0) yield* this.#events(bytes);
  }

  *#events(bytes: Buffer): Generator<HostRunEvent> {
    const text = bytes.toString('utf8');
    // If the program before it ended without a newline, the marker is at the end of that line.
    const at = text.indexOf(`##kw ${this.#nonce} `);
    const marker = at < 0 ? undefined : parseMarker(text.slice(at), this.#nonce);
    if (marker === undefined) {
      yield { type: 'output', index: this.#index, line: shortened(text) };
      return;
    }
    if (at > 0) yield { type: 'output', index: this.#index, line: shortened(text.slice(0, at)) };
    if (marker.type === 'slot') {
      yield { type: 'slot.provided', slot: marker.slot, bytes: Buffer.from(marker.base64, 'base64') };
    } else {
      this.#index = marker.type === 'started' ? marker.index : undefined;
      yield { type: marker.type === 'started' ? 'action.started' : 'action.finished', index: marker.index };
    }
  }
}

function shortened(line: string): string {
  return line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line;
}
