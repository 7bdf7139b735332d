import { expect, it } from 'vitest';
import { withHeadlineFigures } from './performance-page.ts';

it("replaces only the README's paragraph of figures", () => {
  const made = withHeadlineFigures('before\n\nOn a host with 2 cores, it is stale.\n\nafter\n');
  expect(made).toMatch(/^before\n\nOn a host .* builds .* \d+ s.* patch upgrade .* \d+ s.*\n\nafter\n$/);
  expect(made.match(/\d+ s\b/g)).toHaveLength(3);
  expect(made).not.toContain('stale');
  expect(withHeadlineFigures(made)).toBe(made);
});

it('fails if the README has lost that paragraph', () => {
  expect(() => withHeadlineFigures('It takes 1 s.\n')).toThrow('README.md has no paragraph');
});
