import { afterEach, beforeEach, expect, it } from 'vitest';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Action } from '../action.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
const BOOT_ID = 'boot-1';

function put(path: string, text = ''): void {
  mkdirSync(dirname(root.at(path)), { recursive: true });
  writeFileSync(root.at(path), text);
}

beforeEach(() => {
  root = new FakeRoot();
  root.moves('/run/kubewright', '/run/reboot-required', '/boot');
  for (const name of ['systemd-run', 'rpm']) root.standIn(name);
  put('calls');
  put('/proc/sys/kernel/random/boot_id', `${BOOT_ID}\n`);
  put('/run/kubewright/lock');
});
afterEach(() => root.remove());

function reboots(action: Action): boolean {
  expect(root.run([{ role: 'means', action }]).exitCode).toBe(0);
  return root.calls().some((call) => call.startsWith('systemd-run'));
}

const optional: Action = { kind: 'reboot', bootId: BOOT_ID, isOptional: true };

it('reboots once', () => {
  expect(reboots({ kind: 'reboot', bootId: 'boot-0' })).toBe(false);
  expect(reboots({ kind: 'reboot', bootId: BOOT_ID })).toBe(true);
  expect(readFileSync(root.at('/run/kubewright/rebooting'), 'utf8')).toBe('');
});

it.each<readonly [string, () => void, boolean]>([
  ['nothing', () => undefined, false],
  ['the marker of Debian', () => put('/run/reboot-required'), true],
  ['a kernel that came after the boot', () => put('/boot/vmlinuz-6.1.0-99-amd64'), true],
  ['an RPM from before the boot', () => root.standIn('rpm', 'echo 1000 glibc; echo package dbus is not installed; exit 1'), false],
  ['an RPM that came after the boot', () => root.standIn('rpm', 'echo "$(date +%s) glibc"'), true],
])('follows what the system asks for, with %s', (_what, prepare, isDue) => {
  prepare();
  expect(reboots(optional)).toBe(isDue);
});
