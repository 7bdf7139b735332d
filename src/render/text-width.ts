import { stripVTControlCharacters } from 'node:util';
import loadStringWidth from './load-string-width.cjs';

const NOT_ASCII = /[^ -~]/;

/** Width of a text in terminal columns. Loading `string-width` takes longer than starting Node, so ASCII needs none. */
export function textWidth(text: string): number {
  const plain = stripVTControlCharacters(text);
  return NOT_ASCII.test(plain) ? loadStringWidth()(text) : plain.length;
}
