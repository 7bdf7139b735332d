import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  CA_FILES,
  CA_ROTATION_DIR,
  CLUSTER_CAS,
  SIGNING_CA,
  newCaFile,
  type TrustState,
} from '../../../facts/ca-rotation.ts';
import {
  ADMIN_CONF,
  CLUSTER_CA,
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONF,
  PKI_DIR,
  manifestPath,
} from '../../../facts/kubernetes-paths.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { certificateBlocks } from '../../../model/pem.ts';
import { slotId, type Slot } from '../../../plan/plan.ts';
import type { Action } from '../../../actions/action.ts';
import { FakeRoot, type CompiledRun } from '../../../actions/testing/run-compiled.ts';
import { TERMS, kubeadmCerts, loginWith, validFor } from '../../../actions/testing/kubeadm-certs.ts';
import { EC_KEY, openssl, RSA_KEY, selfSigned } from '../../../../test/lab-support/openssl.ts';

vi.setConfig({ testTimeout: 60_000 });

const MANIFEST = manifestPath('kube-controller-manager');
const PROXY_CA = '/etc/kubewright/ca.crt';
const proxy = { unit: 'proxy.service', ca: PROXY_CA };
const slot = (name: string): Slot<'text'> => ({ slot: slotId(name), type: 'text', secret: false, shown: name });

let root: FakeRoot;
const text = (path: string): string => readFileSync(root.at(path), 'utf8');
const write = (path: string, content: string): void => {
  mkdirSync(root.at(path, '..'), { recursive: true });
  writeFileSync(root.at(path), content);
};
const subjects = (pem: string): readonly string[] =>
  certificateBlocks(pem).map((block) =>
    execFileSync('openssl', ['x509', '-noout', '-subject', '-nameopt', 'RFC2253'], { input: block, encoding: 'utf8' })
      .trim()
      .slice('subject=CN='.length),
  );
const embedded = (path: string): string =>
  Buffer.from(/certificate-authority-data: (.*)/.exec(text(path))?.[1] ?? '', 'base64').toString('utf8');

/** Runs the real script of the action. */
function run(action: Action, values: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const { exitCode, output, markers } = root.run([{ role: 'means', action }], values);
  expect(exitCode, output.join('\n')).toBe(0);
  return Object.fromEntries(
    markers.flatMap((marker) =>
      marker.type === 'slot' ? [[marker.slot, Buffer.from(marker.base64, 'base64').toString('utf8')] as const] : [],
    ),
  );
}

function turn(state: Exclude<TrustState, 'old'>): void {
  root.standIn('kubeadm', kubeadmCerts(root.path, validFor(9)));
  run({ kind: 'control-plane-cas', node: 'cp-1', terms: TERMS, state, components: [], given: [] });
}

beforeEach(() => {
  root = new FakeRoot();
  root.moves('/etc/kubernetes', '/etc/kubewright', '/var/lib/kubelet', '/run/kubewright');
  for (const [file, name] of Object.entries(CLUSTER_CAS)) {
    mkdirSync(root.at(PKI_DIR, file, '..'), { recursive: true });
    const [key, certificate] = [root.at(`${PKI_DIR}/${file}.key`), root.at(`${PKI_DIR}/${file}.crt`)];
    selfSigned(`/CN=${name}`, { key, certificate, type: file === 'ca' ? RSA_KEY : EC_KEY, days: 9 });
  }
  write(
    MANIFEST,
    `    - --client-ca-file=${CLUSTER_CA}\n` +
      `    - --cluster-signing-cert-file=${CLUSTER_CA}\n    - --cluster-signing-key-file=x\n`,
  );
  const data = Buffer.from(text(CLUSTER_CA)).toString('base64');
  write(KUBELET_CONF, `clusters:\n- cluster:\n    certificate-authority-data: ${data}\n    server: https://x\n`);
  write(PROXY_CA, text(CLUSTER_CA));
  mkdirSync(root.at('/var/lib/kubelet/pki'), { recursive: true });
  for (const program of ['systemctl', 'crictl', 'journalctl']) root.standIn(program);
  root.standIn('curl', 'echo ok');
  write(ADMIN_CONF, loginWith(text(CLUSTER_CA) + text(`${PKI_DIR}/ca.key`)));
});
afterEach(() => root.remove());

