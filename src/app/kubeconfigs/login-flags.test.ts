import { expect, it } from 'vitest';
import { loginOf } from './login-flags.ts';

it('asks for a login only with a user, by default for eight hours', () => {
  expect([loginOf({}), loginOf({ user: 'alice', group: ['a', 'a'] })]).toEqual([
    undefined,
    { user: 'alice', groups: ['a'], seconds: 28_800 },
  ]);
});

it.each([
  { ttl: '1h' },
  { group: ['a'] },
  { user: '' },
  { user: 'a\nb' },
  { user: 'a', group: ['system:masters'] },
  { user: 'a', group: ['dev,ops'] },
  ...['9m', '366d', '1', '1h30m'].map((ttl) => ({ user: 'a', ttl })),
])('rejects %j', (flags) => expect(() => loginOf(flags)).toThrow(expect.objectContaining({ code: 'usage' })));

it('accepts the name of a group from a directory', () =>
  expect(loginOf({ user: 'a', group: ['cn=dev,dc=example'] })?.groups).toEqual(['cn=dev,dc=example']));
