import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import type { Action } from '../action.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

const config = [{ text: 'head' }];
const FILES = [
  'etc/kubernetes/kubelet.conf',
  'etc/kubernetes/manifests/etcd.yaml',
  'var/lib/kubelet/config.yaml',
  'var/lib/kubelet/kubeadm-flags.env',
  'var/lib/kubelet/pki/kubelet-client-1.pem',
];

it.each<[string, Action]>([
  ['init', { kind: 'kubeadm-init', node: 'cp-1', config, founder: 'early' }],
  ['join', { kind: 'kubeadm-join', node: 'w-1', role: 'worker', config }],
])('the files of kubeadm %s are on the disk before its mark goes', (verb, action) => {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves('/etc/kubernetes', '/etc/kubewright', '/var/lib/kubelet', '/var/lib/etcd', '/run/kubewright');
  const folders = ['etc/kubernetes/manifests', 'etc/kubewright/patches', 'var/lib/kubelet/pki', 'var/lib/etcd/member'];
  for (const folder of folders) mkdirSync(root.at(folder), { recursive: true });
  writeFileSync(root.at('etc/kubewright/patches/a.yaml'), '');
  const mark = root.at('state', `${verb}-begun`);
  writeFileSync(mark, 'prepared\n');
  for (const name of ['kubectl', 'systemctl']) root.standIn(name);
  root.standIn('kubeadm', `cd ${root.path}; touch ${FILES.join(' ')}`);
  root.standIn('sync', `[ ! -e ${mark} ] || printf '%s\\n' "$@" >> ${root.at('synced')}`);
  const { exitCode, output } = root.run([{ role: 'goal', action }], { head: '' });
  expect(exitCode, output.join('\n')).toBe(0);
  expect(root.read('synced').split('\n')).toEqual(expect.arrayContaining(FILES.map((file) => root.at(file))));
});
