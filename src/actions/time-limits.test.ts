import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { SNAPSHOT_SHELL } from '../shell/snapshot-shell.ts';
import { FACTOR_VARIABLE } from '../shell/time-limit.ts';
import { compileActions } from './compile.ts';
import { kindOf } from './kinds.ts';
import { actionExamples } from './testing/action-examples.ts';

/** Limits of kubectl, etcdctl, curl, `timeout` and loops that are plain numbers. One second means "do not wait". */
const FIXED_LIMIT =
  /(?:--(?:request-|command-|dial-)?timeout=(?!1s)|--max-time |(?<![-\w])timeout |end=\$\(\(\$\(date \+%s\) \+ )\d+/g;

/** The wait for another apt is that of the package manager, which keeps its limits. */
const examples = actionExamples.filter(({ kind }) => kind !== 'packages' && kind !== 'updates-installed');

it.each(examples.map((action) => [action.kind, action] as const))(
  'the factor applies to the time limits of %s, and does not show in a plan',
  (_kind, action) => {
    const kind = kindOf(action);
    // The service for snapshots has the same shell in a file, which must not change.
    const shared = new Set(SNAPSHOT_SHELL.split('\n'));
    const lines = kind.script().shell.split('\n');
    expect(lines.filter((line) => !shared.has(line)).flatMap((line) => line.match(FIXED_LIMIT) ?? [])).toEqual([]);
    expect(JSON.stringify(kind.details())).not.toContain(FACTOR_VARIABLE);
  },
);

it('kw_until waits as many times longer as the factor says', () => {
  // Each look at this clock moves it by ten seconds.
  const script = `${compileActions([]).script}
date() { read -r now < "$clock"; echo $((now + 10)) | tee "$clock"; }; \
sleep() { :; }; never() { tries=$((tries + 1)); false; }
clock=$(mktemp); echo 0 > "$clock"; tries=0; kw_until 60 nothing never > /dev/null; rm "$clock"; echo "$tries"`;
  const triesWith = (env: Readonly<Record<string, string>>): number =>
    Number(execFileSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' }));
  expect([triesWith({}), triesWith({ [FACTOR_VARIABLE]: '3' })]).toEqual([6, 18]);
});
