import { expect, it } from 'vitest';
import { Redactor } from './redact.ts';

function redacted(text: string, ...secrets: readonly string[]): string {
  const redactor = new Redactor();
  for (const secret of secrets) redactor.add(Buffer.from(secret));
  return redactor.redact(text);
}

it('removes all of a secret that contains an earlier one', () => {
  expect(redacted('backup logs in with backup-7f3k', 'backup', 'backup-7f3k')).toBe(
    '[redacted] logs in with [redacted]',
  );
});

it.each([
  ['JSON', String.raw`a\"b&c/d e`],
  ["Go's JSON", String.raw`a\"b\u0026c/d e`],
  ['the path of a URL', 'a%22b%26c%2Fd%20e'],
  ['the query of a URL', 'a%22b%26c%2Fd+e'],
])('removes a secret that is escaped for %s', (_form, text) => {
  expect(redacted(`sent ${text}.`, 'a"b&c/d e')).toBe('sent [redacted].');
});

it.each([
  ["a'b9xyz", String.raw`'a\'b9xyz'`],
  ['first row\nsecond', 'second'],
  ['ab\ncd\nef', String.raw`"ab\\ncd\\nef"`],
  ['a<b>c&d!', String.raw`a\u003cb\u003ec`],
  ['hunter2-more', 'HUNTER2'],
  ['hunter2-more', 'aHVudGVy...'],
  ['!#$%&*+', '#$%&*'],
  ['ali', '"ali"'],
])('removes what a template has left of %j from output: %s', (secret, printed) => {
  const redactor = new Redactor();
  redactor.addTemplated(Buffer.from(secret));
  expect(redactor.redactOutput(`value ${printed} is invalid`)).toBe('value [redacted] is invalid');
});
