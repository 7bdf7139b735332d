import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, symlinkSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { writePki } from '../../actions/testing/write-pki.ts';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { DEFAULT_SCHEDULE } from '../../model/snapshot-schedule.ts';
import { runOnRoot, type ScriptEnd } from '../testing/snapshot-scripts.ts';
import { etcdSnapshotFiles } from './etcd-snapshots.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

/** Writes a file that ends with its own sha256, as etcd does. Its first byte is fixed, so that a test can change it. */
const SAVE = `for last; do :; done
case " $* " in
  *' status '*) echo '[{"Status":{"dbSize":4096000,"dbSizeInUse":1}}]' ;;
  *' --keys-only '*) echo key ;;
  *' save '*) { printf d; head -c 2999 /dev/urandom; } > "$last"; \
openssl dgst -sha256 -binary "$last" > "$last.digest"; \
cat "$last.digest" >> "$last"; rm "$last.digest" ;;
esac`;

const BINDINGS = '/registry/clusterrolebindings';

/** An etcd with only these keys. */
const withKeys = (...keys: readonly string[]): string => `for last; do :; done
case " $* " in *' --keys-only '*) printf '%s\\n' ${keys.join(' ')} | grep "^$last" | head -n 1; exit ;; esac
${SAVE}`;

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.standIn('etcdctl', SAVE);
  writePki(root.at('pki'));
});
afterEach(() => root.remove());

/** Takes one snapshot and keeps two. */
function take(...words: readonly string[]): Promise<ScriptEnd> {
  const [script] = etcdSnapshotFiles({ everyHours: 1, keep: 2 }, 'cp-1');
  return runOnRoot(root, script?.text ?? '', ['once', '2', ...words]);
}

const kept = (): readonly string[] =>
  readdirSync(root.at('state/snapshots'))
    .filter((name) => name !== '.lock')
    .sort();

it('a control plane keeps its newest snapshots, each with the keys of its Secrets', async () => {
  root.standIn(
    'date',
    `n=$(cat ${root.at('n')} 2>/dev/null || echo 0); case "$*" in *%H%M*) echo $((n + 1)) > ${root.at('n')}; ` +
      'echo "2026-01-0$((n + 1))T000000Z" ;; *) echo 2026-01-09T00:00:00Z ;; esac',
  );
  root.standIn('cp', 'echo "{}" > "$2"');
  spawnSync('touch', [root.at('encryption.json')]);
  for (let times = 0; times < 3; times += 1) expect(await take()).toEqual({ exitCode: 0, said: '' });
  expect(kept()).toEqual([
    'etcd-2026-01-02T000000Z.db',
    'etcd-2026-01-02T000000Z.encryption.json',
    'etcd-2026-01-02T000000Z.pki.tar',
    'etcd-2026-01-03T000000Z.db',
    'etcd-2026-01-03T000000Z.encryption.json',
    'etcd-2026-01-03T000000Z.pki.tar',
    'last.json',
  ]);
  expect(JSON.parse(root.read('state/snapshots/last.json'))).toEqual({
    time: '2026-01-09T00:00:00Z',
    sizeBytes: 3032,
    kept: 2,
  });
});

it('deletes old snapshots also if their folder is a link to another disk', async () => {
  for (const folder of ['disk', 'state']) mkdirSync(root.at(folder), { recursive: true });
  symlinkSync(root.at('disk'), root.at('state/snapshots'));
  for (const day of [1, 2]) {
    writeFileSync(root.at(`disk/etcd-${day}.db`), '');
    utimesSync(root.at(`disk/etcd-${day}.db`), day, day);
  }
  expect(await take()).toEqual({ exitCode: 0, said: '' });
  expect(kept().filter((name) => /^etcd-\d\.db$/.test(name))).toEqual(['etcd-2.db']);
});

it('a clock that was ahead for a while does not cost the snapshots that come after it', async () => {
  const ahead = ['2030-01-01T000000Z', '2030-01-02T000000Z'].map((time) => `etcd-${time}.db`);
  mkdirSync(root.at('state/snapshots'), { recursive: true });
  for (const name of ahead) {
    writeFileSync(root.at('state/snapshots', name), '');
    utimesSync(root.at('state/snapshots', name), Date.now() / 1000 + 1e8, Date.now() / 1000 + 1e8);
  }
  expect(await take()).toEqual({ exitCode: 0, said: '' });
  expect(kept().filter((name) => name.endsWith('.db'))).toEqual([
    expect.stringMatching(/^etcd-202\d-/) as string,
    ahead[1],
  ]);
});

