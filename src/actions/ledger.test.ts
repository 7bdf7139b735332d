import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { NO_LEDGER, hasPreflight, isAsBefore, wasFilled } from '../facts/ledger/ledger-facts.ts';
import { FORMER_MEMBER } from '../facts/ledger/ledger-script.ts';
import { CLUSTER_CA, KUBELET_CONF } from '../facts/kubernetes-paths.ts';
import { decideWhatGoes } from '../planners/reset/what-goes.ts';
import { goal } from '../planners/board/step-types.ts';
import { sha256 } from '../util/sha256.ts';
import { OURS, OWNER, giveBack, hostForTest, itemAt, put, values, write } from './testing/ledger-steps.ts';
import type { FakeRoot } from './testing/run-compiled.ts';

// Starts programs and tests many cases, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => void (root = hostForTest()));

describe('the ground: what a machine was, with the first line of its ledger', () => {
  beforeEach(() => {
    root.forgetLedger();
    for (const filter of ['iptables-nft-save', 'ip6tables-nft-save', 'iptables-legacy-save', 'ip6tables-legacy-save'])
      root.standIn(filter, `printf ':INPUT ACCEPT [0:0]\\n:KUBE-OLD - [0:0]\\n'`);
    root.standIn('nft', `printf 'table inet mine\\n'`);
    for (const link of ['eth0', 'flannel.7']) mkdirSync(root.at('sys', 'class', 'net', link), { recursive: true });
    put(root.at('proc/sys/net/ipv4/ip_forward'), '0\n');
  });

  it('holds directories, interfaces, the packet filter and settings, for root alone', () => {
    mkdirSync(root.at('/var/lib/etcd'), { recursive: true });
    put(root.at('/opt/cni/bin/theirs'), 'x');
    root.run([write(root.at('etc', 'a'))], values);
    const facts = root.ledgerFacts();
    expect(itemAt(facts, root.at('/etc/cni'))).toMatchObject({ what: 'tree', existed: false, now: 'absent' });
    expect(itemAt(facts, root.at('/var/lib/etcd'))).toMatchObject({
      existed: true,
      was: `0 755 ${OWNER}`,
      now: `0 755 ${OWNER}`,
    });
    expect(itemAt(facts, root.at('/opt/cni'))).toMatchObject({ existed: true, was: `2 755 ${OWNER}` });
    expect(itemAt(facts, root.at('proc/sys/net/ipv4/ip_forward'))).toMatchObject({
      what: 'sysctl',
      was: '0',
      now: '0',
    });
    const names = (what: string) =>
      root
        .wholeLedger()
        .find((line) => line.what === what)
        ?.was.trim();
    expect([names('links'), names('chains'), names('tables')]).toEqual(['eth0 flannel.7', 'KUBE-OLD', 'inet/mine']);
    expect(
      facts.items.filter(({ what }) => ['links', 'chains', 'tables'].includes(what)).map(({ now }) => now),
    ).toEqual(['', '', '']);
    expect([
      statSync(root.at('state', 'ledger.jsonl')).mode & 0o777,
      statSync(root.at('state', 'backup')).mode & 0o777,
    ]).toEqual([0o600, 0o700]);
  });

  it.each([
    ['reset removes them', false],
    ['they stay if other software has written there before', true],
  ])('gets the directory of audit logs, which 0.1.0 did not record: %s', (_what, isShared) => {
    const logs = root.at('/var/log/kubernetes');
    root.run([write(root.at('a'))], values);
    const older = root.wholeLedger().filter(({ path }) => path !== logs);
    put(root.at('state', 'ledger.jsonl'), older.map((line) => `${JSON.stringify(line)}\n`).join(''));
    if (isShared) put(`${logs}/theirs.log`, 'x');
    root.run([write(root.at('audit-policy'))], values);
    put(`${logs}/audit/audit.log`, 'x');
    root.run([write(root.at('b'))], values);
    expect(root.wholeLedger().filter(({ path }) => path === logs)).toMatchObject([{ what: 'tree', existed: isShared }]);
    expect(decideWhatGoes(root.ledgerFacts()).items.some(({ path }) => path === logs)).toBe(!isShared);
  });

  it('is written once, whatever comes later', () => {
    root.run([write(root.at('a'))], values);
    const preflight = root.wholeLedger().length;
    mkdirSync(root.at('/var/lib/etcd'), { recursive: true });
    root.run([write(root.at('b'))], values);
    expect(root.wholeLedger()).toHaveLength(preflight + 1);
    expect(itemAt(root.ledgerFacts(), root.at('/var/lib/etcd'))).toMatchObject({ existed: false });
  });

  it('has a directory of empty directories for empty, and gives these back', () => {
    const tree = root.at('/etc/kubernetes');
    mkdirSync(`${tree}/manifests/deep`, { recursive: true });
    chmodSync(`${tree}/manifests`, 0o750);
    root.run([write(root.at('a'))], values);
    expect(wasFilled(itemAt(root.ledgerFacts(), tree))).toBe(false);
    expect(isAsBefore(itemAt(root.ledgerFacts(), tree))).toBe(true);
    put(`${tree}/manifests/etcd.yaml`, 'x');
    put(`${tree}/pki/ca.crt`, 'x');
    expect(root.run([giveBack([itemAt(root.ledgerFacts(), tree)])]).exitCode).toBe(0);
    expect([readdirSync(tree), readdirSync(`${tree}/manifests`), statSync(`${tree}/manifests`).mode & 0o777]).toEqual([
      ['manifests'],
      ['deep'],
      0o750,
    ]);
    expect(isAsBefore(itemAt(root.ledgerFacts(), tree))).toBe(true);
  });

  it('looks into a directory that is a link to another place', () => {
    const [filled, empty] = [root.at('data', 'containerd'), root.at('data', 'etcd')];
    put(`${filled}/theirs`, 'x');
    mkdirSync(empty, { recursive: true });
    mkdirSync(root.at('var', 'lib'), { recursive: true });
    symlinkSync(filled, root.at('/var/lib/containerd'));
    symlinkSync(empty, root.at('/var/lib/etcd'));
    root.run([write(root.at('a'))], values);
    put(`${filled}/ours`, 'x');
    put(`${empty}/member/ours`, 'x');
    const facts = root.ledgerFacts();
    const { items, stays } = decideWhatGoes(facts);
    expect(items.map(({ path }) => path)).toContain(root.at('/var/lib/etcd'));
    expect(stays.join('\n')).toContain(`directories with new content: ${root.at('/var/lib/containerd')}`);
    expect(root.run([giveBack(items.filter(({ what }) => what === 'tree'))]).exitCode).toBe(0);
    expect([readdirSync(empty), readdirSync(filled), readlinkSync(root.at('/var/lib/etcd'))]).toEqual([
      [],
      ['ours', 'theirs'],
      empty,
    ]);
  });

  it('says that what lay there before is not the cluster’s to lose, and what came later is', () => {
    root.run([write(root.at('a'))], values);
    mkdirSync(root.at('sys', 'class', 'net', 'cni0'), { recursive: true });
    root.standIn('iptables-nft-save', `printf ':KUBE-NEW - [0:0]\\n:KUBE-OLD - [0:0]\\n:DOCKER - [0:0]\\n'`);
    const named = root.ledgerFacts().items.filter(({ what }) => what === 'links' || what === 'chains');
    expect(named.map(({ now }) => now)).toEqual(['cni0', 'KUBE-NEW']);
  });
});

