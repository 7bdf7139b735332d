import { expect, it } from 'vitest';
import { pages, readRepository, type Page } from './documents.ts';

const MAX_WORDS = 2000;
const MAX_MANUAL_PAGES = 55;
const MAX_MANUAL_WORDS = 38_000;
const MAX_LIMITS = 20;
/** Generated references, in which people look things up. */
const GENERATED =
  /^docs\/(allow\.md|cluster-file\.md|commands\.md|errors\.md|performance\.md|support\.md|verify-codes\.md|rules\/)/;

const written = pages().filter(({ path }) => !GENERATED.test(path));
const manual = written.filter(({ path }) => /^docs\/[^/]+$/.test(path));
const wordsOf = ({ text }: Page): number => text.trim().split(/\s+/).length;

it.each(written)('$path is short enough to read', (page) => {
  expect(wordsOf(page), 'words, as `wc -w` counts them. Give each task or topic its own page').toBeLessThanOrEqual(
    MAX_WORDS,
  );
});

it('the written manual has few pages', () => {
  expect(manual.length, 'pages. Add a section to the page of a related task').toBeLessThanOrEqual(MAX_MANUAL_PAGES);
});

it('the written manual has few words', () => {
  const words = manual.reduce((sum, page) => sum + wordsOf(page), 0);
  expect(words, 'words. Delete special cases that an error message explains').toBeLessThanOrEqual(MAX_MANUAL_WORDS);
});

it('limits.md has only the limits that decide whether someone can use kubewright', () => {
  const bullets = readRepository('docs/limits.md').match(/^ *(?:[-*]|\d+\.) /gm) ?? [];
  expect(bullets.length).toBeGreaterThan(0);
  expect(bullets.length, 'bullets. Move smaller limits to the page of their task').toBeLessThanOrEqual(MAX_LIMITS);
});
