import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'smol-toml';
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
    { path: main, root: '/data', runtimes: [], invalidLine: 4 },
    { path: dropIn, runtimes: ['kata'] },
  ]);
});

function dropInOf(text: string) {
  const dir = mkdtempSync(join(tmpdir(), 'kw-runtime-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, 'config.toml'), text);
  const { stdout, programs } = tracedShell(RUNTIME_CONFIG.replaceAll('/etc/containerd', dir));
  expect(programs).toEqual(['awk']);
  expect(stdout).not.toContain('hidden');
  return parseRuntimeConfig(stdout)[0];
}

it.each([
  ['this is hidden [', 1],
  ['[auth]\npassword = hidden', 2],
  ['[auth]\npassword = "hidden\nb = 1', 2],
  ['password: "hidden"', 1],
  ['a = 1\n[plugins.cri', 2],
  ['a = 1\nb = [\n"hidden",', 2],
  ['a = ' + '1\nb = """\nhidden', 2],
  ['a =', 1],
])('finds the line of %j that is no TOML', (text, line) => {
  expect(() => parse(text)).toThrow(/Invalid TOML/);
  expect(dropInOf(text)?.invalidLine).toBe(line);
});

it.each([
  '',
  '# it\'s hidden [\r\n\r\nversion = 3 # "\r\n',
  '[ plugins."a]#".\'b\' ] # [\n"a b".c-d = \'hidden\\\'\ne = "hidden\\"#["',
  '[[a]]\nb = [\n  "hidden", # ]\n  [1, 2],\n  { c = true },\n]\nd = { e = [-1.5, inf] }',
  'a = """\nhidden \\""" [\n""""\nb = \'\'\'\nhidden\\\'\'\'\nc = """hidden"""',
  'b = ["""a""", \'c:\\\', "d"]',
  '[a] # hidden\nb = [\n["hidden"]\n]',
  'a = 1979-05-27 07:32:00Z\nb = +1\nc = false\nd = nan\ne = ""\nf = \'\'',
])('takes %j for TOML', (text) => {
  expect(() => parse(text)).not.toThrow();
  expect(dropInOf(text)?.invalidLine).toBeUndefined();
});

it.each([
  ["[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]", 'false # hidden', false],
  ['[plugins."io.containerd.grpc.v1.cri".containerd.runtimes."runc".options]', 'true', true],
  ['[plugins.cri.containerd.runtimes.kata.options]', 'false', undefined],
])('reads the cgroup driver of runc only: %s', (table, value, expected) => {
  expect(dropInOf(`${table}\n  SystemdCgroup = ${value}\n`)?.hasSystemdCgroup).toBe(expected);
});
