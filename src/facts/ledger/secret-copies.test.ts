import { existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { beforeEach, expect, it, vi } from 'vitest';
import { hostForTest, put, values, write } from '../../actions/testing/ledger-steps.ts';
import type { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { goal } from '../../planners/board/step-types.ts';
import { decideWhatGoes } from '../../planners/reset/what-goes.ts';
import { item, tree } from '../../planners/testing/deployed-ledger.ts';
import { ENCRYPTION_CONFIG, KEPT_DIR, SNAPSHOT_DIR, STATE_DIR } from '../../shell/remote-paths.ts';
import { ADMIN_CONF, KUBERNETES_DIR } from '../kubernetes-paths.ts';
import { NO_LEDGER, type LedgerItem } from './ledger-facts.ts';
import { LEDGER_STATE } from './ledger-script.ts';
import { parseLedger } from './parse-ledger.ts';

vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = hostForTest();
  root.moves(KUBERNETES_DIR, '/root/.kube', '/home', '/var/backups', '/etc/ssl/etcd');
  root.standIn('sync');
  root.run([write(root.at('etc', 'a'))], values);
});

const at = (path: string): string => root.at(path.replace(STATE_DIR, 'state'));
const found = (): readonly string[] =>
  parseLedger(root.look(LEDGER_STATE).replaceAll(root.at('state'), STATE_DIR).replaceAll(root.path, '')).copies ?? [];

const KEPT = ['before-restore-2026-01-31T120000Z', 'etcd-3-42', 'damaged-2026-02-01T080000Z', 'way-back-17'].map(
  (name) => `${KEPT_DIR}/${name}`,
);
const ORIGINAL = `${KEPT_DIR}/${'ab'.repeat(32)}`;

it("deletes kept copies and snapshots, and leaves the original of a user's file", () => {
  for (const folder of [...KEPT, SNAPSHOT_DIR]) put(at(`${folder}/pki/ca.key`), 'key');
  put(at(ORIGINAL), 'theirs');
  expect(found()).toEqual([...KEPT, SNAPSHOT_DIR]);
  const deletion = goal({ kind: 'given-back', items: [], copies: found() });
  expect([root.run([deletion]).exitCode, found(), existsSync(at(ORIGINAL))]).toEqual([0, [], true]);
});

it('finds kept copies that the reset of an earlier version has left without a ledger', () => {
  root.forgetLedger();
  put(at(ORIGINAL), 'theirs');
  expect(root.ledgerFacts()).toEqual(NO_LEDGER);
  put(at(`${KEPT[1]}/member/snap/db`), 'data');
  expect(found()).toEqual([KEPT[1]]);
});

it('lists no folder for snapshots that is empty or leads to a place of the user', () => {
  put(root.at('nas', 'a.db'), 'data');
  symlinkSync(root.at('nas'), at(SNAPSHOT_DIR));
  mkdirSync(root.at('state', 'etcd-snapshots'));
  expect(found()).toEqual([]);
});

const SNAPSHOT = ['etcd-1.db', 'etcd-1.encryption.json', 'etcd-1.pki.tar'];
function leave(): number | null {
  root.moves('/run/kubewright');
  const closed = goal({ kind: 'ledger-closed', stays: [], keeps: [] });
  return root.run([goal({ kind: 'given-back', items: [], copies: found() }), closed]).exitCode;
}

it("deletes our snapshots behind a link, and leaves the user's files there", () => {
  for (const name of ['a.db', ...SNAPSHOT]) put(root.at('disk', name), 'data');
  symlinkSync(root.at('disk'), at(SNAPSHOT_DIR));
  expect(found()).toEqual([SNAPSHOT_DIR]);
  expect([leave(), found(), readdirSync(root.at('disk'))]).toEqual([0, [], ['a.db']]);
});

it('leaves snapshots on a file server, which other control planes may use', () => {
  for (const name of SNAPSHOT) put(at(`${SNAPSHOT_DIR}/${name}`), 'data');
  root.standIn('df', 'exit 1');
  expect([found(), leave(), readdirSync(at(SNAPSHOT_DIR))]).toEqual([[], 0, SNAPSHOT]);
});

