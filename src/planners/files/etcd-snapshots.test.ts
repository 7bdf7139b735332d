import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { writePki } from '../../actions/testing/write-pki.ts';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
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
