import { existsSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  // Replaces the API server and its list of pods. A kubelet registers when it starts.
  root.standIn(
    'kubectl',
    [
      `case "$*" in`,
      `*"get node w-1"*) [ -e ${root.at('registered')} ];;`,
      `*"get pods"*) cat ${root.at('pods')};;`,
      `*"delete pod"*) for pod; do :; done; sed -i "/ $pod /d" ${root.at('pods')};;`,
      'esac',
    ].join('\n'),
  );
  root.standIn('systemctl', `[ "$1" != start ] || : > ${root.at('registered')}`);
  writeFileSync(root.at('pods'), 'default web-1 \nkube-system kube-proxy-x \nkube-system kube-scheduler-w-1 file\n');
});
afterEach(() => root.remove());

const register = () =>
  root.run([{ role: 'goal', action: { kind: 'node-registered', node: 'w-1', hasFlannel: false } }]);
const verbs = (): readonly string[] =>
  root.calls().flatMap((call) => /get node|delete pod .*|systemctl .*/.exec(call)?.[0] ?? []);

it('ends the pods of the deleted object before the kubelet is restarted, and none of a manifest', () => {
  const { exitCode, output } = register();
  expect(exitCode, output.join('\n')).toBe(0);
  expect(verbs()).toEqual([
    'get node',
    'delete pod --wait=false --ignore-not-found --namespace default web-1',
    'delete pod --wait=false --ignore-not-found --namespace kube-system kube-proxy-x',
    'systemctl stop kubelet.service',
    'systemctl start kubelet.service',
    'get node',
  ]);
});

it('leaves a node alone that has registered since the plan was made', () => {
  writeFileSync(root.at('registered'), '');
  expect(register().exitCode).toBe(0);
  expect(verbs()).toEqual(['get node']);
  expect(existsSync(root.at('pods'))).toBe(true);
});