it('empties a folder for snapshots that is a mount point, and ends the reset', () => {
  for (const name of SNAPSHOT) put(at(`${SNAPSHOT_DIR}/${name}`), 'data');
  root.standIn('rm', `case "$* " in *' ${at(SNAPSHOT_DIR)} '*) exit 1 ;; esac; exec /bin/rm "$@"`);
  expect([leave(), readdirSync(at(SNAPSHOT_DIR)), root.ledgerFacts()]).toEqual([0, [], NO_LEDGER]);
});

it("finds Kubespray's backups of etcd on its machines, and no backups of the user", () => {
  const backup = '/var/backups/etcd-2025-03-01_10:20:30';
  for (const folder of [backup, '/var/backups/etcd-mine']) put(at(`${folder}/snapshot.db`), 'data');
  expect(found()).toEqual([]);
  put(at('/etc/ssl/etcd/ssl/ca.pem'), 'ca');
  expect(found()).toEqual([backup]);
});

it.each([[undefined], [true as const]])('the end of a reset keeps snapshots: %s', (keepsSnapshots) => {
  const snapshot = put(at(`${SNAPSHOT_DIR}/a.db`), 'data');
  root.moves('/run/kubewright');
  root.run([goal({ kind: 'ledger-closed', stays: [], keeps: [], ...(keepsSnapshots && { keepsSnapshots }) })]);
  expect(existsSync(snapshot)).toBe(keepsSnapshots === true);
});

const cluster = (authority: string, server: string): string =>
  `- cluster:\n    certificate-authority-data: ${authority}\n    server: https://${server}\n  name: kubernetes\n`;
const kubeconfig = (clusters: string, user = 'kubernetes-admin'): string =>
  `clusters:\n${clusters}users:\n- name: ${user}\n  user:\n    client-key-data: a2V5\n`;
const OWN = cluster('b3du', 'api.demo.kubewright.internal:7443');

it.each([
  ['a copy of admin.conf', kubeconfig(OWN), true],
  ['a copy from before the adoption', kubeconfig(cluster('b3du', '10.0.0.11:6443')), true],
  ['a copy from before a CA rotation', kubeconfig(cluster('b2xk', 'api.demo.kubewright.internal:7443')), true],
  ['the kubeconfig of another cluster', kubeconfig(cluster('b3RoZXI=', '10.0.0.99:6443')), false],
  ['a kubeconfig with two clusters', kubeconfig(OWN + cluster('b3RoZXI=', '10.0.0.99:6443')), false],
  ['the kubeconfig of a person', kubeconfig(OWN, 'ada'), false],
])('finds in home directories only a copy of admin.conf: %s', (_name, text, isCopy) => {
  const paths = ['/root/.kube/config', '/home/ops/.kube/config'];
  put(at(ADMIN_CONF), kubeconfig(OWN));
  for (const path of paths) put(at(path), text);
  expect(found()).toEqual(isCopy ? paths : []);
});

it.each(['/', '/opt/local-path-provisioner', `${KEPT_DIR}/etcd-1/../..`, '/home/../.kube/config', ORIGINAL])(
  'a machine cannot report %s as a copy',
  (path) => expect(parseLedger(`##\n##copy ${path}\n`).copies).toBeUndefined(),
);

const edited = (path: string): LedgerItem =>
  item({ path, what: 'secret', now: 'file 600 root:root', written: ['ours'], digest: 'edited' });

it.each<readonly [string, LedgerItem, readonly string[]]>([
  ['an edited file with the key for Secrets', edited(ENCRYPTION_CONFIG), [ENCRYPTION_CONFIG]],
  ["a secret file of the user's that others have changed", edited('/etc/vpn/login'), []],
  [
    "a kubelet's folder that had content before",
    { ...tree('/var/lib/kubelet', '40 755 root:root'), existed: true, was: '1 755 root:root' },
    ['/var/lib/kubelet/pki'],
  ],
])('of %s, these go', (_name, left, copies) => {
  expect(decideWhatGoes({ ...NO_LEDGER, items: [left] }).copies).toEqual(copies);
});
