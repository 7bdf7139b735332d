import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { RENEWED_FILES } from '../../../facts/expiring-certificates.ts';
import { ADMIN_CONF, KUBELET_CONF } from '../../../facts/kubernetes-paths.ts';
import { certificateFact, rawCertificatesIn } from '../../../facts/probes/certificates.ts';
import { nearExpiry } from '../../../rules/evidence/near-expiry.ts';
import { slotId, type Slot } from '../../../plan/plan.ts';
import { parseMarker } from '../../../shell/markers.ts';
import { STATE_DIR } from '../../../shell/remote-paths.ts';
import type { Action } from '../../../actions/action.ts';
import { compileActions } from '../../../actions/compile.ts';
import { inputName } from '../../../actions/kind.ts';
import { IS_CURRENT } from '../../../actions/kinds/renewal-shell.ts';
import { TERMS, kubeadmCerts, loginWith, validFor } from '../../../actions/testing/kubeadm-certs.ts';
import { openssl, selfSigned } from '../../../../test/lab-support/openssl.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const NONCE = 'abc123';
const PKI = '/etc/kubernetes/pki';
const CURRENT = '/var/lib/kubelet/pki/kubelet-client-current.pem';
const slot = (name: string): Slot<'text'> => ({ slot: slotId(name), type: 'text', secret: false, shown: name });

/** A directory that represents the machine. */
let machine: string;
const at = (path: string): string => join(machine, path);
const below = (shell: string): string =>
  ['/etc/kubernetes', '/var/lib/kubelet', '/run/kubewright', STATE_DIR].reduce(
    (text, path) => text.replaceAll(path, at(path)),
    shell,
  );

beforeEach(() => {
  machine = mkdtempSync(join(tmpdir(), 'kw-renewal-'));
  for (const path of ['bin', 'in', `${PKI}/etcd`, '/var/lib/kubelet/pki', '/run/kubewright', STATE_DIR])
    mkdirSync(at(path), { recursive: true });
  for (const program of ['systemctl', 'journalctl', 'crictl']) standIn(program, ':');
  standIn('curl', 'echo ok');
});
afterEach(() => rmSync(machine, { recursive: true, force: true }));

function standIn(program: string, shell: string): void {
  writeFileSync(at(`bin/${program}`), `#!/bin/sh\necho "${program} $*" >> ${at('calls')}\n${shell}\n`);
  chmodSync(at(`bin/${program}`), 0o755);
}

const calls = (): readonly string[] => readFileSync(at('calls'), 'utf8').trim().split('\n');

/** A new self-signed certificate. */
function newPair(name: string, path: string): void {
  selfSigned(`/CN=${name}`, { key: at(`${path}.key`), certificate: at(`${path}.crt`), days: 1 });
}

interface Ended {
  readonly exitCode: number;
  readonly lines: readonly string[];
  readonly slots: Readonly<Record<string, string>>;
}

