import * as fc from 'fast-check';
import stringWidth from 'string-width';
import { expect, it } from 'vitest';
import { paintFor } from './paint.ts';
import { renderTable } from './table.ts';
import { wrapText } from './wrap.ts';

const COLUMNS = 40;

it.each([
  [
    'prose, further in than it began',
    '  why: nearly everything that runs in a cluster finds its peers',
    ['  why: nearly everything that runs in a', '    cluster finds its peers'],
  ],
  [
    'a text behind its label',
    '  cp-1 to cp-3  prepare the machine; import images',
    ['  cp-1 to cp-3  prepare the machine;', '                import images'],
  ],
  ['a word that is too long', `see ${'x'.repeat(50)} there`, ['see', `  ${'x'.repeat(50)}`, '  there']],
  ['what fits', 'nothing to do', ['nothing to do']],
])('breaks between words: %s', (_what, line, lines) => expect(wrapText(line, COLUMNS).split('\n')).toEqual(lines));

it.each([
  'next: kubewright apply -f prod.yaml --allow swap-on=w-1',
  '  kubectl --kubeconfig kubeconfig get nodes --output wide',
  '  $ systemctl restart containerd.service haproxy.service',
])('leaves a command whole, since it is copied: %s', (line) => expect(wrapText(line, COLUMNS)).toBe(line));

it('loses no word, and makes no line longer than a word needs', async () => {
  const word = fc.stringMatching(/^[a-z]{1,30}$/);
  await fc.assert(
    fc.property(fc.array(word, { minLength: 1 }), fc.integer({ min: 40, max: 90 }), (words, columns) => {
      const lines = wrapText(words.join(' '), columns).split('\n');
      expect(lines.flatMap((line) => line.trim().split(' '))).toEqual(words);
      expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThanOrEqual(columns);
    }),
  );
});

it('fits a table into a terminal: the widest columns give way, and no word is broken', () => {
  const rows = [
    ['cp-1', 'control-plane', 'Ready', '10.0.0.11', '364 days, apiserver.crt'],
    ['w-1', 'worker', 'NotReady, machine unreachable', '10.0.0.21', ''],
  ];
  expect(renderTable(['node', 'role', 'state', 'address', 'next certificate to expire'], rows, paintFor(false, 64)))
    .toMatchInlineSnapshot(`
    "NODE  ROLE           STATE            ADDRESS    NEXT
                                                     CERTIFICATE TO
                                                     EXPIRE
    cp-1  control-plane  Ready            10.0.0.11  364 days,
                                                     apiserver.crt
    w-1   worker         NotReady,        10.0.0.21
                         machine
                         unreachable
    "
  `);
});
