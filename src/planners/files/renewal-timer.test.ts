import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { KUBE_VIP_MANIFEST } from '../../facts/adoption/kube-vip.ts';
import { CA_ROTATION_MARKS } from '../../facts/ca-rotation.ts';
import { RENEWAL_MARK } from '../../facts/expiring-certificates.ts';
import { ADMIN_CONF, CLUSTER_CA, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { parseLock } from '../../facts/observe/parse-lock.ts';
import { RENEWAL_RESULT, RENEWAL_SERVICE, RENEWAL_TIMER, renewalTimerOn } from '../../facts/renewal-timer.ts';
import { contextOf } from '../../model/cluster.ts';
import { ADOPTION_DIR } from '../../shell/adoption-paths.ts';
import { PIDS_SHELL } from '../../shell/pod-processes.ts';
import { RUN_LOCK, STATE_DIR, UPGRADE_DIR } from '../../shell/remote-paths.ts';
import { sha256 } from '../../util/sha256.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { renewalTimerFiles } from './renewal-timer.ts';
import { constant } from '../../model/scope.ts';
import { kubeadmCerts, loginWith as login, validFor } from '../../actions/testing/kubeadm-certs.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const cluster = clusterOf(plainEntry);
const wide = { ...cluster.wide, keyType: 'RSA-3072', validityPeriod: constant('4800h0m0s') } as const;
const files = renewalTimerFiles(contextOf({ ...cluster, wide }, cluster.nodes[0]!));
const script = files[0]!.text;
const SERVED = ['apiserver', 'etcd/server', 'etcd/peer'].map((name) => `${PKI_DIR}/${name}.crt`);
const [DUE, NEW] = [validFor(59), validFor(61)];
const RENEWED = validFor(62);

/** `openssl req` cannot set the start before 3.4. The script checks no signature. */
function startingIn2049(certificate: string): string {
  const bytes = new X509Certificate(certificate).raw.toString('latin1').replace(/\d{12}Z/, '490101000000Z');
  return new X509Certificate(Buffer.from(bytes, 'latin1')).toString();
}

let machine: string;
const at = (path: string): string => join(machine, path);
const read = (path: string): string => (existsSync(at(path)) ? readFileSync(at(path), 'utf8') : '');
const lock = () => parseLock(`${read(RUN_LOCK)}${Date.now() / 1000}`);
const unit = (active: string) => ({ load: 'loaded', active, enabled: 'enabled', mainPid: 0 });
/** What `status` makes of a result, and of the exit code that systemd has seen. */
const timerOf = (text: string, exitCode: number | null = 0, now = new Date()) =>
  renewalTimerOn(
    {
      files: { [RENEWAL_RESULT]: { type: 'file', text, sha256: '', sizeBytes: 0, mode: '', owner: '' } },
      units: { [RENEWAL_TIMER]: unit('active'), [RENEWAL_SERVICE]: unit(exitCode === 0 ? 'inactive' : 'failed') },
    },
    now,
  );
const resultOf = (text: string) => timerOf(text)?.last;

function write(path: string, text: string): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text, { mode: 0o755 });
}
const standIn = (program: string, shell: string): void => write(`bin/${program}`, `#!/bin/sh\n${shell}\n`);

/** Runs the script below a folder. Each wait has one try, and a stopped component gets another process. */
function run() {
  const moved = script
    .replaceAll(/\/etc\/kubernetes|\/(var\/lib|run)\/kubewright/g, at)
    .replace(/^export PATH=/m, `$&${at('bin')}:`)
    .replace(PIDS_SHELL, () => `kw_pids() { if grep -qs "$1" stopped; then echo $$; else echo ${process.pid}; fi; }`);
  const { status } = spawnSync('/bin/sh', ['-c', moved], {
    cwd: machine,
    env: { RUNTIME_DIRECTORY: machine, KW_FACTOR: '0' },
  });
  return { status, ...resultOf(read(RENEWAL_RESULT)) };
}

