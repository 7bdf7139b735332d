import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Planned } from '../plan/plan.ts';
import { sha256 } from '../util/sha256.ts';
import type { Action } from './action.ts';
import { FakeRoot } from './testing/run-compiled.ts';

vi.setConfig({ testTimeout: 30_000 });

const goal = (action: Action): Planned<Action> => ({ role: 'goal', action });
let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.standIn('chown');
});
afterEach(() => root.remove());

describe('packages', () => {
  const packages: Planned<Action> = goal({
    kind: 'packages',
    manager: 'apt',
    names: ['haproxy', 'socat'],
    keepOff: [{ package: 'haproxy', unit: 'haproxy.service' }],
  });
  beforeEach(() => root.standIn('systemctl'));

  it('come after the unit that shall stay off is masked, which the ledger knows', () => {
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('apt-get');
    expect(root.run([packages]).exitCode).toBe(0);
    expect(root.calls()).toEqual([
      'dpkg-query -W -f ${db:Status-Status} haproxy',
      'systemctl mask -q haproxy.service',
      'dpkg-query -W -f ${db:Status-Status} haproxy',
      'dpkg-query -W -f ${db:Status-Status} socat',
      expect.stringMatching(/^dpkg-query /),
      expect.stringMatching(
        /^apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=300 .* haproxy socat$/,
      ),
      expect.stringMatching(/^dpkg-query /),
    ]);
    expect(root.ledger()).toMatchObject([
      { path: '/etc/systemd/system/haproxy.service', what: 'masked' },
      { path: 'haproxy', what: 'package', existed: false },
      { path: 'socat', what: 'package', existed: false },
    ]);
  });

  const from = { artifact: 'host-packages', sha256: sha256('archive'), sizeBytes: 7 };
  const archived: Planned<Action> = goal({
    kind: 'packages',
    manager: 'apt',
    names: ['haproxy', 'socat'],
    keepOff: [],
    from,
  });
  function sendArchive(): void {
    mkdirSync(root.at('archive'));
    writeFileSync(root.at('archive', 'Packages'), 'Package: haproxy\n');
    mkdirSync(root.at('state', 'blobs'), { recursive: true });
    execFileSync('tar', ['-cf', root.at('state', 'blobs', from.sha256), '-C', root.at('archive'), 'Packages']);
  }

  it('come from the archive that was sent, unpacked where apt sees it alone, and nothing of it stays', () => {
    sendArchive();
    root.standIn('dpkg-query', 'exit 1');
    root.standIn(
      'apt-get',
      `[ "$1" = update ] && cat ${root.at('state', 'packages', 'Packages')} ` +
        `${root.at('state', 'packages', 'sources.list')} > ${root.at('seen')}`,
    );
    root.standIn('dpkg', 'exit 1');
    expect(root.run([archived]).exitCode).not.toBe(0);
    expect(root.read('seen')).toBe(`Package: haproxy\ndeb [trusted=yes] file:${root.at('state', 'packages')} ./\n`);
    root.standIn('apt-get');
    expect(root.run([archived]).exitCode).toBe(0);
    const [update = '', install = '', ...rest] = root.calls().slice(-3, -1);
    expect(rest).toEqual([]);
    for (const call of [update, install])
      expect(call).toContain(
        `Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists=${root.at('state', 'packages')}/lists`,
      );
    expect([existsSync(root.at('state', 'packages')), existsSync(root.at('state', 'blobs', from.sha256))]).toEqual([
      false,
      false,
    ]);
  });

  it('leave alone the service of somebody who has the package already', () => {
    root.standIn('dpkg-query', 'printf installed');
    root.standIn('apt-get');
    expect(root.run([packages]).exitCode).toBe(0);
    expect(root.calls().filter((call) => call.startsWith('systemctl'))).toEqual([]);
  });

  it('that cannot be had at first: an installation that died is ended, lists are fetched, then once more', () => {
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('dpkg');
    root.standIn('apt-get', `[ -e ${root.at('fetched')} ] || { [ "$1" = update ] && : > ${root.at('fetched')}; }`);
    expect(root.run([packages]).exitCode).toBe(0);
    expect(root.calls().map((call) => call.split(' ').slice(0, 2).join(' '))).toEqual([
      'dpkg-query -W',
      'systemctl mask',
      'dpkg-query -W',
      'dpkg-query -W',
      'dpkg-query -W',
      'apt-get install',
      'dpkg --configure',
      'apt-get update',
      'apt-get install',
      'dpkg-query -W',
    ]);
  });

  it('are installed although one source of packages is dead', () => {
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('dpkg');
    root.standIn(
      'apt-get',
      `if [ "$1" = update ]; then : > ${root.at('fetched')}; echo "E: ` +
        `The repository 'http://dead' does not have a Release file."; exit 100; fi; [ -e ${root.at('fetched')} ]`,
    );
    expect(root.run([packages]).exitCode).toBe(0);
  });

  it.each([
    'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7 (apt-get)',
    'E: Unable to lock directory /var/lib/apt/lists/',
  ])('wait for another apt that says: %s', (said) => {
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('sleep', `: > ${root.at('free')}`);
    root.standIn('apt-get', `[ -e ${root.at('free')} ] || { echo "${said}" >&2; exit 100; }`);
    const { exitCode, output } = root.run([packages]);
    expect([exitCode, output]).toEqual([0, ['kubewright: another apt is running, waiting up to 300 s for it']]);
  });

  it('of an archive wait for another apt, too', () => {
    sendArchive();
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('sleep', `: > ${root.at('free')}`);
    root.standIn('dpkg', 'echo "dpkg: error: dpkg frontend lock was locked by another process with pid 7" >&2; exit 2');
    root.standIn(
      'apt-get',
      `[ "$1" = update ] || [ -e ${root.at('free')} ] || ` +
        '{ echo "E: Unable to lock directory /var/cache/apt/archives/" >&2; exit 100; }',
    );
    const { exitCode, output } = root.run([archived]);
    expect([exitCode, output]).toEqual([0, ['kubewright: another apt is running, waiting up to 300 s for it']]);
  });

  it('whose half-done installation cannot be ended: the step fails', () => {
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('dpkg', 'exit 2');
    root.standIn('apt-get', 'exit 100');
    expect(root.run([packages]).exitCode).toBe(2);
  });

  it('that cannot be had at all: the step fails', () => {
    root.standIn('dpkg-query', 'exit 1');
    root.standIn('dpkg');
    root.standIn('apt-get', '[ "$1" = update ] || exit 100');
    expect(root.run([packages]).exitCode).toBe(100);
  });
});
