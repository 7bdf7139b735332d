/**
 * Characters that control a terminal or change how people read the text around them, except tab and newline. These are
 * control characters, marks of writing direction (Unicode UAX 9, the "Trojan Source" attack), line separators, and
 * invisible characters.
 */
const HIDDEN = [
  '\\u0000-\\u0008\\u000B-\\u001F\\u007F-\\u009F', // control characters of C0 and C1
  '\\u061C\\u200E\\u200F\\u202A-\\u202E\\u2066-\\u2069', // writing direction
  '\\u2028\\u2029', // line and paragraph separator
  '\\u00AD\\u200B\\u2060-\\u2064\\u206A-\\u206F\\uFEFF\\uFFF9-\\uFFFB', // invisible
  '\\u{E0000}-\\u{E007F}', // tags: a second, invisible alphabet
].join('');

/** A pattern for one hidden character, as a part of other patterns. They need the flag `u`. */
export const HIDDEN_CHARACTER = `[${HIDDEN}]`;

const HIDDEN_CHARACTERS = new RegExp(HIDDEN_CHARACTER, 'gu');

/** JSON with the same data, in which hidden characters are escaped. It can be shown on a terminal as it is. */
export function visibleJson(value: unknown, indent?: number): string {
  return withVisibleCharacters(JSON.stringify(value, undefined, indent));
}

/** Writes hidden characters as the escapes of JSON. */
export function withVisibleCharacters(text: string): string {
  return text.replaceAll(HIDDEN_CHARACTERS, (hidden) => hidden.split('').map(escapeUnit).join(''));
}

function escapeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