beforeEach(() => {
  machine = mkdtempSync(join(tmpdir(), 'kw-timer-'));
  mkdirSync(at(STATE_DIR), { recursive: true });
  for (const path of [CLUSTER_CA, `${PKI_DIR}/ca.key`, ...SERVED]) write(path, NEW);
  write('shown', RENEWED);
  write(ADMIN_CONF, login(DUE));
  const note = `[ "$1" = version ] || { cp ${at(RUN_LOCK)} locks; cp certificates/renewal.yaml .; }`;
  standIn('kubeadm', `${note}\n${kubeadmCerts(machine, RENEWED)}`);
  standIn('crictl', 'if [ "$1" = ps ]; then echo "$4" | tr -d ^$; else echo "$4" >> stopped; fi');
  standIn('openssl', '[ "$1" != s_client ] || exec cat shown; PATH=${PATH#*:} exec openssl "$@"');
  for (const program of ['kubectl', 'sync']) standIn(program, ':');
});
afterEach(() => rmSync(machine, { recursive: true, force: true }));

it('renews under the next lock, restarts only the readers of kubeconfigs, and then takes no lock', () => {
  write(RUN_LOCK, '{"token":4,"runId":"a","until":0,"holder":{}}\n');
  write(KUBE_VIP_MANIFEST, `path: ${ADMIN_CONF}`);
  const first = run();
  expect(first).toMatchObject({ status: 0, result: 'renewed', renewedAt: expect.any(String) });
  expect(parseLock(`${read('locks')}${Date.now() / 1000}`)).toMatchObject({ token: 5, isHeld: true });
  expect(parseAllDocuments(read('renewal.yaml'))[1]?.toJS()).toMatchObject({
    kubernetesVersion: 'v1.36.3',
    encryptionAlgorithm: 'RSA-3072',
    certificateValidityPeriod: '4800h0m0s',
  });
  expect(run()).toMatchObject({ status: 0, result: 'not-due', renewedAt: first.renewedAt });
  expect(read('stopped')).toBe('kube-vip\nkube-controller-manager\nkube-scheduler\n');
  expect(lock()).toMatchObject({ token: 5, isHeld: false });
});

it('renews a certificate that is not valid yet', () => {
  write(ADMIN_CONF, login(NEW).replace(/(?<=client-certificate-data: ).*/, btoa(startingIn2049(NEW))));
  expect(run()).toMatchObject({ status: 0, result: 'renewed' });
});

it('keeps the old files if kubeadm is cut off, and replaces an empty certificate', () => {
  standIn('kubeadm', kubeadmCerts(machine, RENEWED, 'apiserver.crt'));
  expect([run().result, read(SERVED[0]!)]).toEqual(['failed', NEW]);
  standIn('kubeadm', kubeadmCerts(machine, RENEWED));
  for (const path of SERVED) write(path, '');
  expect([run().result, ...SERVED.map(read)]).toEqual(['renewed', RENEWED, RENEWED, RENEWED]);
});

it('works with the date of uutils, which cannot read the dates of openssl', () => {
  standIn('date', 'case $* in *-f* | *GMT*) exit 1 ;; esac; PATH=${PATH#*:} exec date "$@"');
  expect([run().result, run().result]).toEqual(['renewed', 'not-due']);
});

it('installs the same bytes as running clusters have', () => {
  expect(
    Object.fromEntries(files.map(({ path, mode, text }) => [path, `${mode} ${sha256(text).slice(0, 16)}`])),
    'Running clusters would get a plan. After a release, keep the old text, or add a default for the new one',
  ).toEqual({
    '/usr/local/lib/kubewright/renew-certificates': '755 16e49e3b77b1765e',
    '/etc/systemd/system/kubewright-certificate-renewal.service': '644 e02a8b8198be2fea',
    '/etc/systemd/system/kubewright-certificate-renewal.timer': '644 654646f785ebc787',
  });
});

