import { expect, it } from 'vitest';
import { fileKind } from './file.ts';

const shown = (text: string): string | undefined =>
  fileKind.details({
    kind: 'file',
    path: '/etc/a.conf',
    mode: '644',
    owner: 'root:root',
    content: [],
    was: { sha256: '', text },
  }).file?.before;

it.each(['ops:hunter2', 'ops:p@ss', 'only-a-token'])(
  'keeps the login %s, which someone has added on the node, out of the plan',
  (login) => {
    expect(shown(`[Service]\nEnvironment="HTTP_PROXY=http://${login}@proxy:3128"\n`)).toBe(
      '[Service]\nEnvironment="HTTP_PROXY=http://[redacted]@proxy:3128"\n',
    );
  },
);

it('shows a script unchanged that only names a secret', () => {
  expect(shown('secret=$KW_SECRET\n')).toBe('secret=$KW_SECRET\n');
});
