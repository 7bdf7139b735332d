import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Action } from '../action.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  writeFileSync(root.at('now'), '1000');
  // A clock on which each pause takes a minute.
  root.standIn('sleep', `echo $(($(cat ${root.at('now')}) + 60)) > ${root.at('now')}`);
  root.standIn(
    'date',
    `case $1 in -d) echo $(($(cat ${root.at('now')}) - $2)) ;; ` +
      `+%s) cat ${root.at('now')} ;; *) exec /bin/date "$@" ;; esac`,
  );
});
afterEach(() => root.remove());

const WELL = { leaseAge: '3', ready: 'True', pods: "echo 'kube-system|DaemonSet|kube-proxy|kube-proxy-a|True||True|'" };
const withPod = (line: string): typeof WELL => ({ ...WELL, pods: `${WELL.pods}; echo '${line}'` });
const MARKED = withPod('shop|ReplicaSet|web|web-1|False||True|');
const STARTING = withPod('kube-system|DaemonSet|kube-proxy|kube-proxy-b||||');
const NO_API = { ...WELL, pods: 'echo connection refused >&2; exit 1' };

const workloads = ['kube-system/DaemonSet/kube-proxy'];
const afterRestart = { kind: 'node-reporting', node: 'cp-2', workloads } as const;
const afterJoin = { kind: 'daemon-pods-ready', node: 'cp-2', workloads, deadlineSeconds: 120 } as const;

/** Runs the action while the API gives these answers, and `later` after the first pause. */
function run(action: Action, first: typeof WELL, later = first) {
  const answers = ({ leaseAge, ready, pods }: typeof WELL): string =>
    `case "$*" in *' lease '*) echo '${leaseAge}' ;; *' node '*) echo ${ready} ;; *) ${pods} ;; esac`;
  root.standIn(
    'kubectl',
    `if [ "$(cat ${root.at('now')})" = 1000 ]; then ${answers(first)}; else ${answers(later)}; fi`,
  );
  const { exitCode, output } = root.run([{ role: 'means', action }], {});
  return { exitCode, said: output.join('\n'), pauses: root.calls().filter((call) => call.startsWith('sleep')).length };
}

describe.each([afterRestart, afterJoin])('$kind', (action) => {
  it.each([
    ['all is well', WELL],
    ['the DaemonSet has no pod there', { ...WELL, pods: ':' }],
    ['a pod fails its own check', withPod('shop|ReplicaSet|web|web-1|False|ContainersNotReady|False|')],
    ['a pod waits for its readiness gate', withPod('shop|ReplicaSet|web|web-1|False|ReadinessGatesNotReady|True|')],
    [
      'a pod of another DaemonSet is not Ready',
      withPod('shop|DaemonSet|kube-proxy|logs-a|False|ContainersNotReady|False|'),
    ],
    [
      'a pod of a DaemonSet with a shorter name is not Ready',
      withPod('kube-system|DaemonSet|kube|kube-a|False|ContainersNotReady|False|'),
    ],
    [
      'a pod is being deleted',
      withPod('kube-system|DaemonSet|kube-proxy|kube-proxy-b|False||True|2026-12-26T06:00:00Z'),
    ],
  ])('does not wait if %s', (_, state) => expect(run(action, state)).toEqual({ exitCode: 0, said: '', pauses: 0 }));

  it.each([
    ['the kubelet has not reported its pods again', MARKED],
    ['a pod of the network starts', STARTING],
    ['the API does not answer', NO_API],
  ])('waits while %s', (_, state) => expect(run(action, state, WELL)).toEqual({ exitCode: 0, said: '', pauses: 1 }));

  it('accepts a node whose clock is behind, once it has renewed its lease', () =>
    expect(run(action, { ...WELL, leaseAge: '25' }, { ...WELL, leaseAge: '24' })).toEqual({
      exitCode: 0,
      said: '',
      pauses: 1,
    }));

  it.each([
    [{ ...WELL, leaseAge: '25' }, 'cp-2: its kubelet does not report to its API server.'],
    [{ ...WELL, leaseAge: '' }, 'cp-2: its kubelet does not report to its API server.'],
    [{ ...WELL, ready: 'Unknown' }, 'cp-2: it is not Ready.'],
    [MARKED, 'cp-2: its kubelet has not reported these pods as Ready again: shop/web-1.'],
    [STARTING, 'these pods are not Ready: kube-system/kube-proxy-b.'],
    [NO_API, 'connection refused'],
  ])('fails with the cause: %j', (state, cause) =>
    expect(run(action, state)).toMatchObject({ exitCode: 1, said: expect.stringContaining(cause) as string }),
  );
});

it('only warns of the cause if the work must go on', () =>
  expect(run({ ...afterRestart, goesOn: true }, MARKED)).toMatchObject({
    exitCode: 0,
    said: expect.stringMatching(/^kubewright: warning: cp-2: .*shop\/web-1/m) as string,
  }));
