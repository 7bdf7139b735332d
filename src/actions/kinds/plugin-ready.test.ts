import { afterEach, beforeEach, expect, it } from 'vitest';
import { useFastClock } from '../testing/fast-clock.ts';
import { FakeRoot } from '../testing/run-compiled.ts';
import type { PluginReadyAction } from './plugin-ready.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  useFastClock(root);
});
afterEach(() => root.remove());

const WELL = {
  installation: '4|v3.31.7|Iptables',
  status: '4|False|AllObjectsAvailable|All Objects Available',
  rollout: '2|2|3|3|3|3|RollingUpdate',
  operator: 'v3.31.7',
  bpf: 'false',
};
type State = Partial<typeof WELL>;

function answers(state: State): string {
  const { installation, status, rollout, operator, bpf } = { ...WELL, ...state };
  return `case "$*" in
  *' installations.'*) echo 'Installation|default|${installation}||||'; echo 'TigeraStatus|calico|1|||${status}' ;;
  *' DaemonSet/calico-node '*) echo '${rollout}|1|0|k8s-app=calico-node,' ;;
  *' nodes '*) echo 'w-1 Ready,SchedulingDisabled' ;;
  *' pods '*) echo 'ReplicaSet|tigera-operator|of-${operator}|Running' ;;
  *' exec '*) echo 'Calico: ${operator}' ;;
  *' daemonset/'*) printf quay.io/calico/node:v3.31.7 ;;
  *' felixconfigurations.'*) printf ${bpf} ;;
  *) exit 1 ;; esac`;
}

/** The API shows the next state after each pause. The last one stays. */
function run(states: readonly State[], more: Partial<PluginReadyAction> = {}) {
  const cases = states.map((state, index) => `${index === states.length - 1 ? '*' : index}) ${answers(state)} ;;`);
  root.standIn('kubectl', `read -r n < ${root.at('round')}; case $n in ${cases.join('\n')} esac`);
  const agents = ['calico-system/DaemonSet/calico-node'];
  const action = { kind: 'plugin-ready', agents, isOperated: true, deadlineSeconds: 100, ...more } as const;
  const { exitCode, output } = root.run([{ role: 'means', action }]);
  return { exitCode, said: output.join('\n'), pauses: Number(root.read('round')) };
}

it.each<[string, State]>([
  ['all is well', {}],
  ['the operator only reports pods', { status: '4|True|PodFailure|x' }],
  ['the user replaces the pods', { rollout: '2|2|3|0|3|3|OnDelete' }],
])('does not wait if %s', (_, state) => expect(run([state])).toEqual({ exitCode: 0, said: '', pauses: 0 }));

it.each<[string, State]>([
  ['has not read its newest settings', { status: '3|True|InvalidConfigurationError|of the earlier settings' }],
  ['the operator reports: Error querying', { status: '4|True|ResourceReadError|Error querying' }],
  ['has not installed Calico v3.32.1', { operator: 'v3.32.1' }],
  ['has not started the rollout', { rollout: '3|2|3|3|3|3|' }],
  ['2 are new and 3 available', { rollout: '2|2|3|2|3|3|' }],
  ['3 are new and 2 available', { rollout: '2|2|3|3|2|3|' }],
  ['has not switched eBPF on', { installation: '4|v3.31.7|BPF' }],
])('waits, and then says "%s"', (words, state) =>
  expect(run([state])).toEqual({ exitCode: 1, said: expect.stringContaining(words) as unknown, pauses: 2 }),
);

it('waits beyond its limit while more nodes get new pods', () => {
  const states = [0, 1, 2, 3, 4].map((updated) => ({ rollout: `2|2|4|${updated}|4|4|` }));
  expect(run(states)).toMatchObject({ exitCode: 0, pauses: 4 });
});

it('follows a rollout that the operator starts after all pods were ready', () => {
  const on = { installation: '4|v3.31.7|BPF', bpf: 'true' };
  const later = [0, 1, 2, 3, 4].map((updated) => ({ ...on, rollout: `3|3|4|${updated}|4|4|` }));
  expect(run([{ ...on, rollout: '2|2|4|4|4|4|' }, ...later], { servesServices: true }).exitCode).toBe(0);
});

const REJECTED = { status: '4|True|InvalidConfigurationError|Invalid Installation provided: a | b' };

it('ends early if the operator keeps rejecting the settings', () =>
  expect(run([REJECTED], { deadlineSeconds: 600 })).toEqual({
    exitCode: 1,
    said: 'the operator rejects the settings: Invalid Installation provided: a | b',
    pauses: 1,
  }));

it('goes on after a rejection that passes', () => expect(run([REJECTED, {}]).exitCode).toBe(0));

it('lets kube-proxy go only after eBPF has been on for a while', () => {
  const installation = '4|v3.31.7|BPF';
  const states = [{ installation }, { installation, bpf: 'true' }];
  expect(run(states, { servesServices: true })).toMatchObject({ exitCode: 0, pauses: 2 });
  expect(run([{}], { servesServices: true })).toMatchObject({
    exitCode: 1,
    said: 'without kube-proxy, Calico needs linuxDataplane: BPF',
  });
});
