import { expect, it } from 'vitest';
import { decodeText } from './decode-text.ts';

const TEXT = 'kind: Cluster # für München\n';
const wide = Buffer.from(TEXT, 'utf16le');
const swapped = Buffer.from(wide).swap16();
const marked = (...parts: readonly (readonly number[] | Buffer)[]): Uint8Array =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', marked([0xef, 0xbb, 0xbf], Buffer.from(TEXT))],
  ['UTF-16 as PowerShell writes it', marked([0xff, 0xfe], wide)],
  ['UTF-16, the other way round', marked([0xfe, 0xff], swapped)],
  ['UTF-16 without a mark', wide],
  ['the same, the other way round', swapped],
])('reads %s', (_what, bytes) => expect(decodeText(bytes)).toEqual({ text: TEXT }));

it.each(['', 'x', '\0\0', 'a\0bcdefg', '\uFFFD'])('leaves %j as it is', (text) =>
  expect(decodeText(Buffer.from(text))).toEqual({ text }),
);
