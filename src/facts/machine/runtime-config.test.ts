import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { tracedShell } from '../testing/traced-shell.ts';
import { RUNTIME_CONFIG, parseRuntimeConfig } from './runtime-config.ts';

it('reads all files with one program, and leaves their logins on the node', () => {
  const dir = mkdtempSync(join(tmpdir(), 'kw-runtime-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  mkdirSync(join(dir, 'conf.d'));
  const [main, dropIn] = [join(dir, 'config.toml'), join(dir, 'conf.d/a b.toml')];
  writeFileSync(main, 'root = "/data"\n[plugins.auth]\n  password = "hidden"\n  ["hidden", "too"]\n');
  writeFileSync(dropIn, '\t[plugins.cri.containerd.runtimes.kata] # a comment');
  const { stdout, programs } = tracedShell(RUNTIME_CONFIG.replaceAll('/etc/containerd', dir));
  expect(programs).toEqual(['awk']);
  expect(stdout).not.toContain('hidden');
  expect(parseRuntimeConfig(stdout)).toEqual([
    { path: main, root: '/data', runtimes: [] },
    { path: dropIn, runtimes: ['kata'] },
  ]);
});
