import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Action } from '../action.ts';
import { useFastClock } from '../testing/fast-clock.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  useFastClock(root);
});
afterEach(() => root.remove());

const exitCodeOf = (action: Action) => root.run([{ role: 'means', action }]).exitCode;

const OWNERS = { DaemonSet: 'DaemonSet/a|new|', Deployment: 'ReplicaSet/a-1||1' };

/** Both nodes have run the new pod. That of `x-1` is not ready, and from the second look on, its node is down. */
function rolloutEnd(kind: keyof typeof OWNERS, entries: string) {
  const pod = (node: string, ready: string): string =>
    `a-${node}|${node}|${OWNERS[kind]}|${node}|||Running|${ready}|t|t|`;
  root.standIn(
    'kubectl',
    `case "$*" in
  *' ${kind}/a '*) echo '2|2|2|2|1|2|RollingUpdate|1|0|0|0|app=a,' ;;
  *' nodes '*) echo 'cp-1 Ready'; grep -qx 0 ${root.at('round')} && echo 'x-1 Ready' || echo 'x-1 NotReady' ;;
  *' configmap/kubewright-addresses '*) printf '%s\\n' ${entries} ;;
  *' pods '*) printf '%s\\n' '${pod('cp-1', 'True')}' '${pod('x-1', 'False')}' ;;
  *' controllerrevisions '*) echo 'a|2|new' ;;
  esac`,
  );
  return exitCodeOf({ kind: 'rolled-out', workload: `ns/${kind}/a`, deadlineSeconds: 100 });
}

it.each([
  ['others have joined', 'cp-1 own_cp-1 x-1', 0],
  ['kubewright has joined', 'cp-1 own_cp-1 own_x-1', 1],
  ['a cluster without the record has', 'cp-1', 1],
])('the wait for a Deployment, with a pod on a lost worker that %s', (_whose, entries, exitCode) =>
  expect(rolloutEnd('Deployment', entries)).toBe(exitCode),
);

it.each([
  ['others have joined', 'cp-1 own_cp-1', 0],
  ['kubewright has joined', 'cp-1 own_cp-1 own_x-1', 1],
])('the wait for a DaemonSet, during which a worker goes down that %s', (_whose, entries, exitCode) =>
  expect(rolloutEnd('DaemonSet', entries)).toBe(exitCode),
);

it.each([
  ['has lost its Node', '', {}, 0],
  ['has stopped reporting, and stays', 'Unknown', { stays: true }, 0],
  ['has stopped reporting, and would lose its Node', 'Unknown', {}, 1],
  ['still runs', 'True', { stays: true }, 1],
] as const)('a drain that fails on a worker that %s', (_what, ready, more, exitCode) => {
  root.standIn('kubectl', `case "$*" in *' --ignore-not-found '*Ready*) printf '${ready}' ;; *) exit 1 ;; esac`);
  const drain = { kind: 'node-drained', node: 'x-1', keepsSystemPods: true, ...more } as const;
  expect([exitCodeOf({ ...drain, mayVanish: true }), exitCodeOf(drain)]).toEqual([exitCode, 1]);
});

it.each([
  ['is down', 'NotReady', 0],
  ['runs', 'Ready', 1],
])('the wait for an add-on that lacks one pod, while a worker of others %s', (_what, state, exitCode) => {
  root.standIn(
    'kubectl',
    `case "$*" in
  *' DaemonSet/a '*) echo '2|2|2|2|2|2|RollingUpdate|1|0|0|0|app=a,' ;;
  *' nodes '*) printf '%s\\n' 'cp-1 Ready' 'x-1 ${state}' ;;
  *' configmap/kubewright-addresses '*) echo own_cp-1 ;;
  *' -f - '*) cat > /dev/null; echo 'DaemonSet|ns|a|2|2|2|2|1|||||' ;;
  esac`,
  );
  const workloads = [{ apiVersion: 'apps/v1', kind: 'DaemonSet', namespace: 'ns', name: 'a' }];
  const wait = { kind: 'addon-ready', addon: 'a', namespace: 'ns', deadlineSeconds: 100, workloads } as const;
  expect(exitCodeOf({ ...wait, hasOtherWorkers: true })).toBe(exitCode);
});
