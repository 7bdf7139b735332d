import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { FILE_FOLDERS } from '../../model/control-plane-files.ts';
import { AGE, ENCRYPTION_CONFIG, SNAPSHOT_STATE, STATE_DIR, UPLOAD_LOGIN } from '../../shell/remote-paths.ts';

export interface ScriptEnd {
  readonly exitCode: number | null;
  readonly said: string;
}

/** Runs a script of a node with its directories below this one. Servers in this process can answer meanwhile. */
export async function runOnRoot(root: FakeRoot, script: string, words: readonly string[]): Promise<ScriptEnd> {
  const moved = script
    .replaceAll(STATE_DIR, root.at('state'))
    .replaceAll(/\/var\/lib\/(kubelet|containerd)/g, (path) => root.at(path))
    .replaceAll(SNAPSHOT_STATE, root.at('service-state'))
    .replaceAll('/etc/kubernetes/manifests', root.at('manifests'))
    .replaceAll(UPLOAD_LOGIN, root.at('upload-login'))
    .replaceAll(`ENCRYPTION_CONFIG=${ENCRYPTION_CONFIG}`, `ENCRYPTION_CONFIG=${root.at('encryption.json')}`)
    .replaceAll('/etc/kubernetes/pki', root.at('pki'))
    .replaceAll(FILE_FOLDERS.apiServer, root.at('api-server'))
    .replaceAll(FILE_FOLDERS.scheduler, root.at('scheduler'))
    .replaceAll(AGE, 'age');
  const child = spawn('/bin/sh', ['-s', ...words], {
    env: { PATH: `${root.at('bin')}:${process.env['PATH']}` },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  child.stdin.end(moved);
  const closed = new Promise<number | null>((resolve) => void child.once('close', resolve));
  return { said: await text(child.stdout), exitCode: await closed };
}