it('a control plane that uploads notes what its member has before each snapshot', async () => {
  const status =
    '[{"Status":{"header":{"cluster_id":11710190807044126690,"revision":6},' +
    '"version":"3.6.8","storageVersion":"3.6.0","dbSize":4096000}}]';
  root.standIn(
    'etcdctl',
    `case " $* " in
  *' status '*) echo '${status}'; exit ;;
  *' hashkv --rev=6 '*) echo \
'[{"HashKV":{"header":{"revision":9},"hash":2459500784,"compact_revision":-1,"hash_revision":6}}]' ;;
  *' --count-only --rev=6 '*) echo '"Count" : 5' ;;
esac
${SAVE}`,
  );
  expect(await take('cp-1')).toEqual({ exitCode: 0, said: '' });
  const noted = kept().filter((name) => name.endsWith('.seen'));
  expect(JSON.parse(`{${root.read('state/snapshots', noted[0] ?? '')}}`)).toEqual({
    kubernetes: '',
    etcd: {
      node: 'cp-1',
      version: '3.6.8',
      clusterId: 'a282f47ee9e8f7e2',
      revision: 6,
      keys: 5,
      hash: 2459500784,
      compactRevision: -1,
    },
  });
});

it.each([
  ["kubeadm's bindings", [`${BINDINGS}/cluster-admin`, '/registry/configmaps/kube-system/kubeadm-config']],
  ["kubeadm's ConfigMap", [`${BINDINGS}/cluster-admin`, `${BINDINGS}/kubeadm:node-proxier`]],
  ['the usual prefix', ['/other/clusterrolebindings/cluster-admin']],
])('a cluster without %s gets its snapshot', async (_what, keys) => {
  root.standIn('etcdctl', withKeys(...keys));
  expect(await take()).toEqual({ exitCode: 0, said: '' });
});

it.each([
  ['a member without keys', withKeys(), '', 'without the data of the cluster'],
  ['a member that has started empty', withKeys(`${BINDINGS}/cluster-admin`), '', 'without the data of the cluster'],
  ['a member without a quorum', `case " $* " in *' get '*) exit 1 ;; esac\n${SAVE}`, '', 'etcd has no quorum'],
  [
    'a damaged snapshot',
    `${SAVE}\ncase " $* " in *' save '*) printf x | dd of="$last" conv=notrunc 2>/dev/null ;; esac`,
    '',
    'what etcd wrote is damaged',
  ],
  ['a disk that is almost full', SAVE, 'echo; echo "d 9 9 500000 9 /"', 'it needs 528288 KiB'],
])('%s replaces no good snapshot', async (_what, etcdctl, df, why) => {
  expect(await take()).toEqual({ exitCode: 0, said: '' });
  const before = kept();
  utimesSync(root.at('state/snapshots/last.json'), 1, 1);
  root.standIn('etcdctl', etcdctl);
  if (df !== '') root.standIn('df', df);
  const { exitCode, said } = await take();
  expect({ exitCode, said }).toEqual({ exitCode: 1, said: expect.stringContaining(why) as string });
  expect(kept().filter((name) => !name.startsWith('new.'))).toEqual(before);
});

it('takes none that makes the kubelet evict pods, but first deletes those beyond the number to keep', async () => {
  mkdirSync(root.at('state/snapshots'), { recursive: true });
  for (const day of [1, 2, 3]) {
    writeFileSync(root.at(`state/snapshots/etcd-${day}.db`), '');
    utimesSync(root.at(`state/snapshots/etcd-${day}.db`), day, day);
  }
  root.standIn('df', `printf 'head\\n/dev/a 100000000 1 15001000 1%% /\\n'`);
  expect(await take()).toEqual({ exitCode: 1, said: expect.stringContaining('the kubelet evicts pods below') });
  expect(kept()).toEqual(['etcd-2.db', 'etcd-3.db']);
});

const DEFAULT_SCRIPT = etcdSnapshotFiles(DEFAULT_SCHEDULE, 'cp-1')[0]?.text ?? '';
const GIB = 1024 ** 2;

/**
 * A disk of 100 GiB, so the kubelet evicts below 15 GiB, and the reserve ends at 20 GiB. It has old snapshots, each of
 * which takes as much as the next one. `left` GiB are free without any snapshot.
 */
function diskWith(snapshots: number, left: number, eachGib = 2): void {
  const dir = root.at('state/snapshots');
  mkdirSync(dir, { recursive: true });
  for (let day = 1; day <= snapshots; day += 1) {
    writeFileSync(`${dir}/etcd-${day}.db`, '');
    truncateSync(`${dir}/etcd-${day}.db`, eachGib * GIB * 1024);
    utimesSync(`${dir}/etcd-${day}.db`, day, day);
  }
  root.standIn('etcdctl', SAVE.replace('4096000', String(eachGib * GIB * 1024)));
  const used = `$(ls ${dir} | grep -c '^etcd-.*db$') * ${eachGib * GIB}`;
  root.standIn('df', `echo; echo "/dev/a ${100 * GIB} 1 $((${left * GIB} - ${used})) 1% /"`);
}

