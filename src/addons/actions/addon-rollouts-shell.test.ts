import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { OWN_WARNING } from '../../util/own-words.ts';
import { AWAIT_COREDNS } from './addon-rollouts-shell.ts';

describe('the wait for CoreDNS', () => {
  /** `named`: what kubectl does when it is asked for the workload. */
  const said = (rollout: string, named: string): string =>
    execFileSync(
      'sh',
      ['-euc', `kubectl() { case "$*" in *' rollout '*) ${rollout} ;; *) ${named} ;; esac; }\n${AWAIT_COREDNS}`],
      { encoding: 'utf8' },
    );

  it.each([
    ['the pods are not ready', 'echo workload'],
    ['the API does not answer', 'return 1'],
  ])('ends with a warning if %s', (_, named) => {
    const line = said('return 1', named);
    expect(line.startsWith(OWN_WARNING)).toBe(true);
    expect(line).toContain('CoreDNS');
  });

  it('says nothing if the pods are ready', () => expect(said(':', 'echo workload')).toBe(''));
  it('says nothing if the user has removed the workload', () => expect(said('return 1', ':')).toBe(''));
});
