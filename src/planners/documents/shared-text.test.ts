import { expect, it } from 'vitest';
import { nodeText } from './shared-text.ts';

it('gives each document its own text, also if only the order differs or JSON cannot tell them apart', () => {
  const documents = [{ a: 1, b: 2 }, { b: 2, a: 1 }, { a: null }, { a: Number.POSITIVE_INFINITY }, { a: Number.NaN }];
  expect(documents.map(nodeText)).toEqual(['a: 1\nb: 2\n', 'b: 2\na: 1\n', 'a: null\n', 'a: .inf\n', 'a: .nan\n']);
});
