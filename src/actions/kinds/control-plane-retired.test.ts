import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, symlinkSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';
import { runMoved } from '../testing/run-moved.ts';

/** Returns how often the script had to wait. The API server ends during the first wait. */
async function waitsFor(flag: string, ss: string): Promise<number> {
  const root = new FakeRoot();
  copyFileSync('/bin/sh', root.at('kube-apiserver'));
  const server = spawn(root.at('kube-apiserver'), ['-c', 'read line', flag]);
  onTestFinished(() => {
    server.kill('SIGKILL');
    root.remove();
  });
  await once(server, 'spawn');
  root.standIn('etcdctl');
  root.standIn('ss', ss);
  root.standIn('sleep', `kill -9 ${server.pid}`);
  expect(runMoved(root, { kind: 'control-plane-retired', node: 'cp-1' }, ['/etc/kubernetes']).exitCode).toBe(0);
  return root.calls().filter((call) => call.startsWith('sleep')).length;
}

it('goes on when the API server has closed its port after its last request', async () => {
  expect(await waitsFor('--shutdown-send-retry-after=true', ':')).toBe(0);
});

it.each([
  ['its port is open', '--shutdown-send-retry-after=true', 'echo LISTEN'],
  ['its port cannot be checked', '--shutdown-send-retry-after=true', 'exit 1'],
  ['it may answer requests after it has closed its port', '--shutdown-send-retry-after=false', ':'],
])('waits while %s', async (_why, flag, ss) => {
  expect(await waitsFor(flag, ss)).toBeGreaterThan(0);
});

it('stops a silent kubelet first, and then ends the API server itself', async () => {
  const root = new FakeRoot();
  copyFileSync('/bin/sh', root.at('kube-apiserver'));
  const server = spawn(root.at('kube-apiserver'), ['-c', 'read line']);
  onTestFinished(() => {
    server.kill('SIGKILL');
    root.remove();
  });
  await once(server, 'spawn');
  // The script must see no other API server of this machine.
  root.hidesProcesses();
  for (const name of ['self', String(server.pid)]) symlinkSync(`/proc/${name}`, root.at('proc', name));
  root.standIn('etcdctl');
  root.standIn('systemctl', `[ -e /proc/${server.pid}/exe ]`);
  expect(
    runMoved(root, { kind: 'control-plane-retired', node: 'cp-1', isSilent: true }, ['/etc/kubernetes']).exitCode,
  ).toBe(0);
  expect(root.calls()).toContain('systemctl stop kubelet.service');
  expect(await once(server, 'exit')).toEqual([null, 'SIGTERM']);
});
