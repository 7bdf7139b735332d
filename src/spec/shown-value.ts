import { secretPatterns } from '../util/secret-patterns.ts';
import { withoutLogin } from '../util/without-login.ts';

const LONGEST = 60;

/** The kind of secret in a text, recognised by its format. Undefined if there is no known one. */
export function secretIn(text: string): string | undefined {
  return secretPatterns.find(({ certain }) => certain?.test(text) === true)?.what;
}

/** A value for messages. It is quoted and short, and never contains a secret. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return shownText(value);
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return value === null || value === undefined ? 'nothing' : 'a map';
}

function shownText(value: string): string {
  const secret = secretIn(value);
  if (secret !== undefined) return `(${secret}, not shown)`;
  const text = withoutLogin(value);
  return JSON.stringify(text.length > LONGEST ? `${text.slice(0, LONGEST)}...` : text);
}
