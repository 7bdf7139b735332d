import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

const LATE = 'error: deployment "coredns" exceeded its progress deadline';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
});
afterEach(() => root.remove());

/** Waits for 30 s on a clock that advances by 10 s with each question. `$n` is the number of questions so far. */
function awaitRollout(status: string) {
  const count = `n=$(grep -c ' rollout status ' ${root.at('calls')})`;
  root.standIn('sleep');
  root.standIn('date', `${count}; echo $((1000 + 10 * n))`);
  root.standIn('kubectl', `case "$*" in *' rollout status '*) ${count}; ${status} ;; esac`);
  const { exitCode } = root.run([
    { role: 'goal', action: { kind: 'rolled-out', workload: 'kube-system/Deployment/coredns', deadlineSeconds: 30 } },
  ]);
  return { exitCode, limits: root.calls().flatMap((call) => /--timeout=(\S+)/.exec(call)?.[1] ?? []) };
}

it('waits for a replica that had no node for more than ten minutes', () =>
  expect(awaitRollout(`[ "$n" -gt 1 ] || { echo '${LATE}' >&2; exit 1; }`)).toEqual({
    exitCode: 0,
    limits: ['30s', '20s'],
  }));

it('gives up such a replica at its own limit', () =>
  expect(awaitRollout(`echo '${LATE}' >&2; exit 1`)).toEqual({ exitCode: 1, limits: ['30s', '20s', '10s'] }));

it('fails at once for another error', () =>
  expect(awaitRollout('echo NotFound >&2; exit 1')).toEqual({ exitCode: 1, limits: ['30s'] }));
