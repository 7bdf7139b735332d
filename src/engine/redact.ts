/** So many characters in a row make a secret recognisable. */
const PLAIN_LENGTH = 4;
/** The same for a whole file. It has many ordinary words, and shorter fragments would match most output. */
const FILE_LENGTH = 6;
/** The same for base64 and hexadecimal digits. */
const ENCODED_LENGTH = 8;

const ESCAPE = /\\+(?:[abfnrtv]|x[\da-f]{2}|u[\da-f]{4}|U[\da-f]{8})/g;
const LETTER_OR_DIGIT = /[\p{L}\p{N}]/u;

/** Leaves out what quoting, indenting and a change of case can alter. */
const essenceOf = (text: string): string => text.replaceAll(/[\s\p{C}\\'"]/gu, '').toLowerCase();

/** JSON, Go and YAML write any character by its number. The other escapes are control characters. */
function unescaped(text: string): string {
  return text.replaceAll(ESCAPE, (escape) => {
    const point = Number.parseInt(escape.replace(/^\\+./, ''), 16);
    return point <= 0x10ffff ? String.fromCodePoint(point) : '';
  });
}

/** Finds parts of secrets that templates and parsers have cut, quoted or encoded. It may find innocent words too. */
class SecretFragments {
  readonly #byLength = new Map<number, Set<string>>();
  readonly #plainLength: number;

  constructor(plainLength = PLAIN_LENGTH) {
    this.#plainLength = plainLength;
  }

  add(secret: string): void {
    const bytes = Buffer.from(secret);
    const inQuery = new URLSearchParams([['', secret]]).toString().slice(1);
    const base64 = [0, 1, 2].map((skipped) => bytes.subarray(skipped).toString('base64'));
    for (const form of [secret, unescaped(secret), inQuery]) this.#addForm(form, this.#plainLength);
    for (const form of [...base64, bytes.toString('hex')]) this.#addForm(form, ENCODED_LENGTH);
  }

  /** Programs quote a line of a file, or a word. */
  addFile(text: string): void {
    const parts = new Set([...text.split('\n'), ...text.split(/\s+/), ...text.split(/[^\p{L}\p{N}]+/u)]);
    for (const part of parts) if (part.length >= PLAIN_LENGTH) this.#addForm(part, this.#plainLength);
  }

  #addForm(form: string, mostLength: number): void {
    const essence = essenceOf(form);
    const length = Math.min(essence.length, mostLength);
    if (length === 0) return;
    const fragments = this.#byLength.get(length) ?? new Set<string>();
    for (let at = 0; at + length <= essence.length; at += 1) fragments.add(essence.slice(at, at + length));
    this.#byLength.set(length, fragments);
  }

  /** Replaces whole words, because the characters next to a fragment are probably secret too. */
  replace(text: string, replacement: string): string {
    if (this.#byLength.size === 0) return text;
    const words = text.split(/(\s+)/);
    const found = new Set([...this.#indexesIn(words), ...this.#indexesIn(words.map(unescaped))]);
    return words.map((word, index) => (found.has(index) ? replacement : word)).join('');
  }

  /** A fragment may span several words. A very short secret does not count inside a longer word. */
  *#indexesIn(words: readonly string[]): Generator<number> {
    const essences = words.map(essenceOf);
    const text = essences.join('');
    const wordAt = essences.flatMap(({ length }, index) => Array.from({ length }, () => index));
    const continues = (inner: number, outer: number): boolean =>
      wordAt[inner] === wordAt[outer] && LETTER_OR_DIGIT.test(text.charAt(outer));
    for (const [length, fragments] of this.#byLength)
      for (let at = 0; at + length <= text.length; at += 1) {
        const end = at + length;
        const isInsideWord = length < this.#plainLength && (continues(at, at - 1) || continues(end - 1, end));
        if (!isInsideWord && fragments.has(text.slice(at, end))) yield* wordAt.slice(at, end);
      }
  }
}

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
