import { mkdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';
import { runMoved } from '../testing/run-moved.ts';
import type { PeerCertificateAction } from './peer-certificate.ts';
import { openssl, RSA_KEY, selfSigned } from '../../../test/lab-support/openssl.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const PKI = '/etc/kubernetes/pki/etcd';
const OLD = '10.0.0.11';
const NEW = '10.0.0.81';
const joining: PeerCertificateAction = {
  kind: 'peer-certificate',
  node: 'cp-1',
  names: ['cp-1', 'localhost', NEW, '127.0.0.1', '::1'],
  temporary: [OLD],
  others: [],
};
const final: PeerCertificateAction = { ...joining, temporary: [], others: ['10.0.0.82'] };

let root: FakeRoot;
const at = (file: string): string => root.at(PKI, file);
const shown = (...words: readonly string[]): string => openssl('x509', '-noout', ...words, '-in', at('peer.crt'));

/** Runs the real script below a directory that represents the machine. */
const run = (action: PeerCertificateAction) => runMoved(root, action, ['/etc/kubernetes', '/run/kubewright']);

beforeEach(() => {
  root = new FakeRoot();
  mkdirSync(root.at(PKI), { recursive: true });
  selfSigned('/CN=etcd-ca', { key: at('ca.key'), certificate: at('ca.crt'), type: RSA_KEY, days: 2 });
});
afterEach(() => root.remove());

describe('the peer certificate of an etcd member', () => {
  it('is made before the join with both addresses, for a new key', () => {
    expect(run(joining)).toMatchObject({ exitCode: 0 });
    expect(openssl('verify', '-CAfile', at('ca.crt'), at('peer.crt'))).toContain('OK');
    expect(openssl('pkey', '-pubout', '-in', at('peer.key'))).toBe(shown('-pubkey'));
    for (const address of [OLD, NEW, '127.0.0.1', '::1']) expect(shown('-checkip', address)).toContain('does match');
    expect(shown('-subject', '-nameopt', 'RFC2253', '-ext', 'extendedKeyUsage')).toMatch(
      /subject=CN=cp-1\n[^]*TLS Web Server Authentication, TLS Web Client Authentication/,
    );
  });

  it('loses the old address at the end, and keeps its key and subject', () => {
    run(joining);
    const key = readFileSync(at('peer.key'), 'utf8');
    root.standIn('ip', `echo "10.0.0.82 dev eth0 src ${NEW} uid 0"`);
    expect(run(final)).toMatchObject({ exitCode: 0 });
    expect(readFileSync(at('peer.key'), 'utf8')).toBe(key);
    expect(openssl('pkey', '-pubout', '-in', at('peer.key'))).toBe(shown('-pubkey'));
    expect(shown('-checkip', NEW)).toContain('does match');
    expect(shown('-text')).not.toContain(OLD);
    expect(shown('-subject', '-nameopt', 'RFC2253')).toBe('subject=CN=cp-1\n');
  });

  it('keeps the old address while the machine connects from it', () => {
    run(joining);
    root.standIn('ip', `echo "10.0.0.82 dev eth0 src ${OLD} uid 0"`);
    expect(run(final)).toMatchObject({
      exitCode: 1,
      output: expect.arrayContaining([expect.stringContaining(`still connects to 10.0.0.82 from ${OLD}`)]) as string[],
    });
    expect(shown('-checkip', OLD)).toContain('does match');
  });
});
