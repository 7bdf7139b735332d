import { expect, it } from 'vitest';
import { pages, readRepository } from './documents.ts';

const MAX_WORDS = 2000;
const MAX_LIMITS = 20;
/** Generated references, in which people look things up. */
const GENERATED = /^docs\/(allow\.md|cluster-file\.md|commands\.md|errors\.md|support\.md|verify-codes\.md|rules\/)/;

it.each(pages().filter(({ path }) => !GENERATED.test(path)))('$path is short enough to read', ({ text }) => {
  expect(
    text.trim().split(/\s+/).length,
    'words, as `wc -w` counts them. Give each task or topic its own page',
  ).toBeLessThanOrEqual(MAX_WORDS);
});

it('limits.md has only the limits that decide whether someone can use kubewright', () => {
  const bullets = readRepository('docs/limits.md').match(/^ *(?:[-*]|\d+\.) /gm) ?? [];
  expect(bullets.length).toBeGreaterThan(0);
  expect(bullets.length, 'bullets. Move smaller limits to the page of their task').toBeLessThanOrEqual(MAX_LIMITS);
});
