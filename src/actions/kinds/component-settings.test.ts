import { spawn, type ChildProcess } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { sha256 } from '../../util/sha256.ts';
import type { Action } from '../action.ts';
import { goingBack } from '../testing/ledger-steps.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

vi.setConfig({ testTimeout: 60_000 });

const NAME = 'kw-component';
const OLD = 'old manifest\n';
const NEW = 'new manifest\n';

let root: FakeRoot;
let running: ChildProcess[];
beforeEach(() => {
  root = new FakeRoot();
  running = [];
  for (const name of ['chown', 'systemctl', 'systemd-run']) root.standIn(name);
  root.standIn('kubectl', `! grep -q broken ${root.at('state-of-pod')} 2> /dev/null`);
  writeFileSync(root.at('pod.yaml'), OLD, { mode: 0o600 });
  copyFileSync('/bin/sleep', root.at(NAME));
  chmodSync(root.at(NAME), 0o755);
});
afterEach(() => {
  for (const child of running) child.kill('SIGKILL');
  root.remove();
});

/**
 * Does what a kubelet does with a new manifest: starts its process, or restarts a container that ends again and again.
 */
function kubelet(isFit: boolean): void {
  running.push(spawn(root.at(NAME), ['60'], { argv0: NAME, stdio: 'ignore' }));
  const start = isFit
    ? `exec -a ${NAME} ${root.at(NAME)} 61`
    : `echo broken > ${root.at('state-of-pod')}; until grep -q old ${root.at('pod.yaml')}; do ` +
      `sleep 0.1; done; rm ${root.at('state-of-pod')}`;
  running.push(
    spawn('bash', ['-c', `until grep -q new ${root.at('pod.yaml')}; do sleep 0.1; done; ${start}`], {
      stdio: 'ignore',
    }),
  );
  root.standIn(
    'crictl',
    `case "$*" in logs*) echo 'Error: unknown flag: --x' ;; *Exited*) ! grep ` +
      `-q broken ${root.at('state-of-pod')} 2> /dev/null || printf 'a1\\na2\\n' ;; *) echo a0 ;; esac`,
  );
}

function run(component = NAME) {
  const [path, health] = [root.at('pod.yaml'), { server: 'https://127.0.0.1:1', path: '/readyz' }];
  const change = { path, content: { text: sha256(NEW) }, was: { sha256: sha256(OLD), text: OLD } };
  const action: Action = { kind: 'component-settings', component, ...change, command: [NAME, '61'], health };
  return root.run(goingBack([path], [{ role: 'goal', action }], { component, health }), { [sha256(NEW)]: NEW });
}

it('waits until the component runs with the command of its new manifest and is healthy', () => {
  kubelet(true);
  expect(run()).toMatchObject({ exitCode: 0 });
  expect(readFileSync(root.at('pod.yaml'), 'utf8')).toBe(NEW);
  // Without credentials, kubectl waits for a password.
  expect(root.calls().find((call) => call.endsWith('--server https://127.0.0.1:1 get --raw /readyz'))).toContain(
    '--client-certificate',
  );
});

it('puts the old manifest back where the component does not start, and says why', () => {
  kubelet(false);
  const { exitCode, output } = run();
  expect([exitCode, output.join('\n')]).toEqual([1, expect.stringContaining('unknown flag: --x')]);
  expect([readFileSync(root.at('pod.yaml'), 'utf8'), existsSync(root.at('state-of-pod'))]).toEqual([OLD, false]);
});

it.each([
  ['kube-scheduler', ['annotate --overwrite pod old-pod kubewright.dev/woken']],
  ['kube-apiserver', []],
])('while no %s runs, wakes the kubelet with %j', (component, expected) => {
  root.hidesProcesses();
  mkdirSync(root.at('proc/self/ns'), { recursive: true });
  symlinkSync('net:[1]', root.at('proc/self/ns/net'));
  root.standIn('kubectl', 'case "$*" in *annotate*) exit 1 ;; esac');
  // The old container, which has the name of the pod, ends with its manifest.
  root.standIn(
    'crictl',
    `case "$*" in *json*) grep -q old ${root.at('pod.yaml')} && echo '"io.kubernetes.pod.name": "old-pod",' ;; ` +
      '*Exited*) echo a1 a2 ;; esac',
  );
  const { output } = run(component);
  expect(root.calls().flatMap((call) => /annotate .*(?==\d+$)/.exec(call) ?? [])).toEqual(expected);
  expect(output.join()).toContain('has undone the change');
});
