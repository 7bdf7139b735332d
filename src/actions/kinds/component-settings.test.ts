import { spawn, type ChildProcess } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { sha256 } from '../../util/sha256.ts';
import type { Action } from '../action.ts';
import { goingBack } from '../testing/ledger-steps.ts';
import { FakeRoot } from '../testing/run-compiled.ts';
import { UNDONE } from './component-settings.ts';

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

function run(component = NAME, more: { readonly isDown?: true } = {}) {
  const [path, health] = [root.at('pod.yaml'), { server: 'https://127.0.0.1:1', path: '/readyz' }];
  const change = { path, content: { text: sha256(NEW) }, was: { sha256: sha256(OLD), text: OLD } };
  const action: Action = { kind: 'component-settings', component, ...change, command: [NAME, '61'], health, ...more };
  return root.run(goingBack([path], [{ role: 'goal', action }], { component, health }), { [sha256(NEW)]: NEW });
}

describe('a component that is down', () => {
  const restarts = () => root.calls().filter((call) => /restart kubelet|crictl stop/.test(call));

  it('gets its new pod by a restart of a kubelet that has never reached an API server', () => {
    const start = `until [ -e ${root.at('restarted')} ]; do sleep 0.1; done; exec -a ${NAME} ${root.at(NAME)} 61`;
    running.push(spawn('bash', ['-c', start], { stdio: 'ignore' }));
    root.standIn('systemctl', `[ "$1" != restart ] || : > ${root.at('restarted')}`);
    root.standIn('crictl', 'case "$*" in *Exited*) ;; *) echo a0 ;; esac');
    // On this clock, each look takes 3 s.
    root.standIn('date', `echo $((3 * $(grep -c ^date ${root.at('calls')})))`);
    expect(run(NAME, { isDown: true })).toMatchObject({ exitCode: 0 });
    expect(restarts()).toEqual(['systemctl restart kubelet.service', 'crictl stop --timeout 5 a0']);
  });

  it('needs no restart of a kubelet that starts the new pod', () => {
    kubelet(true);
    expect([run(NAME, { isDown: true }).exitCode, restarts()]).toEqual([0, []]);
  });
});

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

describe('the last etcd member to get the next minor version does not work', () => {
  const RISEN = '{"msg":"updated cluster version","from":"3.6","to":"3.7"}';

  /** Containers end at once, except that the old image starts if `oldStarts`. `logged`: by the new container. */
  function fail({ logged, oldStarts }: { readonly logged: string; readonly oldStarts: boolean }) {
    const [path, logs] = [root.at('pod.yaml'), root.at('/var/log/pods/kube-system_etcd-cp-1_0/etcd')];
    mkdirSync(logs, { recursive: true });
    // An earlier upgrade, which was rolled back.
    writeFileSync(`${logs}/0.log`, RISEN);
    utimesSync(`${logs}/0.log`, 0, 0);
    root.moves('/var/log/pods', '/etc/kubernetes');
    root.hidesProcesses();
    const process = root.at('proc/7');
    mkdirSync(root.at('proc/self/ns'), { recursive: true });
    symlinkSync('net:[1]', root.at('proc/self/ns/net'));
    const start = `mkdir -p ${process}/ns; echo etcd > ${process}/comm; ln -sf 'net:[1]' ${process}/ns/net; ln -sf /etcd ${process}/exe`;
    root.standIn(
      'crictl',
      `case "$*" in *Exited*) ;; *) exit ;; esac; cat ${path} >> ${root.at('tried')}
if grep -q new ${path}; then /bin/sleep 0.05; echo '${logged}' > ${logs}/1.log; elif ${oldStarts}; then ${start}; exit; fi
echo a$$ b$$`,
    );
    const change = { path, content: { text: sha256(NEW) }, was: { sha256: sha256(OLD), text: OLD } };
    const health = { server: 'http://127.0.0.1:1', path: '/readyz' };
    const action: Action = { kind: 'component-settings', component: 'etcd', ...change, command: ['etcd'], health };
    const { exitCode, output } = root.run([{ role: 'goal', action: { ...action, raisesEtcdTo: '3.7' } }], {
      [sha256(NEW)]: NEW,
    });
    expect(exitCode).toBe(1);
    return [readFileSync(root.at('tried'), 'utf8'), readFileSync(path, 'utf8'), output.at(-1)];
  }
  const kept: unknown = expect.stringContaining('keeps etcd 3.7');

  it("and the kubelet's hanging connections are closed meanwhile", () => {
    mkdirSync(root.at('/etc/kubernetes'), { recursive: true });
    writeFileSync(root.at('/etc/kubernetes/kubelet.conf'), '    server: https://10.0.0.11:6443\n');
    root.standIn('ss');
    fail({ logged: RISEN, oldStarts: false });
    expect(root.calls()).toContain('ss --kill --tcp state established dst 10.0.0.11:6443');
  });
  it('and gets the old image back', () =>
    expect(fail({ logged: 'exec format error', oldStarts: true })).toEqual([NEW + OLD, OLD, UNDONE]));
  it('and never gets the old image after the cluster version has risen', () =>
    expect(fail({ logged: RISEN, oldStarts: true })).toEqual([NEW, NEW, kept]));
  it('and keeps the new image if the old one refuses to start', () =>
    expect(fail({ logged: '', oldStarts: false })).toEqual([NEW + OLD, NEW, kept]));
});
