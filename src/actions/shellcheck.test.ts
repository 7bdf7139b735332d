import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Action, ActionKind } from './action.ts';
import { compileActions } from './compile.ts';
import { actionKinds } from './kinds.ts';
import { actionExamples } from './testing/action-examples.ts';
import { anyAction } from './testing/any-action.ts';
import { findingsIn } from './testing/shellcheck.ts';

const TIMEOUT_MS = 180_000;

const compiled = (actions: readonly Action[]): string =>
  compileActions(actions.map((action) => ({ role: 'means', action }))).script;

const PRELUDE = compiled([]);

/** Stands for the prelude, which is checked once. In front of every kind, it would take most of the time. */
const PRELUDE_VARIABLES = [...new Set(PRELUDE.match(/(?<=\s)[a-z]\w*=/g))].map((name) => `${name}''`).join(' ');

async function scriptOf(kind: ActionKind): Promise<string> {
  const examples = actionExamples.filter((action) => action.kind === kind);
  const actions = examples.length > 0 ? examples : await fc.sample(anyAction(kind), { numRuns: 1, seed: 1 });
  return PRELUDE_VARIABLES + compiled(actions).slice(PRELUDE.length);
}

describe('shellcheck', { timeout: TIMEOUT_MS }, () => {
  it('finds nothing in the prelude and in the script of every kind', async () => {
    const scripts = Object.fromEntries(
      await Promise.all(actionKinds.map(async (kind) => [kind, await scriptOf(kind)] as const)),
    );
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
  ])('finds %s', async (_what, line, code) => {
    expect(findingsIn({ mutant: `${await scriptOf('absent')}\n${line}` })).toEqual([expect.stringMatching(code)]);
  });
});
