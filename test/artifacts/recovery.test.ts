import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { compileActions } from '../../src/actions/compile.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { OWN_ETCD_STATE, parseOwnEtcd } from '../../src/facts/own-etcd/own-etcd.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-recovery-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const MEMBERS = [1, 2, 3];
const url = (member: number, port: number): string => `http://127.0.0.1:3${member}${port}`;
/** It exists only in the network of the members. */
const NODE_ADDRESS = '192.0.2.1';
const DIRECTORY = '/var/lib/kubewright/kept/etcd-2-28';

/** A manifest as kubeadm writes it, but without TLS, and with ports of its own for each member. */
function manifest(member: number): string {
  const flags = {
    ...{
      'advertise-client-urls': url(member, 79),
      'data-dir': join(root, member === 1 ? 'etcd' : `etcd-${member}`),
      'feature-gates': 'InitialCorruptCheck=true',
    },
    ...{
      'initial-advertise-peer-urls': url(member, 80),
      'initial-cluster': MEMBERS.map((each) => `cp-${each}=${url(each, 80)}`).join(','),
    },
    ...{
      'listen-client-urls': url(member, 79),
      'listen-metrics-urls': `http://${NODE_ADDRESS}:3${member}81`,
      'listen-peer-urls': url(member, 80),
      name: `cp-${member}`,
    },
  };
  const lines = Object.entries(flags).map(([name, value]) => `    - --${name}=${value}\n`);
  return `spec:\n  containers:\n  - command:\n    - etcd\n${lines.join('')}    image: registry.k8s.io/etcd:3.6.8-0\n`;
}

/** Replaces systemd, which starts a member as the kubelet does, and containerd, which has the image of etcd. */
const programs = (etcd: string, etcdutl: string): Readonly<Record<string, string>> => ({
  etcdOf: `set -- $(sed -n 's/^ *- \\(--.*\\)/\\1/p' "$1"); exec '${etcd}' "$@"`,
  systemctl:
    `[ "$*" != 'start kubelet' ] || [ -e '${root}/no-kubelet' ] || [ ! -e '${root}/kubernetes/manifests/etcd.yaml' ] || ` +
    `setsid '${root}/bin/etcdOf' '${root}/kubernetes/manifests/etcd.yaml' > '${root}/log' 2>&1 &`,
  ctr:
    'for last; do :; done; case "$*" in *unmount*) rm -r "$last/usr" ;; ' +
    `*) mkdir -p "$last/usr/local/bin"; ln -s '${etcd}' "$last/usr/local/bin/etcd"; ` +
    `ln -s '${etcdutl}' "$last/usr/local/bin/etcdutl" ;; esac`,
});

/** Scripts for nodes, with the paths and the port of this test. */
function here(script: string): string {
  const places = {
    '/var/lib/etcd': 'etcd',
    '/var/lib/kubewright': 'state',
    '/run/kubewright': 'run',
    '/etc/kubernetes': 'kubernetes',
  };
  const moved = Object.entries(places).reduce((text, [path, name]) => text.replaceAll(path, join(root, name)), script);
  const withoutTls = moved.replaceAll('https://127.0.0.1:2379', url(1, 79)).replaceAll(/ --(cacert|cert|key)=\S+/g, '');
  return withoutTls.replaceAll('export PATH=', `export PATH=${root}/bin:`);
}

const ask = `etcdctl --endpoints=${url(1, 79)} --command-timeout=5s`;

/** The steps print their results after a name. */
const BEGINNING = `ip link set lo up; ip address add ${NODE_ADDRESS} dev lo; export PATH=${root}/bin:$PATH KW_NONCE=n KW_IN=${root}
told() { name=$1; shift; "$@" 2>&1 | sed "s/^/$name: /"; }
works() { until ${ask} endpoint health > /dev/null 2>&1; do sleep 0.2; done; }
for n in ${MEMBERS.join(' ')}; do etcdOf ${root}/member-$n > ${root}/log-$n 2>&1 & eval "pid$n=$!"; done
works
for n in $(seq 20); do ${ask} put "key-$n" "$n" > /dev/null; done`;

const STORY = `${BEGINNING}
kill -9 $pid2 $pid3; wait $pid2 $pid3; sleep 2
told before sh ${root}/state.sh
told script sh ${root}/alone.sh
works
told after sh ${root}/state.sh
told flag grep -e --initial-cluster-state ${root}/kubernetes/manifests/etcd.yaml
told keys ${ask} get --prefix key- --count-only -w fields
told new ${ask} put new 1
told revision ${ask} get new -w fields
etcdOf ${root}/member-2 > ${root}/log-2 2>&1 & pid2=$!
etcdOf ${root}/member-3 > ${root}/log-3 2>&1 & pid3=$!
for n in $(seq 300); do kill -0 $pid2 2> /dev/null || kill -0 $pid3 2> /dev/null || break; sleep 0.2; done
told ended sh -c "kill -0 $pid2 || kill -0 $pid3 || echo both"
told health ${ask} endpoint health
told aside sh ${root}/aside.sh
told left ls ${root}/etcd ${root}/kubernetes/manifests ${root}/state/kept/*
`;

