import { expect, it } from 'vitest';
import { Redactor } from './redact.ts';

function redacted(text: string, ...secrets: readonly string[]): string {
  const redactor = new Redactor();
  for (const secret of secrets) redactor.add(Buffer.from(secret));
  return redactor.redact(text);
}

it('removes all of a secret that contains an earlier one', () => {
  expect(redacted('backup logs in with backup-7f3k', 'backup', 'backup-7f3k')).toBe('[redacted] logs in with [redacted]');
});

it.each([
  ['JSON', String.raw`a\"b&c/d e`],
  ["Go's JSON", String.raw`a\"b\u0026c/d e`],
  ['the path of a URL', 'a%22b%26c%2Fd%20e'],
  ['the query of a URL', 'a%22b%26c%2Fd+e'],
])('removes a secret that is escaped for %s', (_form, text) => {
  expect(redacted(`sent ${text}.`, 'a"b&c/d e')).toBe('sent [redacted].');
});
