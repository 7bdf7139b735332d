import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseTrouble } from './parse-trouble.ts';
import { plainLine } from './plain-line.ts';
import { troubleAnswer } from './testing/trouble-answer.ts';
import { TROUBLE_SCRIPT } from './trouble-script.ts';

let directory: string;
beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), 'kw-trouble-'))));
afterAll(() => rmSync(directory, { recursive: true }));

it('answers on a machine that has none of the programs it asks, and leaves nothing', () => {
  const script = TROUBLE_SCRIPT.replaceAll('/run/kubewright', directory).replace(/PATH=\S+/, 'PATH=/usr/bin:/bin');
  const { status, stdout } = spawnSync('sh', ['-s'], { input: script, encoding: 'utf8' });
  expect(status).toBe(0);
  const { disks, ended } = parseTrouble(stdout);
  expect(disks.map(({ mountPoint }) => mountPoint)).toContain('/');
  expect(ended).toEqual([]);
  expect(readdirSync(directory)).toEqual([]);
});

it('names the questions without an answer, and keeps the warnings of kube-system', () => {
  const bin = mkdtempSync(join(directory, 'bin-'));
  const programs = {
    crictl: 'sleep 60',
  };
  for (const [name, shell] of Object.entries(programs))
    writeFileSync(join(bin, name), `#!/bin/sh\n${shell}\n`, { mode: 0o755 });
  const script = TROUBLE_SCRIPT.replaceAll('/run/kubewright', bin).replace(/PATH=\S+/, `PATH=${bin}:/usr/bin:/bin`);
  const fromApi = new Map([
    ['warnings.error', 'the API server did not answer within 8 s'],
    ['systemwarnings', '2020|Pod/old|Failed|"long ago"\n9999|Pod/dns|Failed|"no image"'],
  ]);
  const facts = parseTrouble(spawnSync('sh', ['-s'], { input: script, encoding: 'utf8' }).stdout, fromApi);
  rmSync(bin, { recursive: true });
  expect(facts).toMatchObject({ unread: ['Warning events'], warnings: [{ object: 'Pod/dns' }] });
  expect(facts.late).toContain('containers');
}, 30_000);

it('reads what a node answers, and drops containers that run again', () => {
  const facts = parseTrouble(
    troubleAnswer({
      services:
        'Id=containerd.service\nLoadState=loaded\nActiveState=active\nSubState=running\n' +
        'Result=success\nNRestarts=0\n\nId=kubelet.service\nLoadState=loaded\n' +
        'ActiveState=activating\nSubState=auto-restart\nResult=exit-code\nNRestarts=12\n',
      containers:
        'running|kube-scheduler\nended|etcd|1|Error|/var/log/pods/a/etcd/3.log\nlog|starting\nlog|fatal\n' +
        'ended|kube-scheduler|1|Error|/x\nlog|lost its lease\nended|etcd|2|Error|/y\nlog|before\n',
      disks:
        'Filesystem 1024-blocks Used Available Capacity Mounted on\ntmpfs 307200 307200 0 100% /var/lib/containerd\n',
      inodes: 'Filesystem Inodes IUsed IFree IUse% Mounted on\ntmpfs 100 100 0 100% /var/lib/etcd\nbtrfs 0 0 0 - /\n',
      kubeletflags: '/etc/default/kubelet:--container-runtime\n',
      warnings: '2026-01-01T00:00:00Z|DaemonSet/kube-flannel-ds|FailedCreate|"Error creating: a | \\"b\\"\\n"\n',
      conditions: 'w-1|DiskPressure|KubeletHasDiskPressure|"kubelet has disk pressure"\n',
    }),
  );
  expect(facts).toMatchObject({
    services: { 'kubelet.service': { active: 'activating', sub: 'auto-restart', restarts: 12 } },
    ended: [{ name: 'etcd', exitCode: 1, log: ['starting', 'fatal'] }],
    disks: [{ mountPoint: '/var/lib/containerd', availableBytes: 0, sizeBytes: 307_200 * 1024 }],
    withoutInodes: ['/var/lib/etcd'],
    kubeletFlags: [{ file: '/etc/default/kubelet', flag: '--container-runtime' }],
    warnings: [{ object: 'DaemonSet/kube-flannel-ds', reason: 'FailedCreate', message: 'Error creating: a | "b"' }],
    conditions: [{ node: 'w-1', type: 'DiskPressure' }],
  });
});

it.each([
  ['token abcdef.0123456789abcdef is unknown', 'token [redacted] is unknown'],
  ['Get "https://me:hunter22@mirror/v2"', 'Get "https://[redacted]@mirror/v2"'],
  ['Authorization: Bearer abcdefghijkl', 'Authorization: Bearer [redacted]'],
  ['--password=hunter22 --v=2', '--password=[redacted] --v=2'],
  [String.raw`{"password":"hunter22"}`, String.raw`{"password":"[redacted]"}`],
  ['two\nlines', 'two lines'],
  ['x'.repeat(1000), `${'x'.repeat(600)}…`],
])('shows words of a node without secrets and in bounded length: %s', (said, shown) => {
  expect(plainLine(said)).toBe(shown);
});