const MEMBER = `${root}/etcd/member`;
const MANIFEST = `${root}/kubernetes/manifests/etcd.yaml`;

/** Old revisions fill the database. */
const FULL_STORY = `sed -i 's/^    - etcd$/&\\n    - --quota-backend-bytes=3000000/' ${root}/member-? ${MANIFEST}
${BEGINNING}
for n in $(seq 30); do head -c 500000 /dev/zero | tr '\\0' x | ${ask} put large > /dev/null 2>&1 || break; done
told alarm ${ask} alarm list
kill -9 $pid2 $pid3; wait $pid2 $pid3
told script sh ${root}/alone.sh
grep -q existing ${MANIFEST} || exit
until ${ask} get key-1 > /dev/null 2>&1; do sleep 0.2; done
told write ${ask} put new 1
told keys ${ask} get --prefix key- --count-only -w fields
`;
const askOld = `etcdctl --endpoints=${url(2, 79)} --command-timeout=5s`;

/** The log of cp-1 lacks the last write, as after a power cut on a disk that had not stored it. */
const AHEAD_STORY = `${BEGINNING}
sum() { (cd "$1" && find . -type f | sort | xargs cksum | cksum); }
sleep 1; cp -a ${MEMBER}/wal ${root}/wal
${ask} put key-last 1 > /dev/null; sleep 1
kill $pid1; wait $pid1; kill -9 $pid2 $pid3; wait
rm -r ${MEMBER}/wal; mv ${root}/wal ${MEMBER}/wal
told original sum ${MEMBER}

touch ${root}/no-kubelet
sed -i 's/^    - etcd$/&\\n    - --no-such-flag/' ${MANIFEST}
told rejected sh ${root}/alone.sh
told after-rejected sum ${MEMBER}
sed -i /no-such-flag/d ${MANIFEST}

cp -a ${MEMBER}/snap/db ${root}/db
dd if=/dev/zero of=${MEMBER}/snap/db bs=4096 seek=2 count=$(($(stat -c %s ${root}/db) / 4096 - 2)) conv=notrunc status=none
told before-damaged sum ${MEMBER}
told damaged sh ${root}/alone.sh
told after-damaged sum ${MEMBER}
told remains ls ${root}/etcd
mv ${root}/db ${MEMBER}/snap/db; rm ${root}/no-kubelet

mkdir -p ${root}/state/kept/etcd-2-28/member; touch ${root}/state/kept/etcd-2-28/member/earlier
told restored sh ${root}/alone.sh
grep -q existing ${MANIFEST} || exit
works
told kept sum ${root}/state/kept/etcd-2-28/member-*
told earlier ls ${root}/state/kept/etcd-2-28/member
told restored-keys ${ask} get --prefix key- --count-only -w fields
told history ${ask} get key-1 --rev 5
told former cat ${MEMBER}/former-ids

etcdOf ${root}/member-2 > ${root}/log-2 2>&1 &
etcdOf ${root}/member-3 > ${root}/log-3 2>&1 &
for n in $(seq 30); do ${askOld} put key-stale 1 > /dev/null 2>&1 && break; sleep 1; done; sleep 3
told old-members ${askOld} member list
told old-keys ${askOld} get key-stale --keys-only
told write ${ask} put new 1
told later-keys ${ask} get --prefix key- --count-only -w fields
told later-members ${ask} member list
`;

let lines: readonly string[] = [];
const of = (name: string): string =>
  lines.flatMap((line) => (line.startsWith(`${name}: `) ? [line.slice(name.length + 2)] : [])).join('\n');

/** Everything runs in namespaces of its own: scripts that end etcd see no other processes. */
async function play(story: string): Promise<void> {
  for (const name of readdirSync(root)) rmSync(join(root, name), { recursive: true });
  const { signal } = new AbortController();
  const made = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl', 'etcdutl'], { signal });
  for (const name of ['bin', 'etcd', 'state', 'run', 'kubernetes/manifests'])
    mkdirSync(join(root, name), { recursive: true });
  const write = (name: string, text: string): void => writeFileSync(join(root, name), text, { mode: 0o755 });
  for (const [name, text] of Object.entries(programs(made.get('etcd')!.path, made.get('etcdutl')!.path)))
    write(`bin/${name}`, `#!/bin/sh\n${text}\n`);
  write('bin/etcdctl', `#!/bin/sh\nexec '${made.get('etcdctl')!.path}' "$@"\n`);
  for (const member of MEMBERS) write(`member-${member}`, manifest(member));
  write('kubernetes/manifests/etcd.yaml', manifest(1));
  const script = (action: Parameters<typeof compileActions>[0][number]['action']): string =>
    here(compileActions([{ role: 'goal', action }]).script);
  write('state.sh', here(OWN_ETCD_STATE));
  write('alone.sh', script({ kind: 'etcd-alone', node: 'cp-1', others: ['cp-2', 'cp-3'], directory: DIRECTORY }));
  write('aside.sh', script({ kind: 'etcd-set-aside', node: 'cp-1', directory: `${DIRECTORY}-later` }));
  write('story.sh', story);
  const { stdout } = spawnSync(
    'unshare',
    ['--pid', '--net', '--mount', '--fork', '--mount-proc', 'sh', join(root, 'story.sh')],
    { cwd: root, encoding: 'utf8', maxBuffer: 1e8 },
  );
  lines = stdout.split('\n');
}

