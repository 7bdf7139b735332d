import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { OWN_WARNING } from '../../util/own-words.ts';
import { AWAIT_COREDNS, AWAIT_KUBE_PROXY } from './addon-rollouts-shell.ts';

describe.each([
  ['CoreDNS', AWAIT_COREDNS],
  ['kube-proxy', AWAIT_KUBE_PROXY],
])('the wait for %s', (name, shell) => {
  /** `named`: what kubectl does when it is asked for the workload. */
  const said = (rollout: string, named: string): string =>
    execFileSync(
      'sh',
      ['-euc', `kubectl() { case "$*" in *' rollout '*) ${rollout} ;; *) ${named} ;; esac; }\n${shell}`],
      { encoding: 'utf8' },
    );

  it.each([
    ['the pods are not ready', 'echo workload'],
    ['the API does not answer', 'return 1'],
  ])('ends with a warning if %s', (_, named) => {
    const line = said('return 1', named);
    expect(line.startsWith(OWN_WARNING)).toBe(true);
    expect(line).toContain(name);
  });

  it('says nothing if the pods are ready', () => expect(said(':', 'echo workload')).toBe(''));
  it('says nothing if the user has removed the workload', () => expect(said('return 1', ':')).toBe(''));
});
