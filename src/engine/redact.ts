import { FILE_LENGTH, SecretFragments } from './secret-fragments.ts';

const REDACTED = '[redacted]';
/** Shorter values are not real secrets, and replacing them would make every line unreadable. */
const SHORTEST_SECRET = 6;
/**
 * Matches the random-looking parts in values of several lines, such as keys and kubeconfigs.
 * The rest of such a value is not secret.
 */
const RANDOM_LOOKING = /[A-Za-z0-9+/_=.-]{20,}/g;
const HAS_DIGIT_AND_CAPITAL = /(?=.*\d)(?=.*[A-Z])/;
const BASE64_ALIGNMENTS = [0, 1, 2] as const;

/** Replaces secrets in texts for people and for the journal. */
export class Redactor {
  readonly #needles = new Set<string>();
  /** The longest first. A secret inside another one would otherwise leave the rest of that one. */
  #sorted: readonly string[] | undefined;
  readonly #fragments = new SecretFragments();
  readonly #ofFiles = new SecretFragments(FILE_LENGTH);

  /** Redacts the value, its random-looking parts, and its escaped and base64 forms from now on. */
  add(bytes: Uint8Array): void {
    const text = Buffer.from(bytes).toString('utf8');
    const needles = [
      text.trim(),
      ...escapedForms(text.trim()),
      ...randomParts(text),
      ...base64Forms(bytes),
      ...base64Forms(Buffer.from(text.trim())),
    ];
    for (const needle of needles) if (needle.length >= SHORTEST_SECRET) this.#needles.add(needle);
    this.#sorted = undefined;
  }

  /** For a secret that passes through templates. `redactOutput` then removes its parts too. */
  addTemplated(bytes: Uint8Array): void {
    this.add(bytes);
    this.#fragments.add(Buffer.from(bytes).toString('utf8'));
  }

  /** For a file of unknown format, in which any word may be the secret. `redactOutput` then removes its parts too. */
  addFile(bytes: Uint8Array): void {
    this.add(bytes);
    this.#ofFiles.addFile(Buffer.from(bytes).toString('utf8'));
  }

  /** Only for what programs print. Names and IDs must stay, also if they share some characters with a secret. */
  redactOutput(text: string): string {
    return [this.#ofFiles, this.#fragments].reduce(withoutFragments, this.redact(text));
  }

  redact(text: string): string {
    this.#sorted ??= [...this.#needles].sort((a, b) => b.length - a.length);
    let result = text;
    for (const needle of this.#sorted) result = result.replaceAll(needle, REDACTED);
    return result;
  }
}

function withoutFragments(text: string, fragments: SecretFragments): string {
  const between = text.split(REDACTED);
  return between.map((part) => fragments.replace(part, REDACTED)).join(REDACTED);
}

/** The text as programs write it into JSON and URLs. Go's JSON also escapes the characters of HTML. */
function escapedForms(text: string): readonly string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const ofGo = json.replaceAll(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);
  return [json, ofGo, encodeURIComponent(text), new URLSearchParams([['', text]]).toString().slice(1)];
}

function randomParts(text: string): readonly string[] {
  if (!text.trim().includes('\n')) return [];
  return (text.match(RANDOM_LOOKING) ?? []).filter((part) => HAS_DIGIT_AND_CAPITAL.test(part));
}

/**
 * Base64 of the bytes at each possible position in a longer base64 text.
 * Characters that also encode neighbouring bytes are left out.
 */
function base64Forms(bytes: Uint8Array): readonly string[] {
  return BASE64_ALIGNMENTS.map((offset) => {
    const encoded = Buffer.concat([Buffer.alloc(offset), bytes])
      .toString('base64')
      .replace(/=+$/, '');
    const shared = (offset + bytes.length) % 3 === 0 ? 0 : 1;
    return encoded.slice(offset === 0 ? 0 : offset + 1, encoded.length - shared);
  });
}
