import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  writeFileSync(root.at('now'), '1000');
  // A clock on which each pause takes a minute.
  root.standIn('sleep', `echo $(($(cat ${root.at('now')}) + 60)) > ${root.at('now')}`);
  root.standIn('date', `case $1 in -d) echo $(($(cat ${root.at('now')}) - $2)) ;; +%s) cat ${root.at('now')} ;; *) exec /bin/date "$@" ;; esac`);
});
afterEach(() => root.remove());

const WELL = { leaseAge: '3', ready: 'True', pods: 'kube-system|coredns-1|True||True|' };
const MARKED = { ...WELL, pods: `${WELL.pods}\nshop|web-1|False||True|` };

/** Runs the action while the API gives these answers, and `later` after the first pause. */
function run(first: typeof WELL, { later = first, ...more }: { readonly later?: typeof WELL; readonly goesOn?: true } = {}) {
  const answers = ({ leaseAge, ready, pods }: typeof WELL): string => `case "$*" in *' lease '*) echo '${leaseAge}' ;; *' node '*) echo ${ready} ;; *) echo '${pods}' ;; esac`;
  root.standIn('kubectl', `if [ "$(cat ${root.at('now')})" = 1000 ]; then ${answers(first)}; else ${answers(later)}; fi`);
  const { exitCode, output } = root.run([{ role: 'means', action: { kind: 'node-reporting', node: 'cp-2', ...more } }], {});
  return { exitCode, said: output.join('\n'), pauses: root.calls().filter((call) => call.startsWith('sleep')).length };
}

it.each([
  ['all is well', WELL.pods],
  ['a pod fails its own check', 'shop|web-1|False|ContainersNotReady|False|'],
  ['a pod waits for its readiness gate', 'shop|web-1|False|ReadinessGatesNotReady|True|'],
  ['a pod is being deleted', 'shop|web-1|False||True|2026-12-26T06:00:00Z'],
])('does not wait if %s', (_, pods) => expect(run({ ...WELL, pods })).toEqual({ exitCode: 0, said: '', pauses: 0 }));

it('waits until the kubelet has reported its pods again', () => expect(run(MARKED, { later: WELL })).toEqual({ exitCode: 0, said: '', pauses: 1 }));

it.each([
  [{ ...WELL, leaseAge: '25' }, 'cp-2: its kubelet does not report to its API server.'],
  [{ ...WELL, leaseAge: '' }, 'cp-2: its kubelet does not report to its API server.'],
  [{ ...WELL, ready: 'Unknown' }, 'cp-2: it is not Ready.'],
  [MARKED, 'cp-2: its kubelet has not reported these pods as Ready again: shop/web-1.'],
])('fails with the cause: %j', (state, cause) => expect(run(state)).toMatchObject({ exitCode: 1, said: expect.stringContaining(cause) as string }));

it('only warns of the cause if the work must go on', () =>
  expect(run(MARKED, { goesOn: true })).toMatchObject({ exitCode: 0, said: expect.stringMatching(/^kubewright: warning: cp-2: .*shop\/web-1/m) as string }));