const databases = (): readonly string[] =>
  kept().flatMap((name) => (name.endsWith('.db') ? name.replace(/^etcd-(\d{4}-.*)?|\.db$/g, '') || 'new' : []));

describe('default snapshots', () => {
  it.each([
    ['all stay on a disk with room', 3, 28, ['1', '2', 'new', '3']],
    ['are fewer if the reserve needs it', 3, 25, ['new', '3']],
    ['replace the last one if only one fits', 1, 23, ['new']],
  ])('%s', async (_what, snapshots, left, wanted) => {
    diskWith(snapshots, left);
    expect(await runOnRoot(root, DEFAULT_SCRIPT, ['once', '7'])).toEqual({ exitCode: 0, said: '' });
    expect(databases()).toEqual(wanted);
    expect(JSON.parse(root.read('state/snapshots/last.json'))).toMatchObject({ kept: wanted.length });
  });

  it.each([
    ['leave the reserve free', 0, 21, 2, []],
    ['keep the last one within the reserve', 1, 21, 2, ['1']],
    ['never cross the threshold, also not for a moment', 1, 27, 7, ['1']],
    ['give back what ends an eviction', 3, 18, 2, ['3']],
    ['keep all if other files have filled the disk', 3, 12, 2, ['1', '2', '3']],
  ])('report that none fits, and %s', async (_what, snapshots, left, eachGib, wanted) => {
    diskWith(snapshots, left, eachGib);
    expect(await runOnRoot(root, DEFAULT_SCRIPT, ['once', '7'])).toEqual({
      exitCode: 1,
      said: expect.stringMatching(/^no snapshot fits: .* 20480 MiB must stay free/) as string,
    });
    expect(databases()).toEqual(wanted);
  });

  it.each([
    [0, ['new']],
    [2, ['2', 'new']],
  ])('of a small database use the reserve, and do not become more than %s or one', async (snapshots, wanted) => {
    diskWith(snapshots, 18, 1 / 64);
    expect(await runOnRoot(root, DEFAULT_SCRIPT, ['once', '7'])).toEqual({ exitCode: 0, said: '' });
    expect(databases().toSorted()).toEqual(wanted);
  });

  it('are not those of spec.backup, which may use the reserve', async () => {
    diskWith(1, 20);
    expect(await take()).toEqual({ exitCode: 0, said: '' });
    expect(databases()).toEqual(['1', 'new']);
  });
});

describe('the service', () => {
  /** Its state at each pause, with the length of the pause. */
  async function statesOf(pauses: number): Promise<readonly string[]> {
    const log = root.at('pauses');
    mkdirSync(root.at('manifests'), { recursive: true });
    writeFileSync(root.at('manifests/etcd.yaml'), '');
    writeFileSync(log, '');
    root.standIn(
      'sleep',
      `echo "$1 $(cat ${root.at('service-state')})" >> ${log}; [ "$(wc -l < ${log})" -le ${pauses} ] || kill "$PPID"`,
    );
    await runOnRoot(root, DEFAULT_SCRIPT, ['24', '7']);
    return root.read('pauses').trimEnd().split('\n').slice(1);
  }

  it('catches up with one snapshot', async () => {
    diskWith(1, 50);
    expect([await statesOf(2), databases()]).toEqual([
      ['60 ok', '60 ok'],
      ['1', 'new'],
    ]);
  });

  it('notes in memory why a snapshot has failed', async () => {
    diskWith(0, 21);
    expect(await statesOf(1)).toEqual([expect.stringMatching(/^600 failed no snapshot fits: /)]);
  });

  it('waits 15 minutes for etcd after its start', async () => {
    root.standIn('etcdctl', 'exit 1');
    expect((await statesOf(16)).slice(-2)).toEqual([
      '60 starting',
      '60 failed no snapshot: etcd has no quorum, or does not answer',
    ]);
  });

  it.each([
    ['gives space back between two snapshots', SAVE, ['new']],
    ['deletes nothing while its member lacks the data of the cluster', withKeys(), ['1', '2', 'new']],
  ])('%s', async (_what, etcdctl, wanted) => {
    diskWith(2, 50);
    await statesOf(1);
    root.standIn('etcdctl', etcdctl);
    root.standIn('df', `echo; echo "/dev/a ${100 * GIB} 1 ${17 * GIB} 1% /"`);
    expect([await statesOf(1), databases()]).toEqual([['60 ok'], wanted]);
  });
});
