import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { isAsBefore } from '../facts/ledger/ledger-facts.ts';
import type { Action } from './action.ts';
import { FakeRoot } from './testing/run-compiled.ts';

let root: FakeRoot;
const run = (action: Action) => root.run([{ role: 'goal', action }]);
const HEADER = 'Filename Type Size Used Priority';

function giveBack(): void {
  const changed = root.ledgerFacts().items.filter((item) => !isAsBefore(item));
  expect(changed).toHaveLength(1);
  expect(run({ kind: 'given-back', items: changed })).toMatchObject({ exitCode: 0 });
  expect(root.ledgerFacts().items.filter((item) => !isAsBefore(item))).toEqual([]);
}

beforeEach(() => {
  root = new FakeRoot();
  root.hidesProcesses();
  root.moves('/proc/swaps', '/sys/fs/selinux', '/etc/selinux');
  for (const directory of ['sys/fs/selinux', 'etc/selinux/targeted/contexts/files'])
    mkdirSync(root.at(directory), { recursive: true });
  root.standIn('systemd-detect-virt', 'exit 1');
  root.standIn('systemctl', '[ "$1" != start ]');
  root.standIn('systemd-escape');
  root.standIn('restorecon');
  root.standIn('swapoff', `echo '${HEADER}' > ${root.at('proc/swaps')}`);
  root.standIn(
    'swapon',
    `case $1 in -*) ;; *) printf '%s file 1 0 -2\\n' "$(printf %s "$1" | ` +
      `sed 's/ /\\\\040/g')" >> ${root.at('proc/swaps')} ;; esac`,
  );
  root.standIn('setenforce', `printf %s "$1" > ${root.at('sys/fs/selinux/enforce')}`);
});
afterEach(() => root.remove());

it('swap is turned off, and reset turns the same devices on again', () => {
  writeFileSync(root.at('swap file'), '');
  writeFileSync(root.at('proc/swaps'), `${HEADER}\n${root.at('swap\\040file')} file 1 0 -2\n`);
  expect(run({ kind: 'swap-off' })).toMatchObject({ exitCode: 0 });
  giveBack();
  expect(root.calls()).toContain(`swapon ${root.at('swap file')}`);
});

it('SELinux becomes permissive, and reset makes it enforcing again', () => {
  writeFileSync(root.at('sys/fs/selinux/enforce'), '1');
  expect(run({ kind: 'selinux', want: 'permissive' })).toMatchObject({ exitCode: 0 });
  expect(root.read('sys/fs/selinux/enforce')).toBe('0');
  giveBack();
  expect(root.read('sys/fs/selinux/enforce')).toBe('1');
});

it('the module of SELinux is installed, and reset removes it', () => {
  root.standIn(
    'semodule',
    "case $1 in -i) echo '/usr/local/lib/kubewright(/.*)? " +
      `system_u:object_r:bin_t:s0' ;; esac > ${root.at('etc/selinux/targeted/contexts/files/file_contexts')}`,
  );
  expect(run({ kind: 'selinux', want: 'labelled' })).toMatchObject({ exitCode: 0 });
  giveBack();
  expect(root.calls()).toContain('semodule -r kubewright');
});

it('a program gets the label of its place in the store, not that of the upload', () => {
  writeFileSync(root.at('sys/fs/selinux/enforce'), '1');
  mkdirSync(root.at('state/blobs'));
  writeFileSync(root.at('state/blobs/d1'), 'ELF');
  expect(
    run({
      kind: 'program',
      path: root.at('kubelet'),
      version: '1',
      blob: { artifact: 'kubelet', sha256: 'd1', sizeBytes: 3 },
    }),
  ).toMatchObject({ exitCode: 0 });
  expect(existsSync(root.at('store/d1/kubelet'))).toBe(true);
  expect(root.calls()).toContain(`restorecon ${root.at('store/d1/kubelet')}`);
});

it.each<Action>([{ kind: 'swap-off' }, { kind: 'selinux', want: 'permissive' }, { kind: 'selinux', want: 'labelled' }])(
  'a container rejects %j',
  (action) => {
    root.standIn('systemd-detect-virt');
    expect(run(action)).toMatchObject({ exitCode: 1, output: [expect.stringContaining('is a container')] });
    expect(root.calls()).toEqual(['systemd-detect-virt -q --container']);
  },
);
