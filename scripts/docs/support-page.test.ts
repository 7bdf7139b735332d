import { expect, it } from 'vitest';
import { levelOf, whenOf } from './support-page.ts';

const passes = { 'backup/restore': { commit: 'a'.repeat(40), day: '2026-01-31', seconds: 1 } };

it.each([
  [{ every: ['test/e2e/a.test.ts'], long: ['backup/restore'] }, 'every change'],
  [{ long: ['backup/restore'], simulated: ['a.test.ts'] }, 'long test'],
  [{ long: ['backup/unrecorded'], simulated: ['a.test.ts'] }, 'simulation only'],
  [{ long: ['backup/unrecorded'] }, 'untested'],
])('%j has the level %s', (evidence, level) => {
  expect(levelOf({ what: 'a feature', ...evidence }, passes)).toBe(level);
});

it('says that a pass has left out cases', () => {
  const pass = passes['backup/restore'];
  expect(whenOf(pass)).toBe('2026-01-31, aaaaaaaa');
  expect(whenOf({ ...pass, skipped: 2 })).toBe('2026-01-31, aaaaaaaa, without 2 of its cases');
});
