import { expect, it } from 'vitest';
import { publicKeyOf } from '../../../sim/pki-texts.ts';
import { bareHost } from '../../../facts/bare-host.ts';
import { NEW_SA_PUBLIC_KEY, SA_PUBLIC_KEYS, SA_ROTATION_MARKS, heldSaKeys, saKeyStateOf } from './sa-keys.ts';
import { parseTokenSecrets } from './token-secrets.ts';

const [OLD, NEXT] = [publicKeyOf('old'), publicKeyOf('next')];

it('reads the keys and the marks of a control plane, and nothing else in its files', () => {
  const file = (text: string) =>
    ({ type: 'file', sha256: '', sizeBytes: text.length, mode: '644', owner: 'root:root', text }) as const;
  const files = {
    [SA_PUBLIC_KEYS]: file(`# a word\n${OLD}${NEXT}\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`),
    [SA_ROTATION_MARKS.apiServer]: file(''),
  };
  expect(heldSaKeys({ ...bareHost('cp-1'), files })).toEqual({
    accepted: [OLD, NEXT],
    next: undefined,
    isRestarting: true,
    hasOldControllers: false,
  });
  expect(heldSaKeys({ ...bareHost('cp-1'), files: { [NEW_SA_PUBLIC_KEY]: file(NEXT) } })).toEqual({
    accepted: [],
    next: NEXT,
    isRestarting: false,
    hasOldControllers: false,
  });
});

it.each([
  ['nobody has a new key', [OLD], undefined, 'old'],
  ['another control plane has the new key', [OLD], NEXT, 'old'],
  ['the API server accepts both keys', [OLD, NEXT], NEXT, 'both'],
  ['it signs with the new one', [NEXT, OLD], NEXT, 'signing'],
  ['the old one is gone', [NEXT], NEXT, 'new'],
  ['a backup from the middle of a rotation was restored, without the new key', [OLD, NEXT], undefined, 'old'],
] as const)('%s', (_what, accepted, next, state) => expect(saKeyStateOf({ accepted }, next)).toBe(state));

it('lists Secrets with tokens, and drops lines that are none', () =>
  expect(
    parseTokenSecrets(
      'secret|ci/build|2026-12-01\nsecret|ci/old|<no value>\n' +
        'secret|ci/new|\nsecret|$(x)/y|\nsecret|a/b\u001B[31m|\nother|a/b|\n',
    ),
  ).toEqual([{ name: 'ci/build', lastUsed: '2026-12-01' }, { name: 'ci/old' }, { name: 'ci/new' }]));
