import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { restartComponentsShell } from './restart-components-shell.ts';

const COMPONENTS = ['etcd', 'kube-apiserver', 'kube-scheduler'].map((name) => ({
  name,
  health: { server: 'https://127.0.0.1:1', path: '/readyz' },
}));

/** Each component has an ended container from an earlier restart, which crictl lists only with `-a`. */
const STAND_INS = `exec 3>&1
kw_pids() { :; }
crictl() {
  [ "$1" = ps ] || { echo "$*" >&3; return; }
  for last; do :; done
  name=$(echo "$last" | tr -d '^$')
  case $* in *' -a '*) echo "$name-ended" ;; esac
  echo "$name"
}
kw_await_pod() { echo "await $2"; }
is_scheduler() { [ "$1" = kube-scheduler ]; }`;

function callsOf(unless?: string): readonly string[] {
  const restarts = restartComponentsShell(COMPONENTS, { what: 'to work', ...(unless && { unless }) });
  const script = [STATIC_POD_SHELL, STAND_INS, ...restarts].join('\n');
  return execFileSync('sh', ['-ec', script], { encoding: 'utf8' }).trim().split('\n');
}

const stopping = (name: string): readonly string[] => [
  `stop --timeout 30 ${name}`,
  `rm --keep-logs ${name}-ended ${name}`,
];

it('ends the API server before its etcd, and leaves the kubelet no ended container to count as a crash', () => {
  expect(callsOf()).toEqual([
    ...stopping('kube-apiserver'),
    ...stopping('etcd'),
    'await etcd',
    'await kube-apiserver',
    ...stopping('kube-scheduler'),
    'await kube-scheduler',
  ]);
});

it('only waits for a component that needs no restart', () => {
  expect(callsOf('is_scheduler').filter((call) => call.includes('kube-scheduler'))).toEqual(['await kube-scheduler']);
});
