import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.standIn('sleep');
  root.standIn('du', 'exit 1');
});
afterEach(() => root.remove());

const NO_MEMBERS = 'etcd-join: error creating local etcd static pod manifest file: context deadline exceeded';

/**
 * Joins with a kubeadm that prints this error the first `times` times.
 * Returns the exit code, and the skipped phases of each attempt.
 */
function join(error: string, times: number) {
  root.standIn(
    'kubeadm',
    `[ "$(grep -c '^kubeadm join' ${root.at('calls')})" -gt ${times} ] || ` +
      `{ echo 'error: error execution phase ${error}' >&2; exit 3; }`,
  );
  const { exitCode, output } = root.run(
    [{ role: 'goal', action: { kind: 'kubeadm-join', node: 'w-1', role: 'worker', config: [{ text: 'head' }] } }],
    { head: '' },
  );
  expect(output).toContain(`error: error execution phase ${error}`);
  return {
    exitCode,
    skipped: root
      .calls()
      .flatMap((call) => (call.startsWith('kubeadm join') ? [call.split('--skip-phases=')[1] ?? ''] : [])),
  };
}

it.each([
  [NO_MEMBERS, 'preflight,control-plane-prepare,check-etcd,kubelet-start'],
  ['kubelet-start: cannot get Node "w-1": EOF', 'preflight,control-plane-prepare,check-etcd'],
  ['preflight: unable to fetch the kubeadm-config ConfigMap: failed to get component configs', ''],
])('continues at the phase of one failed request: %s', (error, skipped) => {
  expect(join(error, 1)).toEqual({ exitCode: 0, skipped: ['', skipped] });
});

it('gives up after three attempts, with the exit code of kubeadm', () => {
  expect(join(NO_MEMBERS, 9)).toEqual({ exitCode: 3, skipped: ['', expect.any(String), expect.any(String)] });
});

it.each([
  'preflight: [preflight] Some fatal errors occurred',
  'kubelet-wait-bootstrap: failed while waiting for TLS bootstrap',
])('does not repeat %s', (error) => {
  expect(join(error, 1)).toEqual({ exitCode: 3, skipped: [''] });
});

it('does not repeat a phase in which kubeadm has waited itself', () => {
  root.standIn('date', `if grep -q '^kubeadm join' ${root.at('calls')}; then echo 1120; else echo 1000; fi`);
  expect(join(NO_MEMBERS, 1)).toEqual({ exitCode: 3, skipped: [''] });
});

it.each([
  ['goes on after a learner that needs twenty minutes', '$((100 * n))', 0],
  ['ends with a learner that stands still', '500', 3],
  ['ends at once with a small learner', '1', 3],
])('%s', (_, mib, exitCode) => {
  const count = (calls: string): string => `$(grep -c '^${calls}' ${root.at('calls')})`;
  root.standIn('date', `echo $((120 * ${count('kubeadm join')} + 60 * ${count('etcdctl')}))`);
  root.standIn('du', `n=$((1 + ${count('etcdctl')})); echo "${mib} snap"`);
  root.standIn('etcdctl', `[ ${count('etcdctl')} -gt 20 ]`);
  expect(join(NO_MEMBERS, 1).exitCode).toBe(exitCode);
  expect(root.calls().some((call) => call.startsWith('etcdctl'))).toBe(mib !== '1');
});
