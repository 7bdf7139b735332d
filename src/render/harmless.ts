import { stripVTControlCharacters } from 'node:util';
import { HIDDEN_CHARACTER } from '../util/hidden-characters.ts';

/**
 * Fields in command output whose texts have several lines, each after the field that contains it.
 * Renderers put a mark or an indent before each line.
 */
const OUTPUTS: ReadonlySet<string> = new Set(['.details', 'error.details', 'actions.command']);
/** The same for texts that are compared. Nothing is removed from them, because a diff must show every difference. */
const COMPARED: ReadonlySet<string> = new Set(['.texts', 'file.before', 'edited.before', 'edited.after']);

const HIDDEN = new RegExp(HIDDEN_CHARACTER, 'gu');
const CONTROL = /\p{Cc}/gu;
/**
 * Sequences that kubewright itself sends to a terminal: styles (`paint.ts`) and redrawn lines (`progress.ts`,
 * `status --watch`).
 */
const OWN_SEQUENCE = String.raw`\u001B\[(?:\d+m|\?25[lh]|\d+A|0J|H|2J)`;
const OWN_OR_HIDDEN = new RegExp(`(${OWN_SEQUENCE})|${HIDDEN_CHARACTER}`, 'gu');

/** Converts foreign text to one line that cannot control a terminal. */
export function harmless(text: string): string {
  return stripVTControlCharacters(text).replaceAll('\t', '  ').replaceAll(CONTROL, ' ').replaceAll(HIDDEN, named);
}

/**
 * Makes all texts in a value harmless, before a renderer gets it.
 * Only the fields above keep several lines, so that no other text can forge a line.
 */
export function harmlessValue<T>(value: T): T {
  return clean(value, '') as T;
}

/** The last filter for everything that is written to a terminal. Only sequences of kubewright pass. */
export function ownSequencesOnly(text: string): string {
  return text.replaceAll(OWN_OR_HIDDEN, (found, own: string | undefined) => own ?? named(found));
}

/**
 * `field` is the name of the field that contains the value, and `holder` that of the field around it.
 * Items of a list have the same `field` and `holder` as the list.
 */
function clean(value: unknown, holder: string, field = ''): unknown {
  const place = `${holder}.${field}`;
  if (typeof value === 'string') {
    if (COMPARED.has(place)) return value.replaceAll(HIDDEN, named);
    return OUTPUTS.has(place) ? value.split('\n').map(harmless).join('\n') : harmless(value);
  }
  if (Array.isArray(value)) return value.map((item) => clean(item, holder, field));
  if (typeof value !== 'object' || value === null) return value;
  // The names in a record of texts are digests.
  const isRecord = COMPARED.has(place);
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      harmless(name),
      isRecord ? clean(item, holder, field) : clean(item, field, name),
    ]),
  );
}

/** `<U+202E>`, as `less` shows it. */
function named(hidden: string): string {
  return `<U+${(hidden.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}>`;
}