/** Runs the real script of the action, while servers in this process answer. */
async function run(action: Action, values: Readonly<Record<string, string>> = {}): Promise<Ended> {
  const { script, inputs } = compileActions([{ role: 'means', action }]);
  for (const input of inputs)
    writeFileSync(at(`in/${inputName(input)}`), 'slot' in input ? (values[input.slot] ?? '') : '');
  const shell = below(script).replace(/^export PATH=.*$/m, `export PATH=${at('bin')}:/usr/bin:/bin`);
  const child = spawn('sh', ['-c', `exec 2>&1\n${shell}`], {
    env: { KW_IN: at('in'), KW_NONCE: NONCE, HOME: machine },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => void (text += part));
  const [exitCode] = (await once(child, 'close')) as [number];
  const lines = text.trim().split('\n');
  const slots = lines.flatMap((line) => {
    const marker = parseMarker(line, NONCE);
    return marker?.type === 'slot'
      ? [[marker.slot, Buffer.from(marker.base64, 'base64').toString('utf8')] as const]
      : [];
  });
  return {
    exitCode,
    lines: lines.filter((line) => parseMarker(line, NONCE) === undefined),
    slots: Object.fromEntries(slots),
  };
}

describe('a kubelet with an expired certificate', () => {
  const [publicKey, certificate] = [slot('kubelet-key/w-1'), slot('kubelet-certificate/w-1')];
  const place = (text: string): Promise<Ended> =>
    run({ kind: 'kubelet-client-certificate', node: 'w-1', certificate }, { [certificate.slot]: text });

  async function signed(terms: { readonly isShortLived?: true } = {}): Promise<string> {
    const { slots } = await run({ kind: 'kubelet-key', node: 'w-1', slot: publicKey });
    const made = await run(
      { kind: 'kubelet-signature', node: 'w-1', publicKey, slot: certificate, ...terms },
      { [publicKey.slot]: slots['kubelet-key_w-1'] ?? '' },
    );
    expect(made).toMatchObject({ exitCode: 0 });
    return made.slots['kubelet-certificate_w-1'] ?? '';
  }

  beforeEach(() => newPair('kubernetes', `${PKI}/ca`));

  it('gets one for its own new key, which never leaves it, and starts', async () => {
    writeFileSync(at(KUBELET_CONF), 'users:\n- user:\n    client-certificate-data: QUJD\n    client-key-data: QUJD\n');
    const text = await signed();
    expect(text).not.toContain('PRIVATE');
    expect(await place(text)).toMatchObject({ exitCode: 0 });
    expect(readlinkSync(at(CURRENT))).toMatch(/kubelet-client-\d{4}(-\d\d){5}\.pem$/);
    const shown = openssl(
      'x509',
      '-noout',
      '-subject',
      '-nameopt',
      'RFC2253',
      '-ext',
      'extendedKeyUsage',
      '-in',
      at(CURRENT),
    );
    expect(shown).toMatch(/subject=CN=system:node:w-1,O=system:nodes\n[^]*TLS Web Client Authentication/);
    expect(openssl('pkey', '-pubout', '-in', at(CURRENT))).toBe(
      openssl('x509', '-noout', '-pubkey', '-in', at(CURRENT)),
    );
    expect(readFileSync(at(KUBELET_CONF), 'utf8')).toBe(
      `users:\n- user:\n    client-certificate: ${at(CURRENT)}\n    client-key: ${at(CURRENT)}\n`,
    );
    expect(calls()).toContain('systemctl restart kubelet');
  });

  it.each([
    [{}, 365 * 24, 30 * 24],
    [{ isShortLived: true }, 24, 2],
  ] as const)('with %j gets one for %d hours, which is reported in the last %d', async (terms, hours, last) => {
    const fact = certificateFact(rawCertificatesIn(await signed(terms))[0]!);
    const beforeEnd = (left: number): Date => new Date(Date.parse(fact.notAfter) - left * 3_600_000);
    expect(Math.abs(beforeEnd(hours).getTime() - Date.now())).toBeLessThan(60_000);
    expect(nearExpiry(CURRENT, fact, beforeEnd(last + 0.4))).toBeUndefined();
    expect(nearExpiry(CURRENT, fact, beforeEnd(last - 0.4))).toBeDefined();
  });

  it('takes no certificate for another key or from another CA', async () => {
    const others = await signed();
    const own = await signed();
    expect(await place(others)).toMatchObject({
      exitCode: 1,
      lines: [expect.stringContaining('not for the key of this kubelet')],
    });
    newPair('another', `${PKI}/ca`);
    expect((await place(own)).exitCode).not.toBe(0);
    expect(() => readlinkSync(at(CURRENT))).toThrow('ENOENT');
  });
});

describe('expired certificates of a control plane', () => {
  const [OLD, NEW] = [validFor(1), validFor(9)];
  const SERVING = `${PKI}/apiserver`;
  const write = (): Promise<Ended> => run({ kind: 'certificates-written', node: 'cp-1', terms: TERMS });
  const texts = (): readonly string[] =>
    [`${SERVING}.crt`, `${SERVING}.key`, ADMIN_CONF].map((path) => readFileSync(at(path), 'utf8').trim());
  const made = (pem: string): readonly string[] => [pem, pem, loginWith(pem)].map((text) => text.trim());

  beforeEach(() => {
    newPair('old', `${PKI}/ca`);
    for (const ending of ['crt', 'key']) writeFileSync(at(`${SERVING}.${ending}`), OLD, { mode: 0o640 });
    writeFileSync(at(ADMIN_CONF), loginWith(OLD));
    standIn('kubeadm', kubeadmCerts(machine, NEW));
    standIn('sync', ':');
    standIn('timeout', 'exit 1');
  });

  it('are written by kubeadm and keep their mode, and the kubelet starts again', async () => {
    expect(await write()).toMatchObject({ exitCode: 0 });
    expect([texts(), statSync(at(`${SERVING}.key`)).mode & 0o777]).toEqual([made(NEW), 0o640]);
    expect(calls()).toContain('systemctl restart kubelet');
  });

  it('keep both CAs in kubeconfigs while the CAs are replaced, though kubeadm embeds only the first', async () => {
    const both = readFileSync(at(`${PKI}/ca.crt`), 'utf8').repeat(2);
    writeFileSync(at(`${PKI}/ca.crt`), both);
    expect(await write()).toMatchObject({ exitCode: 0 });
    expect(texts()[2]).toContain(`certificate-authority-data: ${btoa(both)}\n`);
  });

  it('stay if kubeadm has no key of the CA. It succeeds then, but the step does not', async () => {
    rmSync(at(`${PKI}/ca.key`));
    const { exitCode, lines } = await write();
    expect([exitCode, lines.at(-1)]).toEqual([
      1,
      expect.stringContaining('Is the key of its CA on this control plane?'),
    ]);
  });

  it.each([
    ['kubeadm is cut off', 'kubeadm', () => kubeadmCerts(machine, NEW, 'apiserver.crt')],
    ['the disk fills up', 'cp', () => 'case $3 in *.conf.kubewright-new) : > "$3"; exit 1 ;; esac; exec /bin/cp "$@"'],
  ])('all stay if %s', async (_why, program, shell) => {
    standIn(program, shell());
    expect((await write()).exitCode).not.toBe(0);
    expect([texts(), readdirSync(at(PKI)).filter((name) => name.endsWith('-new'))]).toEqual([made(OLD), []]);
  });

  it('are created again if they are empty or cut short', async () => {
    writeFileSync(at(`${SERVING}.crt`), '');
    writeFileSync(at(ADMIN_CONF), loginWith(OLD).replace(/(key-data: .{40}).*/, '$1'));
    expect(await write()).toMatchObject({ exitCode: 0 });
    expect(texts()).toEqual(made(NEW));
    expect(calls()).toContainEqual(expect.stringContaining('init phase kubeconfig admin'));
  });

  it.each([
    ['ca', false],
    ['other', true],
  ])('take their names from a running API server only if the CA has signed them: %s', async (shown, isCreated) => {
    newPair('other', `${PKI}/other`);
    standIn('timeout', `cat ${at(`${PKI}/${shown}.crt`)}`);
    writeFileSync(at(`${SERVING}.crt`), '');
    expect(await write()).toMatchObject({ exitCode: 0 });
    expect(calls().some((call) => call.includes('init phase certs apiserver'))).toBe(isCreated);
  });
});

it.each([
  { written: 'before', ageSeconds: 60, exitCode: 0 },
  { written: 'after', ageSeconds: -60, exitCode: 1 },
])('a process is current if its certificates were written $written its start', async ({ ageSeconds, exitCode }) => {
  const process = spawn('sleep', ['60']);
  const seconds = Date.now() / 1000 - ageSeconds;
  for (const path of RENEWED_FILES) {
    writeFileSync(at(path), '');
    utimesSync(at(path), seconds, seconds);
  }
  const child = spawn('sh', ['-c', `kw_pids() { echo ${process.pid}; }\n${below(IS_CURRENT)}\nis_current etcd`]);
  expect(await once(child, 'close')).toEqual([exitCode, null]);
  process.kill();
});

describe('the certificate that a port shows', () => {
  async function checked(shown: string): Promise<Ended> {
    newPair('server', '/etc/kubernetes/pki/etcd/server');
    newPair('client', '/etc/kubernetes/pki/etcd/healthcheck-client');
    newPair('old', '/etc/kubernetes/pki/old');
    const read = (path: string): Buffer => readFileSync(at(`${PKI}/${path}`));
    const server = createServer({
      cert: read(`${shown}.crt`),
      key: read(`${shown}.key`),
      ca: read('etcd/healthcheck-client.crt'),
      requestCert: true,
      rejectUnauthorized: true,
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const ports = [{ port, certificate: `${PKI}/etcd/server.crt`, client: `${PKI}/etcd/healthcheck-client.crt` }];
    const ended = await run({ kind: 'port-certificates', node: 'cp-1', address: '127.0.0.1', ports });
    server.close();
    return ended;
  }

  it('must be the one in the file', async () => expect(await checked('etcd/server')).toMatchObject({ exitCode: 0 }));

  it('is not an old one, which a server still uses', async () => {
    // A fast clock, so that the test does not wait for the deadline.
    standIn('date', `n=$(cat ${at('now')} 2>/dev/null || echo 0); echo $((n + 60)) | tee ${at('now')}`);
    expect(await checked('old')).toMatchObject({
      exitCode: 1,
      lines: [
        expect.stringContaining('kubewright: waiting for 127.0.0.1:'),
        expect.stringContaining('timed out waiting for: 127.0.0.1:'),
      ],
    });
  });
});
