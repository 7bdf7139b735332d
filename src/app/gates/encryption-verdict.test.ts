import { expect, it, test } from 'vitest';
import type { EncryptionFacts } from '../../facts/encryption/encryption-facts.ts';
import { known, unknown } from '../../plan/fact.ts';
import { encryptionVerdict } from './encryption-verdict.ts';

const answer = (node: string, encryption: Partial<EncryptionFacts> = {}) => ({
  node,
  facts: known({ encryption: { keys: ['a', 'b'], digest: 'd1', loaded: 'd1', ...encryption } }),
});

it('is open where all have the keys and use them, also while some have those of the next round', () => {
  expect(encryptionVerdict([answer('cp-1'), answer('cp-2')], [['a', 'b']])).toEqual({ open: true });
  const next = answer('cp-2', { keys: ['b', 'a'], digest: 'd2', loaded: 'd2' });
  expect(
    encryptionVerdict(
      [answer('cp-1'), next],
      [
        ['a', 'b'],
        ['b', 'a'],
      ],
    ),
  ).toEqual({ open: true });
});

test.each([
  ['other keys', answer('cp-2', { keys: ['a'] }), 'cp-2 has a, expected a b'],
  ['no file of kubewright', answer('cp-2', { keys: [] }), 'cp-2 has no keys that kubewright wrote, expected a b'],
  [
    'another file with the same names',
    answer('cp-2', { digest: 'd2', loaded: 'd2' }),
    'the file on cp-2 has the same key names as other control planes, but other content',
  ],
  [
    'a server that has not taken the file over',
    answer('cp-2', { loaded: 'd0' }),
    'the API server of cp-2 does not use its new file yet',
  ],
  [
    'a server that says nothing',
    answer('cp-2', { loaded: '' }),
    'the API server of cp-2 does not report which keys it uses',
  ],
  [
    'a machine that cannot be reached',
    { node: 'cp-2', facts: unknown('no route to host') },
    'cp-2 did not answer: no route to host',
  ],
])('%s: closed, and the control plane is named', (_what, other, words) => {
  expect(encryptionVerdict([answer('cp-1'), other], [['a', 'b']])).toMatchObject({
    open: false,
    mayOpen: true,
    details: [words],
  });
});
