import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  writeFileSync(root.at('now'), '1000');
  // A clock on which each pause takes a minute.
  root.standIn('sleep', `echo $(($(cat ${root.at('now')}) + 60)) > ${root.at('now')}`);
  root.standIn('date', `case $1 in +%s) cat ${root.at('now')} ;; *) exec /bin/date "$@" ;; esac`);
});
afterEach(() => root.remove());

const READY = "echo 'kube-system|DaemonSet|kube-proxy|kube-proxy-a|True|'";
const STARTING = "echo 'kube-system|DaemonSet|kube-proxy|kube-proxy-b||'";

/** Runs the action. kubectl runs `first`, and `later` after the first pause. */
function run(first: string, later = first) {
  root.standIn('kubectl', `if [ "$(cat ${root.at('now')})" = 1000 ]; then ${first}; else ${later}; fi`);
  const action = { kind: 'daemon-pods-ready', node: 'w-2', workloads: ['kube-system/DaemonSet/kube-proxy'], deadlineSeconds: 120 } as const;
  const { exitCode, output } = root.run([{ role: 'means', action }], {});
  return { exitCode, said: output.join('\n'), pauses: root.calls().filter((call) => call.startsWith('sleep')).length };
}

it.each([
  ['the pods are Ready', READY],
  ['the DaemonSet has no pod there', ':'],
  ['a pod of another DaemonSet is not Ready', "echo 'shop|DaemonSet|kube-proxy|logs-a|False|'"],
  ['a pod of a DaemonSet with a shorter name is not Ready', "echo 'kube-system|DaemonSet|kube|kube-a|False|'"],
  ['a pod is being deleted', "echo 'kube-system|DaemonSet|kube-proxy|kube-proxy-b|False|2026-12-26T06:00:00Z'"],
])('does not wait if %s', (_, answer) => expect(run(answer)).toEqual({ exitCode: 0, said: '', pauses: 0 }));

it.each([
  ['a pod starts', STARTING],
  ['the API does not answer', 'exit 1'],
])('waits while %s', (_, answer) => expect(run(answer, READY)).toEqual({ exitCode: 0, said: '', pauses: 1 }));

it.each([
  [STARTING, 'these pods are not Ready: kube-system/kube-proxy-b.'],
  ['echo connection refused >&2; exit 1', 'connection refused'],
])('fails with the cause: %s', (answer, cause) => expect(run(answer)).toMatchObject({ exitCode: 1, said: expect.stringContaining(cause) as string }));
