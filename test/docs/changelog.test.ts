import { expect, it } from 'vitest';
import { readRepository } from './documents.ts';

const SECTIONS = ['Highlights', 'Before you update', 'Added', 'Changed', 'Fixed'];

const releases = readRepository('CHANGELOG.md')
  .split(/^## /m)
  .slice(1)
  .map((text) => ({
    heading: text.slice(0, text.indexOf('\n')),
    sections: [...text.matchAll(/^### (.+)$/gm)].map(([, section]) => section),
  }));

it.each(releases)('$heading has only the usual sections, in their order', ({ sections }) => {
  expect(sections).toEqual(SECTIONS.filter((section) => sections.includes(section)));
});

// The newest entry may not be released yet.
it.each(releases.slice(1))('$heading has a date and highlights', ({ heading, sections }) => {
  expect(heading).toMatch(/^\d+\.\d+\.\d+ \(\d{4}-\d\d-\d\d\)$/);
  expect(sections[0]).toBe('Highlights');
});
