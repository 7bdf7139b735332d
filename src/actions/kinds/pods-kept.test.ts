import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

const BEFORE = 'u1 shop/web Running -\nu2 shop/db Running -\nu3 shop/job Running -\nu4 shop/old Failed OutOfcpu\n';

/** The kubelet reports `after` only at the third request. Until then, the token of shop/db is the old one. */
function restart(after: string, expected: readonly string[] = [], log = '', logExitCode = 0, failsFrom = 99) {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves('/etc/systemd');
  mkdirSync(dirname(root.at(KUBELET_DROP_IN)), { recursive: true });
  writeFileSync(root.at(KUBELET_DROP_IN), `ExecStart=kubelet --root-dir=${root.at('data')}\n`);
  const volume = root.at('data/pods/u2/volumes/kubernetes.io~projected/kube-api-access-x');
  mkdirSync(volume, { recursive: true });
  writeFileSync(`${volume}/..data`, '');
  utimesSync(`${volume}/..data`, 1, 1);
  writeFileSync(root.at('before'), BEFORE);
  writeFileSync(root.at('after'), after);
  writeFileSync(root.at('log'), log);
  root.standIn('journalctl', `cat ${root.at('log')}; exit ${logExitCode}`);
  root.standIn('sleep');
  // Each look at the clock takes five seconds.
  root.standIn('date', `echo $(($(grep -c ^date ${root.at('calls')}) * 5))`);
  root.standIn(
    'kubectl',
    `[ "$(grep -c ^kubectl ${root.at('calls')})" -lt ${failsFrom} ] || { echo 'deadline exceeded' >&2; exit 1; }\n` +
      `if [ "$(grep -c ^kubectl ${root.at('calls')})" -lt 3 ]; then cat ${root.at('before')}; ` +
      `else cat ${root.at('after')}; touch -d tomorrow '${volume}/..data'; fi`,
  );
  return root.run([
    { role: 'means', action: { kind: 'pods-noted', node: 'w-1' } },
    { role: 'means', action: { kind: 'pods-kept', node: 'w-1', expected } },
  ]);
}

const LOST = BEFORE.replace('shop/db Running -', 'shop/db Failed OutOfcpu');

it('fails and names a pod that the kubelet ends only after it is Ready', () => {
  expect(restart(LOST)).toMatchObject({
    exitCode: 1,
    output: [expect.stringContaining('the kubelet of w-1 ended these pods'), 'shop/db (OutOfcpu)'],
  });
});

const REPLACED = BEFORE.replace('u2 shop/db Running', 'u9 shop/db Pending');
const denied = (uid: string): string =>
  `I0101 00:00:00.1 7 allocation_manager.go:619] "Pod admission denied" podUID="${uid}" ` +
  'pod="shop/db" reason="UnexpectedAdmissionError" message="Allocate failed"\n';

it.each([
  ['UnexpectedAdmissionError', denied('u2')],
  [
    'OutOfcpu',
    '{"msg":"Pod admission denied","podUID":"u2","pod":{"name":"db","namespace":"shop"},"reason":"OutOfcpu"}\n',
  ],
  ['Preempting', 'I0101 00:00:00.1 7 preemption.go:127] "Pod evicted successfully" pod="shop/db"\n'],
])('names a pod that its controller has deleted after the kubelet ended it: %s (kubernetes#133382)', (reason, log) => {
  expect(restart(REPLACED, [], log)).toMatchObject({
    exitCode: 1,
    output: [expect.any(String), `shop/db (${reason})`],
  });
  expect(restart(REPLACED, ['shop/db'], log)).toMatchObject({ exitCode: 0, output: [] });
});

it('accepts a pod that its owner has replaced, and one that runs on after a denied resize', () => {
  expect(restart(REPLACED, [], denied('u9') + denied('u1'))).toMatchObject({ exitCode: 0, output: [] });
});

it.each([
  ['fails', 'Started kubelet.service\n', 1],
  ['has no lines', '', 0],
])('warns of a pod that is gone if journalctl %s', (_what, log, exitCode) => {
  const warning =
    `${OWN_WARNING}journalctl shows no log of the kubelet of w-1, ` +
    'so kubewright does not know whether it ended these pods: shop/db';
  expect(restart(REPLACED, [], log, exitCode)).toMatchObject({ exitCode: 0, output: [warning] });
  expect(restart(REPLACED, ['shop/db'], log, exitCode)).toMatchObject({ exitCode: 0, output: [] });
});

it('accepts an allowed loss, and pods that fail by themselves', () => {
  expect(restart(LOST.replace('shop/job Running', 'shop/job Failed'), ['shop/db'])).toMatchObject({
    exitCode: 0,
    output: [],
  });
});

it('does not blame the kubelet for a pod that has reached its own deadline', () => {
  expect(restart(BEFORE.replace('shop/job Running -', 'shop/job Failed DeadlineExceeded'))).toMatchObject({
    exitCode: 0,
    output: [],
  });
});

it.each([
  ['before', 1, /could not be listed, so kubewright will not know .*: deadline exceeded$/],
  ['after', 2, /did not see the kubelet of w-1 admit all its pods again in time/],
])('warns if the pods cannot be listed %s the restart', (_when, failsFrom, words) => {
  const { exitCode, output } = restart(LOST, [], 'Started\n', 0, failsFrom);
  expect([exitCode, output]).toEqual([0, [expect.stringMatching(words)]]);
  expect(output[0]).toContain(OWN_WARNING);
});
