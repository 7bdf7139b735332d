/** So many characters in a row make a secret recognisable. */
const PLAIN_LENGTH = 4;
/** The same for a whole file. It has many ordinary words, and shorter fragments would match most output. */
export const FILE_LENGTH = 6;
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
export class SecretFragments {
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
