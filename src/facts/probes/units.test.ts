import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseUnits, unitsShell } from './units.ts';

let root: string;
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'kw-units-'))));
afterEach(() => rmSync(root, { recursive: true }));

it.each([
  { said: 'disabled', isLinked: true, enabled: 'enabled' },
  { said: 'enabled', isLinked: false, enabled: 'disabled' },
  { said: 'enabled', isLinked: true, enabled: 'enabled' },
  { said: 'masked', isLinked: true, enabled: 'masked' },
  { said: '', isLinked: false, enabled: '' },
])('a unit that systemd calls $said is $enabled, if it has a link: $isLinked', ({ said, isLinked, enabled }) => {
  mkdirSync(join(root, 'multi-user.target.wants'));
  if (isLinked) symlinkSync('../x.service', join(root, 'multi-user.target.wants/x.service'));
  const systemctl =
    "systemctl() { printf '%s\\n' MainPID=7 Id=x.service " +
    `LoadState=loaded ActiveState=active UnitFileState=${said}; }`;
  const answer = execFileSync(
    'sh',
    ['-c', `${systemctl}\n${unitsShell(['x.service']).replaceAll('/etc/systemd/system', root)}`],
    { encoding: 'utf8' },
  );
  expect(parseUnits(answer, '')).toEqual({ 'x.service': { load: 'loaded', active: 'active', enabled, mainPid: 7 } });
});