describe('a member with intact data', () => {
  beforeAll(() => play(STORY), 600_000);

  it('the log of etcd shows how recent its data is, without a quorum', () => {
    const { log, isAnswering, hasLeader, members } = parseOwnEtcd(of('before'));
    expect({ isAnswering, hasLeader, members: members.map(({ name }) => name).toSorted() }).toEqual({
      isAnswering: true,
      hasLeader: false,
      members: ['cp-1', 'cp-2', 'cp-3'],
    });
    expect(log).toMatchObject({ memberId: members.find(({ name }) => name === 'cp-1')?.id });
    // Three members, their names, the version of the cluster and the writes.
    expect(log?.committed).toBeGreaterThanOrEqual(27);
    expect(log?.last).toBe(log?.committed);
  });

  it('one member continues alone with all writes, and new ones get no revisions that clients may have seen', () => {
    expect(of('script')).toBe('##kw n started 0\n##kw n finished 0');
    const { hasLeader, members } = parseOwnEtcd(of('after'));
    expect({ hasLeader, members: members.map(({ name }) => name) }).toEqual({ hasLeader: true, members: ['cp-1'] });
    expect(of('keys')).toContain('"Count" : 20');
    expect(Number(/"ModRevision" : (\d+)/.exec(of('revision'))?.[1])).toBeGreaterThan(120);
  });

  it('members that return with a quorum of the old cluster end by themselves', () => {
    expect(of('ended')).toContain('both');
    expect(of('health')).toContain('is healthy');
  });

  it('a member that is set aside keeps its data in another place', () => {
    expect(of('aside')).toContain('##kw n finished 0');
    const left = of('left').replaceAll(root, '');
    expect(left).toContain('/state/kept/etcd-2-28-later:\nmanifests\nmember');
    expect(left).toContain('/state/kept/etcd-2-28:\nmember');
    expect(left).toContain('/kubernetes/manifests:\n\n');
  });

  it('the survivor can no longer found a cluster without its data', () => {
    expect(of('flag')).toBe('    - --initial-cluster-state=existing');
  });
});

describe('a member whose database is ahead of its log', () => {
  beforeAll(() => play(AHEAD_STORY), 600_000);

  it("keeps its data if etcd ends for another reason, and shows etcd's reason", () => {
    expect(of('rejected')).toContain('etcd says: flag provided but not defined: -no-such-flag');
    expect(of('rejected')).not.toContain('finished');
    expect(of('after-rejected')).toBe(of('original'));
  });

  it('keeps its data if the database is damaged too, and shows no stack trace', () => {
    expect(of('damaged')).toMatch(/etcd says: .*[^]*is unchanged$/);
    expect(of('damaged')).not.toContain('goroutine');
    expect([of('after-damaged'), of('remains')]).toEqual([of('before-damaged'), 'member']);
  });

  it('continues with all writes of the database, and with raised revisions', () => {
    expect(of('restored')).toMatch(/database was ahead of its log[^]*finished 0$/);
    expect(of('restored-keys')).toContain('"Count" : 21');
    expect(Number(/"Revision" : (\d+)/.exec(of('restored-keys'))?.[1])).toBeGreaterThan(1e9);
    expect(of('history')).toContain('required revision has been compacted');
  });

  it('keeps the original data, next to the copy of an earlier recovery', () => {
    expect([of('kept'), of('earlier')]).toEqual([of('original'), 'earlier']);
  });

  it('takes nothing from members that return with a quorum, and knows the ID under which they list it', () => {
    expect(of('old-keys')).toContain('key-stale');
    expect([of('write'), of('later-members').split('\n').length]).toEqual(['OK', 1]);
    expect(of('later-keys')).toContain('"Count" : 21');
    expect(of('old-members')).toContain(`${of('former')}, started, cp-1`);
    expect(of('later-members')).not.toContain(of('former'));
  });
});

it('a member whose database is full continues alone, and accepts writes', { timeout: 600_000 }, async () => {
  await play(FULL_STORY);
  expect(of('alarm')).toContain('NOSPACE');
  expect([of('script'), of('write')]).toEqual(['##kw n started 0\n##kw n finished 0', 'OK']);
  expect(of('keys')).toContain('"Count" : 20');
});
