import { expect, it } from 'vitest';
import { linksOf, pages, readRepository } from './documents.ts';

const INDEX = 'docs/README.md';

it('the index has every page of the manual', () => {
  const listed = linksOf({ path: INDEX, text: readRepository(INDEX) }).map(({ path }) => path);
  const manual = pages().filter(({ path }) => /^docs\/[^/]+$/.test(path) && path !== INDEX);
  expect(manual.map(({ path }) => path).filter((path) => !listed.includes(path))).toEqual([]);
});

it('no page has its own section on what was tested', () => {
  const telling = pages().flatMap(({ path, text }) => (/^#+ What (was|is) tested/m.test(text) ? [path] : []));
  expect(telling, 'add a row to scripts/docs/support.yaml instead').toEqual([]);
});

it('the index has six groups', () => {
  const groups = [...readRepository(INDEX).matchAll(/^## (.+)$/gm)].map(([, name]) => name);
  expect(groups).toEqual(['Install', 'Migrate', 'Operate', 'Configure', 'Troubleshoot', 'Reference']);
});
