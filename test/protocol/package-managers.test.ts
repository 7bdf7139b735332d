import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import type { PackagesAction } from '../../src/actions/kinds/packages.ts';
import { inRoot, prepareApt, prepareDnf, type TestPackage } from '../../src/actions/testing/package-root.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { OWN_WARNING } from '../../src/util/own-words.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { packagesShell, parsePackages } from '../../src/facts/probes/packages.ts';
import { parseOsUpdates, UPDATES_SCRIPTS, type PackageManager } from '../../src/facts/machine/os-updates.ts';

const PACKAGES: readonly TestPackage[] = [
  { name: 'openssl', version: 1 },
  { name: 'openssl-libs', version: 1 },
  { name: 'openssh-server', version: 1 },
  { name: 'ntp', version: 1 },
  { name: 'openssl', version: 2, needs: 'openssl-libs' },
  { name: 'openssl-libs', version: 2 },
  { name: 'openssh-server', version: 2 },
  { name: 'socat', version: 2 },
  { name: 'haproxy', version: 2, needs: 'openssl-libs' },
  { name: 'chrony', version: 2, replaces: 'ntp' },
];

let root: FakeRoot;
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

function run(action: Action, expectedExit = 0): readonly string[] {
  const { exitCode, output } = root.run([{ role: 'goal', action }]);
  expect({ exitCode, said: exitCode === expectedExit ? [] : output }).toEqual({ exitCode: expectedExit, said: [] });
  return output;
}

const warningsOf = (output: readonly string[]): readonly string[] =>
  output.filter((line) => line.startsWith(OWN_WARNING)).map((line) => line.slice(OWN_WARNING.length));

const byApt = (...names: string[]): PackagesAction => ({ kind: 'packages', manager: 'apt', names, keepOff: [] });
const byDnf = (...names: string[]): PackagesAction => ({ ...byApt(...names), manager: 'dnf' });
const atVersion2 = (query: string): string => inRoot(root, `${query} | sed -n 's/\\t2$//p' | sort | xargs`).trim();

/** Runs the script with the programs of the root. */
function listUpdates(manager: PackageManager): readonly string[] {
  const script = UPDATES_SCRIPTS[manager].replace('PATH=', `PATH=${root.at('bin')}:`);
  return parseOsUpdates(manager, inRoot(root, `set +e\n${script}`)).packages.map(({ name }) => name);
}

describe('the real apt', () => {
  beforeEach(() => prepareApt(root, PACKAGES));
  const newPackages = (): string => atVersion2('dpkg-query -W');

  it.each(['install', 'hold'])('leaves an installed package alone that is marked "%s"', (mark) => {
    inRoot(root, `echo openssl ${mark} | dpkg --set-selections`);
    expect(warningsOf(run(byApt('openssl', 'socat')))).toEqual([]);
    expect(run(byApt('openssl', 'socat'))).toEqual([]);
    expect(newPackages()).toBe('socat');
  });

  it('lists updates only if it has a source', () => {
    expect(listUpdates('apt')).toContain('openssl');
    inRoot(root, "sed -i 's/^deb /deb-src /' system/etc/apt/sources.list");
    expect(() => listUpdates('apt')).toThrow('apt has no package source');
    inRoot(root, 'rm system/etc/apt/sources.list');
    expect(() => listUpdates('apt')).toThrow('apt has no package source');
  });

  it('takes only missing packages from a bundle', () => {
    const from = { artifact: 'host-packages', sha256: sha256('archive'), sizeBytes: 7 };
    inRoot(root, `mkdir state/blobs; tar -cf state/blobs/${from.sha256} -C v2 .`);
    run({ ...byApt('openssl', 'socat'), from });
    expect(newPackages()).toBe('socat');
  });

  it('changes only what missing packages need, names it, and keeps an edited file', () => {
    inRoot(root, 'echo mine > system/etc/openssl-libs.conf');
    expect(warningsOf(run(byApt('openssl', 'haproxy', 'chrony')))).toEqual([
      'the installation removed package ntp 1',
      'the installation changed package openssl-libs from 1 to 2',
    ]);
    expect(newPackages()).toBe('chrony haproxy openssl-libs');
    expect(root.read('system/etc/openssl-libs.conf')).toBe('mine\n');
  });

  it('completes an interrupted installation without a question', () => {
    inRoot(root, 'echo mine > system/etc/openssl-libs.conf; dpkg --unpack v2/openssl-libs.deb v2/socat.deb');
    run(byApt('socat'));
    expect(inRoot(root, "dpkg-query -W -f '${db:Status-Status}\\n' | sort -u")).toBe('installed\n');
  });

  it.each([
    ['failed its test before', 'exit 255'],
    [
      'waits for its socket afterwards',
      '! dpkg-query -W socat || { echo Missing privilege separation directory: /run/sshd; exit 255; }',
    ],
  ])('accepts an sshd that %s', (_name, shell) => {
    root.standIn('sshd', shell);
    run(byApt('socat'));
    expect(root.calls()).toContain('sshd -t');
  });
});

describe('the real dnf', () => {
  beforeEach(() => {
    prepareDnf(root, PACKAGES);
    const versions = "$(rpm -q --qf '%{VERSION}' openssl-libs openssh-server)";
    root.standIn('sshd', `[ "${versions}" != 21 ] || { echo OpenSSL version mismatch >&2; exit 255; }`);
  });
  const newPackages = (): string => atVersion2("rpm -qa --qf '%{NAME}\\t%{VERSION}\\n'");

  it('lists updates only if it has a source', () => {
    expect(listUpdates('dnf')).toContain('openssl.noarch');
    inRoot(root, 'echo enabled=0 >> dnf.conf');
    expect(() => listUpdates('dnf')).toThrow('dnf has no package source');
  });

  it('finds a package by its name with a version, as kernel modules have it', () => {
    const found = inRoot(root, `set +e; ${packagesShell(['ntp-1-1.noarch', 'ntp-2-1.noarch'])}; :`);
    expect(parsePackages(found)).toEqual({ 'ntp-1-1.noarch': '1-1' });
    run(byDnf('ntp-1-1.noarch'));
    expect(root.calls().filter((call) => call.startsWith('dnf'))).toEqual([]);
  });

  it('leaves installed packages alone', () => {
    expect(warningsOf(run(byDnf('openssl', 'socat')))).toEqual([]);
    expect(run(byDnf('openssl', 'socat'))).toEqual([]);
    expect(newPackages()).toBe('socat');
  });

  it.each(['True', 'False'])('upgrades OpenSSH together with OpenSSL, and names each change: best=%s', (best) => {
    inRoot(root, `sed -i s/best=True/best=${best}/ dnf.conf`);
    expect(warningsOf(run(byDnf('openssl', 'haproxy', 'chrony')))).toEqual([
      'the installation removed package ntp.noarch 1-1',
      'the installation changed package openssh-server.noarch from 1-1 to 2-1',
      'the installation changed package openssl-libs.noarch from 1-1 to 2-1',
    ]);
    expect(newPackages()).toBe('chrony haproxy openssh-server openssl-libs');
    expect(root.calls().filter((call) => call.startsWith('dnf install -y'))).toHaveLength(1);
  });

  it.each<Action>([
    byDnf('haproxy'),
    { kind: 'updates-installed', manager: 'dnf', packages: [{ name: 'openssl-libs.noarch', to: '2-1' }] },
  ])('fails if $kind breaks sshd', (action) => {
    inRoot(root, "echo 'exclude=openssh*' >> dnf.conf");
    expect(run(action, 1).join('\n')).toContain('sshd -t fails since the packages changed: OpenSSL version mismatch');
  });
});
