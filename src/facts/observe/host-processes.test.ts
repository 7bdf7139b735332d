import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { mergeProbes } from '../probe-request.ts';
import { parseTexts } from '../probes/file-texts.ts';
import { hostScript } from './host-script.ts';
import { sectionsOf } from './sections.ts';

let root: string;
beforeAll(() => void (root = mkdtempSync(join(tmpdir(), 'kw-processes-'))));
afterAll(() => rmSync(root, { recursive: true }));

function put(path: string, text: string): void {
  mkdirSync(join(root, path, '..'), { recursive: true });
  writeFileSync(join(root, path), text);
}

function process(pid: number, args: readonly string[], cgroup: string, network = 'net:[1]'): void {
  put(`proc/${pid}/comm`, `${args[0] ?? ''}\n`.slice(0, 16));
  put(`proc/${pid}/cmdline`, `${args.join('\0')}\0`);
  put(`proc/${pid}/stat`, `${pid} (x y) S ${Array.from({ length: 40 }, (_, index) => index + 4).join(' ')}\n`);
  put(`proc/${pid}/cgroup`, `9:memory:/\n0::${cgroup}\n`);
  mkdirSync(join(root, `proc/${pid}/ns`), { recursive: true });
  rmSync(join(root, `proc/${pid}/ns/net`), { force: true });
  put(network, '');
  symlinkSync(join(root, network), join(root, `proc/${pid}/ns/net`));
}

/** The whole answer of a machine whose `/proc` and pods are those in `root`, and one section of it. */
function look(section: string): { readonly answer: string; readonly lines: readonly string[] } {
  const script = hostScript(mergeProbes([{ probe: 'pod-hosts' }]), ':')
    .replaceAll('/proc/[0-9]*', `${root}/proc/[0-9]*`)
    .replaceAll('/proc/1/', `${root}/proc/1/`)
    .replaceAll('/var/lib/kubelet', root);
  const answer = execFileSync('sh', ['-c', script], { encoding: 'utf8', maxBuffer: 2 ** 30 });
  return { answer, lines: (sectionsOf(answer).get(section) ?? '').split('\n').filter((line) => line !== '') };
}

it.each([
  [
    'systemd',
    '/kubepods.slice/kubepods-besteffort.slice/' +
      'kubepods-besteffort-pod0f6a1c52_8f0c_4d7a_9b63_0c1d2e3f4a5b.slice/cri-containerd-1.scope',
  ],
  ['cgroupfs', '/kubepods/besteffort/pod0f6a1c52-8f0c-4d7a-9b63-0c1d2e3f4a5b/1'],
  ['a login', '/user.slice/user-1000.slice/session-1.scope'],
])('a pod can neither fill the answer of its node nor pass for a component: %s', (_driver, cgroup) => {
  process(1, ['/sbin/init'], '/init.scope');
  for (let pid = 100; pid < 140; pid += 1) process(pid, ['haproxy', 'x'.repeat(1_000_000)], cgroup);
  process(141, ['kube-apiserver', '--advertise-address=6.6.6.6'], cgroup);
  process(
    200,
    ['kube-apiserver', '--advertise-address=10.0.0.11'],
    '/kubepods.slice/kubepods-burstable.slice/' +
      'kubepods-burstable-pod0f6a1c528f0c4d7a9b630c1d2e3f4a5b.slice/cri-containerd-2.scope',
  );
  process(201, ['kubelet', '--v=2'], '/system.slice/kubelet.service');
  // A cluster in containers, such as kind makes for tests.
  process(202, ['etcd', '--name=kind-control-plane'], '/system.slice/docker-0f6a1c52.scope', 'net:[2]');
  const { answer, lines } = look('processes');
  expect(lines.map((line) => line.split('|')[0])).toEqual(['200', '201']);
  expect(answer.length).toBeLessThan(1_000_000);
});

it('hosts files that pods have filled do not fill the answer', () => {
  const header = '# Kubernetes-managed hosts file (host network).\n';
  put('pods/0/etc-hosts', `${header}127.0.0.1 localhost\n`);
  put('pods/1/etc-hosts', '# Kubernetes-managed hosts file.\n');
  for (let pod = 2; pod < 60; pod += 1)
    put(`pods/${pod}/etc-hosts`, `${header}${'x'.repeat(pod < 20 ? 1_000_000 : 60_000)}`);
  const { answer } = look('podhosts');
  const texts = parseTexts(sectionsOf(answer).get('podhosts') ?? '');
  expect(texts.get(`${root}/pods/0/etc-hosts`)).toBe(`${header}127.0.0.1 localhost\n`);
  expect(texts.has(`${root}/pods/1/etc-hosts`)).toBe(false);
  expect(new Set([...texts.values()].slice(1).map(({ length }) => length))).toEqual(new Set([header.length + 60_000]));
  expect(answer.length).toBeLessThan(3_000_000);
});
