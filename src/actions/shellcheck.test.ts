import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Action, ActionKind } from './action.ts';
import { compileActions } from './compile.ts';
import { actionKinds } from './kinds.ts';
import { actionExamples } from './testing/action-examples.ts';
import { anyAction } from './testing/any-action.ts';

const TIMEOUT_MS = 180_000;
const isInstalled = spawnSync('shellcheck', ['--version']).status === 0;

const IGNORED: Readonly<Record<string, string>> = {
  SC1007: '`name= other=1` sets an empty variable',
  SC1090: '`shellFile` puts other shell in the place of `. "$NAME"`',
  SC2034: 'variables that seem unused are read by the functions of the prelude',
  SC2043: 'a compiled list may have one word',
  SC2120: 'only some values of an action pass arguments to its functions',
  SC2174: 'the mode of `mkdir -p -m` is meant for the last folder',
  SC2194: 'a compiled list is a constant',
  SC3013: 'dash and bash both have `-nt`',
};

/** Commands that want the output of another command as several words. */
const SPLITS_ON_PURPOSE = /SC2046: .* In: .*(set --|crictl stop) \$\(/;

const compiled = (actions: readonly Action[]): string =>
  compileActions(actions.map((action) => ({ role: 'means', action }))).script;

const PRELUDE = compiled([]);

/** Stands for the prelude, which is checked once. In front of every kind, it would take most of the time. */
const PRELUDE_VARIABLES = [...new Set(PRELUDE.match(/(?<=\s)[a-z]\w*=/g))].map((name) => `${name}''`).join(' ');

function scriptOf(kind: ActionKind): string {
  const examples = actionExamples.filter((action) => action.kind === kind);
  const actions = examples.length > 0 ? examples : fc.sample(anyAction(kind), { numRuns: 1, seed: 1 });
  return PRELUDE_VARIABLES + compiled(actions).slice(PRELUDE.length);
}

interface Comment {
  readonly file: string;
  readonly line: number;
  readonly code: number;
  readonly message: string;
}

/** Warnings and errors, each with its line. One process reads all scripts. */
function findingsIn(scripts: Readonly<Record<string, string>>): readonly string[] {
  const cwd = mkdtempSync(join(tmpdir(), 'kubewright-shellcheck-'));
  try {
    for (const [name, script] of Object.entries(scripts)) writeFileSync(join(cwd, name), script);
    const flags = [
      '--norc',
      '--shell=sh',
      '--severity=warning',
      '--format=json',
      `--exclude=${Object.keys(IGNORED).join(',')}`,
    ];
    const { stdout, stderr } = spawnSync('shellcheck', [...flags, ...Object.keys(scripts)], { cwd, encoding: 'utf8' });
    expect(stderr).toBe('');
    return (JSON.parse(stdout) as readonly Comment[])
      .map(
        ({ file, line, code, message }) => `${file}: SC${code}: ${message} In: ${scripts[file]?.split('\n')[line - 1]}`,
      )
      .filter((finding) => !SPLITS_ON_PURPOSE.test(finding));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

describe.runIf(isInstalled)('shellcheck', { timeout: TIMEOUT_MS }, () => {
  it('finds nothing in the prelude and in the script of every kind', () => {
    const scripts = Object.fromEntries(actionKinds.map((kind) => [kind, scriptOf(kind)]));
    expect(findingsIn({ prelude: PRELUDE, ...scripts })).toEqual([]);
  });

  it('finds nothing in any file of shell', () => {
    const sources = join(import.meta.dirname, '..');
    const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.sh'));
    const scripts = files.map((path) => [path.replaceAll('/', '.'), readFileSync(join(sources, path), 'utf8')]);
    expect(files).toContain('shell/ledger.sh');
    // A file shares its variables with the rest of its script, and passes arguments to the shell that it takes in.
    const findings = findingsIn(Object.fromEntries(scripts) as Record<string, string>);
    expect(findings.filter((finding) => !/SC2154|SC2240/.test(finding))).toEqual([]);
  });

  it.each([
    ['a misspelt variable', 'echo "$kw_hsahed"', /SC215[34]/],
    ['syntax that only bash knows', '[[ -f /etc/hosts ]]', /SC3010/],
  ])('finds %s', (_what, line, code) => {
    expect(findingsIn({ mutant: `${scriptOf('absent')}\n${line}` })).toEqual([expect.stringMatching(code)]);
  });
});