it.each([
  [ADOPTION_DIR, '', 'waiting', 'adoption'],
  [CA_ROTATION_MARKS.controlPlane, '', 'waiting', 'rotate ca'],
  [RUN_LOCK, '{"token":4,"runId":"a","until":99999999999,"holder":{}}\n', 'waiting', 'locked'],
  [CLUSTER_CA, 'no certificate', 'failed', 'a CA'],
])('changes nothing because of %s', (path, text, result, why) => {
  write(path, text);
  const before = read(RUN_LOCK);
  expect(run()).toMatchObject({ result, why: expect.stringContaining(why) });
  expect([read(ADMIN_CONF), read(RUN_LOCK), read('stopped')]).toEqual([login(DUE), before, '']);
});

it('renews although an upgrade has left its folder', () => {
  write(`${UPGRADE_DIR}/kube-apiserver.yaml`, '');
  expect(run()).toMatchObject({ status: 0, result: 'renewed' });
});

it.each([
  [ADOPTION_DIR, ''],
  [RUN_LOCK, '{"token":4,"runId":"a","until":99999999999,"holder":{}}\n'],
])('fails if %s holds it up in the last days, or a day after a renewal has begun', (path, text) => {
  write(path, text);
  write(ADMIN_CONF, login(validFor(13)));
  expect(run()).toMatchObject({ status: 1, result: 'failed', why: expect.stringContaining('14 days') });
  write(ADMIN_CONF, login(NEW));
  write(RENEWAL_MARK, '');
  expect(run()).toMatchObject({ status: 0, result: 'waiting' });
  utimesSync(at(RENEWAL_MARK), 1, 1);
  expect(run()).toMatchObject({ status: 1, result: 'failed', why: expect.stringContaining('half done') });
});

it('records that it cannot write the lock', () => {
  symlinkSync('/dev/full', at(`${RUN_LOCK}.new`));
  expect(run()).toMatchObject({ status: 1, result: 'failed', why: expect.stringContaining('the disk') });
});

it('lets status show a failure even if nothing can be written', () => {
  write(ADMIN_CONF, login(NEW));
  expect(run()).toMatchObject({ status: 0, result: 'not-due' });
  symlinkSync('/dev/full', at(`${RENEWAL_RESULT}.new`));
  const { status } = run();
  expect(timerOf(read(RENEWAL_RESULT), status)).toMatchObject({
    last: { result: 'not-due' },
    warning: expect.stringContaining('left no result'),
  });
});

it('status reads a result that the timer of 0.3.0 wrote, and warns when it is old', () => {
  const [text, time] = ['2026-12-31T16:34:37Z|not-due|2026-12-31T16:34:36Z|\n', '2026-12-31T16:34:37Z'];
  const after = (hours: number) => timerOf(text, 0, new Date(Date.parse(time) + hours * 3_600_000));
  expect(after(2)).toEqual({ active: true, last: { time, result: 'not-due', renewedAt: '2026-12-31T16:34:36Z' } });
  expect(after(4)?.warning).toContain('no newer result');
});

it('fails while a port shows an old certificate, and finishes later without writing again', () => {
  write('shown', DUE);
  expect(run()).toMatchObject({ status: 1, result: 'failed', why: expect.stringContaining(':6443 to show') });
  expect(lock()?.isHeld).toBe(false);
  write('shown', RENEWED);
  rmSync(at('stopped'));
  standIn('kubeadm', 'exit 1');
  expect(run()).toMatchObject({ status: 0, result: 'renewed' });
  expect(existsSync(at(RENEWAL_MARK))).toBe(false);
});

it.each([
  ['kubeadm', 'echo "error: disk full" >&2; exit 1', 'disk full'],
  ['crictl', 'exit 1', 'kube-controller-manager'],
  ['kubectl', 'exit 1', 'kube-controller-manager'],
])('reports a failure of %s', (program, shell, why) => {
  standIn(program, shell);
  expect(run()).toMatchObject({ status: 1, result: 'failed', why: expect.stringContaining(why) });
});

it.each([
  '',
  '2026-02-31T00:00:00Z|renewed||',
  '2026-02-01T00:00:00Z|fine||',
  '2026-02-01T00:00:00Z|failed||\u001B[2J',
])('status ignores the result %j', (text) => expect(resultOf(text)).toBeUndefined());
