import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LEDGER } from '../shell/remote-paths.ts';
import { FILE_HISTORY_SCRIPT, fileHistoryQuestion } from './file-history.ts';
import { KUBELET_CONFIG } from './kubernetes-paths.ts';

it('reads the digests of written files and the time of the kubelet configuration, but no secret', () => {
  const folder = mkdtempSync(join(tmpdir(), 'file-history-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [ledger, config] = [join(folder, 'ledger'), join(folder, 'config')];
  const script = FILE_HISTORY_SCRIPT.replaceAll(LEDGER, ledger).replaceAll(KUBELET_CONFIG, config);
  const ask = () => fileHistoryQuestion.parse(execFileSync('sh', ['-ec', script], { encoding: 'utf8' }));
  expect(ask()).toEqual({ written: new Set(), kubeletConfigTime: undefined });
  const line = (path: string, what: string, sha256: string): string =>
    `${JSON.stringify({ path, what, sha256, existed: false, backup: '', was: '', run: 'r' })}\n`;
  writeFileSync(ledger, line('/etc/a', 'file', 'a1') + line('/etc/b', 'secret', 'b1') + line('/etc/a', 'file', 'a2'));
  writeFileSync(config, '');
  utimesSync(config, 1000, 2000);
  expect(ask()).toEqual({ written: new Set(['/etc/a a1', '/etc/a a2']), kubeletConfigTime: 2000 });
});
