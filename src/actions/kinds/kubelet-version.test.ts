import { mkdirSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';
import { runMoved } from '../testing/run-moved.ts';

vi.setConfig({ testTimeout: 60_000 });

const KUBELET = '/usr/local/bin/kubelet';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  mkdirSync(root.at('/usr/local/bin'), { recursive: true });
  for (const version of ['v1.36.3', 'v1.37.2'])
    writeFileSync(root.at(version), `#!/bin/sh\necho "Kubernetes ${version}"\n`, { mode: 0o755 });
  symlinkSync(root.at('v1.37.2'), root.at(KUBELET));
  root.standIn('sleep');
  root.standIn('journalctl', `echo 'E1222 "command failed" err="unknown field"'`);
});
afterEach(() => root.remove());

const run = () => runMoved(root, { kind: 'kubelet-version', node: 'w-1', version: 'v1.37.2' }, ['/usr/local/bin']);

it('restores the kubelet that the step has replaced if the new one does not start', () => {
  mkdirSync(root.at('inputs'));
  writeFileSync(root.at('inputs/was-kubelet'), `${root.at('v1.36.3')}\n`);
  root.standIn('systemctl', 'case $1 in show) echo 5 ;; esac');
  root.standIn('kubectl', `[ "$(readlink ${root.at(KUBELET)})" = ${root.at('v1.36.3')} ] && echo 'v1.36.3 True'`);
  const { exitCode, output } = run();
  expect([exitCode, output.join('\n')]).toEqual([
    1,
    expect.stringMatching(/unknown field[^]*kubewright restored the old kubelet/),
  ]);
  expect(readlinkSync(root.at(KUBELET))).toBe(root.at('v1.36.3'));
  expect(root.calls()).toContain('systemctl restart kubelet.service');
});

it('leaves a kubelet that an earlier run has installed', () => {
  root.standIn('systemctl', 'case $1 in show) echo 5 ;; esac');
  root.standIn('kubectl', 'exit 1');
  expect(run()).toMatchObject({ exitCode: 1 });
  expect(readlinkSync(root.at(KUBELET))).toBe(root.at('v1.37.2'));
});
