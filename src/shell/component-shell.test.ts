import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { LAST_ERROR_SHELL } from './component-shell.ts';

it.each([
  ['a panic, not its stack', ['panic: tocommit(9) is out of range', 'goroutine 1', 'raft/node.go:287 error'], 0],
  ['an error of klog', ['E1231 10:00:00.0 1 run.go:72] no such file', 'I1231 10:00:01.0 1 main.go:9] bye'], 0],
  [
    'a warning, not a remark with the word error',
    ['level=warning error="invalid database"', 'level=info error=skip'],
    0,
  ],
  ['the last line if there is no error', ['one', 'two', ''], 1],
])('quotes %s', (_case, lines, index) => {
  const input = lines.join('\n');
  const said = execFileSync('/bin/sh', ['-c', `${LAST_ERROR_SHELL}\nkw_last_error`], { input, encoding: 'utf8' });
  expect(said).toBe(`${lines[index]}\n`);
});
