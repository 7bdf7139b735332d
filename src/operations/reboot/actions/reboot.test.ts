import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';

/**
 * Each question takes a minute and gets the next answer. Without one, the API server rejects the connection.
 * The kubelet starts after the first question.
 */
function awaitKubelet(...answers: readonly string[]) {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  mkdirSync(root.at('proc/sys/kernel/random'), { recursive: true });
  writeFileSync(root.at('proc/sys/kernel/random/boot_id'), 'new\n');
  writeFileSync(root.at('answers'), `${answers.join('\n')}\n`);
  const asked = `$(grep -c ^kubectl ${root.at('calls')})`;
  root.standIn('sleep');
  root.standIn('date', `echo $((60 * ${asked}))`);
  root.standIn('journalctl', 'echo E0102 etcd does not start');
  root.standIn('systemctl', `[ ${asked} -gt 1 ] || { echo inactive; exit 3; }; echo active`);
  root.standIn(
    'kubectl',
    `sed -n "${asked}p" ${root.at('answers')} | grep . || { echo 'connection refused' >&2; exit 1; }`,
  );
  const { exitCode, output } = root.run([
    { role: 'means', action: { kind: 'kubelet-back', node: 'cp-1', deadlineSeconds: 300 } },
  ]);
  return { exitCode, said: output.map((line) => line.replace(/^.*?waiting for /, '')) };
}

it('waits until the kubelet of this boot is Ready, and says how far the node is', () =>
  expect(
    awaitKubelet(
      '',
      '',
      'old True kubelet is posting ready status',
      'new False runtime is down',
      'new True kubelet is posting ready status',
    ),
  ).toEqual({
    exitCode: 0,
    said: [
      'kubelet.service, which is inactive',
      'an API server to answer',
      'the kubelet to report this boot',
      'the kubelet to be Ready: runtime is down',
    ],
  }));

it('fails with the messages of kubectl and the kubelet', () => {
  const { exitCode, said } = awaitKubelet();
  expect([exitCode, ...said.slice(-3)]).toEqual([
    1,
    'connection refused',
    'E0102 etcd does not start',
    'the last wait was for an API server to answer',
  ]);
});