describe('the ledger', () => {
  it('has one line for a path and content, so that it does not grow with runs', () => {
    const path = root.at('a');
    root.run([write(path)], values);
    const lines = root.wholeLedger().length;
    root.run([write(path)], values);
    root.run([write(path)], values);
    expect(root.wholeLedger()).toHaveLength(lines);
  });

  it('is read past a line that a power cut has halved, and goes on after it', () => {
    root.run([write(root.at('a'))], values);
    writeFileSync(root.at('state', 'ledger.jsonl'), `${root.read('state', 'ledger.jsonl')}{"path":"/half","wh`);
    root.run([write(root.at('b'))], values);
    expect(root.ledgerFacts().items.map(({ path }) => path)).toEqual([root.at('a'), root.at('b')]);
  });

  it.each([
    ['in what it is', '","what":"fi'],
    ['after the digest', `","what":"file","sha256":"${sha256(OURS)}","existed":tr`],
    ['before its end, the line of an earlier version', `","what":"file","sha256":"${sha256(OURS)}","existed":tr\n`],
    ['into zeros', '\0\0\0\0'],
  ])('keeps the original of a path whose own line was halved: %s', (_where, rest) => {
    const path = put(root.at('hosts'), 'theirs');
    root.run([write(root.at('a'))], values);
    writeFileSync(
      root.at('state', 'ledger.jsonl'),
      `${root.read('state', 'ledger.jsonl')}${rest.startsWith('\0') ? '' : `{"path":"${path}`}${rest}`,
    );
    expect(root.run([write(path)], values).exitCode).toBe(0);
    const item = itemAt(root.ledgerFacts(), path);
    expect(item).toMatchObject({ existed: true, backup: sha256('theirs'), written: [sha256(OURS)] });
    expect(root.run([giveBack([item])]).exitCode).toBe(0);
    expect(readFileSync(path, 'utf8')).toBe('theirs');
  });

  it('is read where an early version began it, which did not say what was there', () => {
    const path = put(root.at('a'), OURS);
    writeFileSync(
      root.at('state', 'ledger.jsonl'),
      `${JSON.stringify({ path, what: 'file', sha256: sha256(OURS), existed: false, backup: '', run: 'old' })}\n`,
    );
    const facts = root.ledgerFacts();
    expect([facts.items.map((item) => item.path), hasPreflight(facts)]).toEqual([[path], false]);
  });

  it('tells a former node from a machine that is only prepared, and from a node', () => {
    const look = (): string => root.look(FORMER_MEMBER.replace(KUBELET_CONF, root.at(KUBELET_CONF)));
    root.cluster = 'demo';
    root.run([write(root.at('a'))], values);
    const prepared = look();
    for (const path of [CLUSTER_CA, KUBELET_CONF]) put(root.at(path), 'x');
    root.run([write(root.at('b'))], values);
    const joined = look();
    for (const path of [CLUSTER_CA, KUBELET_CONF]) rmSync(root.at(path));
    root.run([write(root.at('c'))], values);
    expect([prepared, joined, look()]).toEqual(['', '', 'yes\n']);
  });

  it('says of which cluster the machine is, and by which CA once that is there, each once; the last counts', () => {
    const claims = () =>
      root
        .wholeLedger()
        .filter(({ what }) => what === 'cluster')
        .map(({ path, sha256: authority }) => [path, authority]);
    const runAs = (cluster: string, name: string) => {
      root.cluster = cluster;
      root.run([write(root.at(name))], values);
    };
    runAs('demo', 'a');
    put(root.at(CLUSTER_CA), 'ca');
    root.run([write(root.at('b')), write(root.at('c'))], values);
    rmSync(root.at(CLUSTER_CA));
    runAs('demo', 'd');
    expect(claims()).toEqual([
      ['demo', ''],
      ['demo', sha256('ca')],
    ]);
    const facts = root.ledgerFacts();
    expect([facts.claim, facts.items.map(({ path }) => path)]).toEqual([
      { cluster: 'demo', authority: sha256('ca') },
      ['a', 'b', 'c', 'd'].map((name) => root.at(name)),
    ]);
    for (const cluster of ['other', 'demo', '']) runAs(cluster, `of ${cluster}`);
    expect(claims().slice(2)).toEqual([
      ['other', ''],
      ['demo', ''],
    ]);
  });

  it('has the CA with which kubeadm came to its end', () => {
    root.cluster = 'demo';
    root.standIn('kubeadm', `mkdir -p ${dirname(root.at(CLUSTER_CA))}; printf ca > ${root.at(CLUSTER_CA)}`);
    expect(
      root.run([goal({ kind: 'kubeadm-join', node: 'w-1', role: 'worker', config: [{ text: sha256(OURS) }] })], values)
        .exitCode,
    ).toBe(0);
    expect(root.ledgerFacts().claim).toEqual({ cluster: 'demo', authority: sha256('ca') });
  });

  it('is not there where files were sent and no script has run: they are told, and go', () => {
    root.forgetLedger();
    put(root.at('state', 'blobs', 'd1.part'), 'x');
    expect(root.ledgerFacts()).toEqual({ ...NO_LEDGER, uploads: 1 });
    root.standIn('sync');
    root.run([goal({ kind: 'ledger-closed', stays: [], keeps: [] })]);
    expect(root.ledgerFacts()).toEqual(NO_LEDGER);
  });

  it('has the state of every file, even if they cannot be read together', () => {
    const path = root.at('etc', 'a');
    root.run([write(path)], values);
    root.standIn('awk', 'exit 2');
    expect(itemAt(root.ledgerFacts(), path)).toMatchObject({ now: `file 600 ${OWNER}`, digest: sha256(OURS) });
  });

  it('has every directory that was made', () => {
    root.run([write(root.at('etc', 'new', 'deep', 'file'))], values);
    expect(root.wholeLedger().flatMap(({ path, what }) => (what === 'directory' ? [path] : []))).toEqual([
      root.at('etc'),
      root.at('etc', 'new'),
      root.at('etc', 'new', 'deep'),
    ]);
  });

  it('keeps its lines apart whatever a path holds', () => {
    const path = root.at(`a "b" c\\d`);
    root.run([write(path)], values);
    expect(root.ledgerFacts().items).toMatchObject([{ path, now: `file 600 ${OWNER}`, digest: sha256(OURS) }]);
  });
});
