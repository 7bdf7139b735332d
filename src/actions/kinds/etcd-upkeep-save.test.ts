import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';
import { runMoved } from '../testing/run-moved.ts';
import { writePki } from '../testing/write-pki.ts';

vi.setConfig({ testTimeout: 60_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.hidesProcesses();
  root.moves('/var/lib/kubelet', '/etc/containerd', '/etc/systemd');
  for (const folder of ['state/snapshots', 'state/etcd-snapshots']) {
    mkdirSync(root.at(folder));
    writeFileSync(root.at(folder, 'before-1.36.3-etcd-3.6.8.db'), 'of an earlier upgrade');
  }
  writePki(root.at('/etc/kubernetes/pki'));
  writeFileSync(root.at('state/snapshots/etcd-2026-01-01T000000Z.db'), 'of the schedule');
});
afterEach(() => root.remove());

const SAVED = { kind: 'etcd-saved', node: 'cp-3', name: 'before-1.37.2-etcd-3.6.8' } as const;
const run = (canWait = false) =>
  runMoved(root, { ...SAVED, keepsOnly: 'before-1.37.2-', ...(canWait && { canWait }) }, [
    '/etc/kubewright/api-server',
    '/etc/kubernetes/pki',
  ]);
const snapshots = (): readonly string[] =>
  readdirSync(root.at('state/snapshots')).filter((name) => name.endsWith('.db'));

/** Writes what etcd sends: the database and its digest. */
const save = (more = ''): string =>
  `for last; do :; done\ncase " $* " in *' save '*) printf data > "$last"; openssl dgst -sha256 ` +
  `-binary "$last" > "$last.digest"; cat "$last.digest" >> "$last"; rm "$last.digest"; ${more} ;; esac`;

it('keeps a complete snapshot that only root can read, and removes those of earlier upgrades', () => {
  root.standIn('etcdctl', save());
  expect(run()).toMatchObject({ exitCode: 0 });
  expect(snapshots()).toEqual(['before-1.37.2-etcd-3.6.8.db', 'etcd-2026-01-01T000000Z.db']);
  expect(existsSync(root.at('state/etcd-snapshots'))).toBe(false);
  expect(statSync(root.at('state/snapshots/before-1.37.2-etcd-3.6.8.db')).mode & 0o077).toBe(0);
});

it.each([
  ['a damaged snapshot', save('printf x | dd of="$last" conv=notrunc 2> /dev/null'), 'what etcd wrote is damaged'],
  ['a member without a quorum', 'case " $* " in *\' get \'*) exit 1 ;; esac', 'etcd has no quorum'],
])('fails with %s, and leaves the older one', (_what, etcdctl, words) => {
  root.standIn('etcdctl', etcdctl);
  const { exitCode, output } = run();
  expect([exitCode, output.join('\n')]).toEqual([1, expect.stringContaining(words)]);
  expect(snapshots()).toEqual(['before-1.36.3-etcd-3.6.8.db', 'etcd-2026-01-01T000000Z.db']);
});

it('needs free space', () => {
  root.standIn('etcdctl', save());
  root.standIn('df', `printf 'head\\n/dev/x 1 1 102400 1%% /\\n'`);
  expect(run().output.join('\n')).toContain('and 102400 KiB are free');
});

/** A database of 1 GiB on a disk of 100 GiB. Folders that match `elsewhere` have another disk. */
function fillDisk(freeGiB: number, config: string, elsewhere = 'none'): void {
  root.standIn('etcdctl', `case " $* " in *' status '*) echo '{"dbSize":${2 ** 30}}' ;; esac\n${save()}`);
  const figures = `${100 * 2 ** 20} 1 ${freeGiB * 2 ** 20}`;
  root.standIn('df', `case $2 in ${elsewhere}) d=b ;; *) d=a ;; esac; printf 'head\\n/dev/%s ${figures} 1%% /\\n' $d`);
  mkdirSync(root.at('var/lib/kubelet'), { recursive: true });
  writeFileSync(root.at('var/lib/kubelet/config.yaml'), `apiVersion: x\n${config}\nkind: KubeletConfiguration\n`);
}

it.each([
  ['the defaults', 15, ''],
  ['images on another disk', 10, '', '*/containerd'],
  ['a disk that the kubelet does not watch', 0, '', '*/containerd|*/kubelet'],
  ['a quantity', 20, 'evictionHard:\n  nodefs.available: 20Gi'],
  ['a decimal quantity', 30, 'evictionHard:\n  imagefs.available: "32.2G"'],
  ['a threshold that removes the defaults', 0, 'evictionHard:\n  memory.available: 1Gi'],
  ['merged defaults', 10, 'evictionHard:\n  imagefs.available: 2%\nmergeDefaultEvictionSettings: true'],
  ['thresholds that are off', 0, 'evictionHard:\n  imagefs.available: 100%\n  nodefs.available: 0%'],
  ['a soft threshold', 25, 'evictionSoft:\n  nodefs.available: 25%\nevictionSoftGracePeriod:\n  nodefs.available: 90m'],
])('with %s, a snapshot that can wait leaves %d GiB free', (_what, limitGiB, config, elsewhere?: string) => {
  fillDisk(limitGiB + 0.75, config, elsewhere);
  const { exitCode, output } = run(true);
  expect([exitCode, output.join()]).toEqual([1, expect.stringMatching(limitGiB > 0 ? /evicts pods/ : /it needs/)]);
  expect(snapshots()).toContain('before-1.36.3-etcd-3.6.8.db');
  fillDisk(limitGiB + 1.5, config, elsewhere);
  expect(run(true)).toMatchObject({ exitCode: 0 });
});

it.each([
  ['before a rescue', 15.5, false],
  ['on a disk that is below the threshold already', 14, true],
])('only warns of evictions %s', (_what, freeGiB, canWait) => {
  fillDisk(freeGiB, '');
  const { exitCode, output } = run(canWait);
  const warning = new RegExp(`warning: ${(freeGiB - 1) * 1024} MiB .* below 15360 MiB`);
  expect([exitCode, output.join()]).toEqual([0, expect.stringMatching(warning)]);
});