describe('the CAs of a control plane', () => {
  beforeEach(() => void run({ kind: 'new-cas' }));

  it('are new ones with names of their own and keys of the same type, and stay if the run is repeated', () => {
    const made = CA_FILES.map((name) => text(newCaFile(`${name}.crt`)));
    expect(made.flatMap(subjects).map((name) => name.replace(/-\d{14}$/, ' and a time'))).toEqual(
      Object.values(CLUSTER_CAS).map((name) => `${name} and a time`),
    );
    expect(openssl('x509', '-noout', '-purpose', '-in', root.at(newCaFile('ca.crt')))).toContain(
      'SSL server CA : Yes\n',
    );
    expect(
      CA_FILES.map(
        (name) => openssl('pkey', '-noout', '-text_pub', '-in', root.at(newCaFile(`${name}.key`))).split('\n')[0],
      ),
    ).toEqual([...['Public-Key: (2048 bit)', 'Public-Key: (256 bit)', 'Public-Key: (256 bit)']]);
    run({ kind: 'new-cas' });
    expect(CA_FILES.map((name) => text(newCaFile(`${name}.crt`)))).toEqual(made);
  });

  it('sign a new admin.conf early, which stays as it was if kubeadm is cut off', () => {
    turn('both');
    const [before, next] = [text(ADMIN_CONF), text(newCaFile('ca.crt')) + text(newCaFile('ca.key'))];
    const action = { kind: 'admin-login', node: 'cp-1', terms: TERMS } as const;
    root.standIn('kubeadm', kubeadmCerts(root.path, next, 'admin.conf'));
    expect(root.run([{ role: 'means', action }]).exitCode).not.toBe(0);
    expect(text(ADMIN_CONF)).toBe(before);
    root.standIn('kubeadm', kubeadmCerts(root.path, next));
    run(action);
    expect([text(ADMIN_CONF), embedded(ADMIN_CONF)]).toEqual([expect.stringContaining(btoa(next)), text(CLUSTER_CA)]);
  });

  it('change in three rounds, each of which can run again, while the controller manager signs with one CA', () => {
    const [old, next] = [text(CLUSTER_CA), text(newCaFile('ca.crt'))];
    const signsWith = (): string => /signing-cert-file=(.*)/.exec(text(MANIFEST))?.[1] ?? '';
    for (const _again of [1, 2]) {
      turn('both');
      expect([text(CLUSTER_CA), text(SIGNING_CA), embedded(ADMIN_CONF)]).toEqual([old + next, old, old + next]);
      expect(signsWith()).toBe(root.at(SIGNING_CA));
    }
    for (const _again of [1, 2]) {
      turn('issued');
      expect([text(CLUSTER_CA), text(SIGNING_CA), embedded(ADMIN_CONF)]).toEqual([next + old, next, next + old]);
      expect(text(`${PKI_DIR}/ca.key`)).toBe(text(newCaFile('ca.key')));
    }
    for (const _again of [1, 2]) {
      turn('new');
      expect([text(CLUSTER_CA), embedded(ADMIN_CONF), signsWith()]).toEqual([next, next, root.at(CLUSTER_CA)]);
    }
    expect(subjects(text(`${PKI_DIR}/etcd/ca.crt`))).toEqual([expect.stringMatching(/^etcd-ca-\d+$/)]);
    run({ kind: 'ca-rotation-ended', node: 'cp-1' });
    expect(() => text(CA_ROTATION_DIR)).toThrow('ENOENT');
  });
});

