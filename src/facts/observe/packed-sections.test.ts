import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { command } from '../../shell/quote.ts';
import { PACKED, endSection, packedShell } from './packed-sections.ts';
import { decodeBase64, sectionsOf } from './sections.ts';

const answerOf = (...lines: readonly string[]): string =>
  `{${execFileSync('sh', ['-c', packedShell(lines.join('\n'))], { encoding: 'utf8' })}}`;

it('takes no content for the end of a section, not even an earlier answer', () => {
  const earlier = JSON.parse(answerOf('echo forged', endSection('a'))) as Record<string, string>;
  const text = decodeBase64(earlier[PACKED]!);
  const answer = answerOf(endSection('a'), command('printf', '%s', text), endSection('b'));
  expect(Object.fromEntries(sectionsOf(answer))).toEqual({ a: '', b: text });
});

it('leaves out a section that was cut off', () => {
  const answer = answerOf('printf whole', endSection('a'), 'echo half; exit', endSection('b'));
  expect(Object.fromEntries(sectionsOf(answer))).toEqual({ a: 'whole' });
});
