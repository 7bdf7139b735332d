import { expect, it, onTestFinished } from 'vitest';
import { parseOsUpdates } from './os-updates.ts';
import { needsReboot, parseRebootState, REBOOT_STATE } from './reboot-state.ts';
import { spawn } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { inRoot } from '../../actions/testing/package-root.ts';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';

it('reads what apt would install, also after an interrupted installation', () => {
  const answer = `#dead Failed to fetch https://ops:hunter22@mirror/./Packages  File not found
The following packages have been kept back:
  kw-held kw-blocked
  kw-kernel
Inst kw-new (1 localhost [all])
Inst libc6:i386 [1] (1:2~rc1 localhost [i386]) []
Conf kw-new (1 localhost [all])
Conf libc6:i386 (1:2~rc1 localhost [i386])
Conf kw-unpacked (2 localhost [all])
#complete
`;
  const { packages, deadSources, keptBack } = parseOsUpdates('apt', answer);
  expect(keptBack).toEqual(['kw-held', 'kw-blocked', 'kw-kernel']);
  expect(packages).toEqual([
    { name: 'kw-new', to: '1' },
    { name: 'libc6:i386', from: '1', to: '1:2~rc1' },
    { name: 'kw-unpacked', to: '2' },
  ]);
  expect(deadSources).toEqual(['Failed to fetch https://[redacted]@mirror/./Packages File not found']);
});

it('reads the transaction of dnf, with rows of two lines, and without what it removes', () => {
  const answer = `#rebooter kured
#has kernel-core.noarch 1-1.el9
Dependencies resolved.
================================================================
 Package                          Arch    Version   Repo    Size
================================================================
Installing:
 kernel-core                      noarch  2-1.el9   r      5.4 k
 kw-successor                     noarch  1-1.el9   r      5.5 k
     replacing  kw-old.noarch 1-1.el9
Upgrading:
 kw-a-package-with-a-name-that-is-long
                                  noarch  3:2-1.el9 r      5.5 k
Removing:
 kernel-core                      noarch  0-1.el9   @r       0
Installing dependencies:
 kw-new                           noarch  1-1.el9   r      5.4 k

Transaction Summary
================================================================
Install  3 Packages
Operation aborted.
#complete
`;
  expect(parseOsUpdates('dnf', answer)).toMatchObject({
    keptBack: [],
    rebooters: ['kured'],
    packages: [
      { name: 'kernel-core.noarch', from: '1-1.el9', to: '2-1.el9' },
      { name: 'kw-successor.noarch', to: '1-1.el9' },
      { name: 'kw-a-package-with-a-name-that-is-long.noarch', to: '3:2-1.el9' },
      { name: 'kw-new.noarch', isDependency: true },
    ],
  });
});

it.each([
  ['E: Unmet dependencies.\n', 'apt could not list the updates: E: Unmet dependencies.'],
  ['Inst --purge (1 a [all])\n#complete\n', 'is not a package'],
  ['Inst sudo- (1 a [all])\n#complete\n', 'is not a package'],
  ['Inst curl\n#complete\n', 'is not a package'],
])('rejects the answer %j', (answer, message) => expect(() => parseOsUpdates('apt', answer)).toThrow(message));

it('knows the packages that need a reboot', () => {
  const core = ['linux-image-6.1.0-99-amd64', 'libc6:i386', 'kernel-core.x86_64', 'systemd'];
  expect([...core, 'libc6-dev', 'systemd-timesyncd', 'glibc-common.x86_64'].filter(needsReboot)).toEqual(core);
});

it('shows only plain words as reasons for a reboot', () =>
  expect(parseRebootState('#rebooting\nlibc6\nlibc6\n\u001B[2Jall is well\n')).toEqual({
    reasons: ['another package', 'libc6'],
    isRebooting: true,
  }));

it.each(['haproxy', 'keepalived.x86_64'])(
  'an update of %s, which restarts only its own unit, needs a reboot',
  (name) => {
    expect(needsReboot(name)).toBe(true);
  },
);

it('a proxy needs a reboot once another update has replaced its program', () => {
  const root = new FakeRoot();
  copyFileSync('/bin/sh', root.at('haproxy'));
  const proxy = spawn(root.at('haproxy'));
  onTestFinished(() => {
    proxy.kill();
    root.remove();
  });
  root.standIn('systemctl', `printf '%s\\n' ${proxy.pid} '' 0`);
  root.standIn('rpm');
  expect(inRoot(root, REBOOT_STATE)).not.toContain('haproxy');
  expect(inRoot(root, `rm haproxy; ${REBOOT_STATE}`)).toContain('haproxy\n');
});