it('a kubelet gets the new CA, and then a client and a serving certificate for its new key', () => {
  run({ kind: 'new-cas' });
  const [old, next] = [text(CLUSTER_CA), text(newCaFile('ca.crt'))];
  run({ kind: 'kubelet-cas', node: 'w-1', state: 'both', given: slot('ca'), proxy }, { ca: next });
  expect([text(CLUSTER_CA), text(PROXY_CA), embedded(KUBELET_CONF)]).toEqual([old + next, old + next, old + next]);
  turn('issued');
  const [publicKey, client, serving] = [slot('key'), slot('client'), slot('serving')];
  const { key = '' } = run({ kind: 'kubelet-key', node: 'w-1', slot: publicKey });
  const signed = {
    ...run({ kind: 'kubelet-signature', node: 'w-1', publicKey, slot: client }, { key }),
    ...run({ kind: 'kubelet-signature', node: 'w-1', publicKey, slot: serving, serves: '10.0.0.21' }, { key }),
  };
  run({ kind: 'kubelet-cas', node: 'w-1', state: 'issued', certificates: { client, serving }, proxy }, signed);
  for (const [path, purpose] of [
    [KUBELET_CLIENT_CERTIFICATE, 'sslclient'],
    [KUBELET_SERVING_CERTIFICATE, 'sslserver'],
  ] as const)
    expect(openssl('verify', '-purpose', purpose, '-CAfile', root.at(newCaFile('ca.crt')), root.at(path))).toContain(
      ': OK',
    );
  expect(openssl('x509', '-noout', '-ext', 'subjectAltName', '-in', root.at(KUBELET_SERVING_CERTIFICATE))).toContain(
    'DNS:w-1, IP Address:10.0.0.21',
  );
  expect(root.calls()).toEqual(
    expect.arrayContaining(['systemctl restart kubelet', 'systemctl reload-or-restart proxy.service']),
  );
});

describe('the proof before the next round', () => {
  /** A server that answers like an API server or a kubelet. It accepts only the CAs in this file. */
  async function proven(state: Exclude<TrustState, 'old'>, knows: string): Promise<CompiledRun> {
    writeFileSync(root.at('extensions'), 'subjectAltName=IP:127.0.0.1\n');
    for (const name of ['server', 'apiserver-kubelet-client']) {
      const [file, ca] = [root.at(`${PKI_DIR}/${name}`), root.at(newCaFile('ca'))];
      openssl(
        'req',
        '-new',
        '-newkey',
        'rsa:2048',
        '-nodes',
        '-subj',
        `/CN=${name}`,
        '-keyout',
        `${file}.key`,
        '-out',
        `${file}.csr`,
      );
      openssl(
        'x509',
        '-req',
        '-in',
        `${file}.csr`,
        '-CA',
        `${ca}.crt`,
        '-CAkey',
        `${ca}.key`,
        '-CAcreateserial',
        '-extfile',
        root.at('extensions'),
        '-out',
        `${file}.crt`,
      );
    }
    const options = {
      cert: text(`${PKI_DIR}/server.crt`),
      key: text(`${PKI_DIR}/server.key`),
      ca: knows,
      requestCert: true,
      rejectUnauthorized: false,
    };
    const server = createServer(options, ({ socket, url }, response) => {
      const isKnown = (socket as TLSSocket).authorized;
      response.writeHead(isKnown ? (url === '/metrics' ? 403 : 200) : 401).end();
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const ended = await root.runBeside([
      { role: 'means', action: { kind: 'cas-proven', state, apiServers: [{ url }], kubelets: [{ node: 'w-1', url }] } },
    ]);
    server.close();
    return ended;
  }

  beforeEach(() => void run({ kind: 'new-cas' }));

  it.each(['issued', 'new'] as const)(
    'finds servers that know the new CA, and show its certificates (%s)',
    async (state) => {
      if (state === 'new') for (const round of ['both', 'issued', 'new'] as const) turn(round);
      const next = text(newCaFile('ca.crt'));
      root.standIn('curl', 'exec /usr/bin/curl "$@"');
      const { exitCode, output } = await proven(state, next);
      expect(exitCode, output.join('\n')).toBe(0);
    },
  );

  it('fails if a server does not know the new CA', async () => {
    root.standIn('curl', 'exec /usr/bin/curl "$@"');
    // A fast clock, so that the test does not wait for the deadline.
    root.standIn('date', `n=$(cat ${root.at('now')} 2>/dev/null || echo 0); echo $((n + 60)) | tee ${root.at('now')}`);
    const { exitCode, output } = await proven('issued', text(CLUSTER_CA));
    expect({ exitCode, last: output.at(-1) }).toEqual({
      exitCode: 1,
      last: expect.stringMatching(/timed out waiting for: https:.* to accept a certificate of the new CA/),
    });
  });
});
