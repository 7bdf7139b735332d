import { expect, it } from 'vitest';
import { textWidth } from './text-width.ts';

it.each([
  ['', 0],
  ['cp-1 ready', 10],
  ['\u001B[32mready\u001B[39m', 5],
  ['\u001B[32m节点\u001B[39m', 4],
  ['e\u0301…', 2],
  ['👩‍👩‍👧', 2],
  ['a\u0007b', 2],
])('gives %j %d columns', (text, columns) => {
  expect(textWidth(text)).toBe(columns);
});
