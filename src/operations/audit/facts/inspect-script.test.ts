import { execFileSync } from 'node:child_process';
import { createHash, generateKeyPairSync } from 'node:crypto';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';
import { tracedShell } from '../../../facts/testing/traced-shell.ts';
import { known, unknown } from '../../../plan/fact.ts';
import { sha256 } from '../../../util/sha256.ts';
import type { InspectRequest } from './inspect-request.ts';
import { inspectScript } from './inspect-script.ts';
import { parseInspected } from './parse-inspected.ts';

vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.standIn('sha256sum', 'exec /usr/bin/sha256sum "$@"');
});
afterEach(() => root.remove());

const NOTHING: InspectRequest = {
  ...{ certificates: [], directories: [], keys: [], kubeconfigs: [], kubeconfigDirectories: [] },
  ...{ files: [], digests: [], environmentFiles: [], balancers: [] },
};

const scriptOf = (request: InspectRequest): string =>
  inspectScript(request)
    .replaceAll('/run/kubewright', root.path)
    .replace('PATH=', `PATH=${root.at('bin')}:`);

function inspect(some: Partial<InspectRequest>) {
  const request = { ...NOTHING, ...some };
  return parseInspected(execFileSync('sh', { input: scriptOf(request), encoding: 'utf8' }), request);
}

function put(name: string, content: string | Buffer): string {
  writeFileSync(root.at(name), content);
  return root.at(name);
}

it('digests all small regular files with one program', () => {
  const largest = 'x'.repeat(1024 * 1024);
  symlinkSync(put('target', 'linked'), root.at('link'));
  execFileSync('mkfifo', [root.at('pipe')]);
  const files = [
    ...['absent', 'pipe', 'state', 'link'].map((name) => root.at(name)),
    ...[put("it's \\ *", 'odd'), put('largest', largest), put('larger', `${largest}x`)],
  ];
  expect(Object.values(inspect({ files, digests: files }).files)).toEqual([
    ...['absent', 'other', 'directory'].map((type) => ({ type })),
    ...['linked', 'odd', largest].map((text) => ({ type: 'file', sha256: sha256(text) })),
    { type: 'file' },
  ]);
  expect(root.calls()).toHaveLength(1);
});

it('digests the public half of each key', () => {
  const [a, b] = [generateKeyPairSync('ed25519'), generateKeyPairSync('ed25519')];
  const digestOf = ({ publicKey }: typeof a) =>
    known(
      createHash('sha256')
        .update(publicKey.export({ type: 'spki', format: 'der' }))
        .digest('hex'),
    );
  const expected = {
    [root.at('absent')]: unknown('the file does not exist'),
    [put('a \\ key', a.privateKey.export({ type: 'pkcs8', format: 'pem' }))]: digestOf(a),
    [put('text', 'no key')]: unknown('it contains no key'),
    [put('b.pub', b.publicKey.export({ type: 'spki', format: 'pem' }))]: digestOf(b),
  };
  expect(inspect({ keys: Object.keys(expected) }).publicKeys).toEqual(expected);
});

/** Makes folders that each have one file of every kind, except keys. */
function requestFor(count: number): InspectRequest {
  const folders = Array.from({ length: count }, (_, index) => `it's $(${count}) ${index}`);
  for (const folder of folders) mkdirSync(root.at(folder));
  const inEach = (name: string, text: string) => folders.map((folder) => put(`${folder}/${name}`, text));
  const certificates = inEach('a.crt', 'none');
  return {
    ...NOTHING,
    ...{ certificates, files: certificates, digests: certificates },
    directories: folders.map((folder) => root.at(folder)),
    kubeconfigDirectories: folders.map((folder) => root.at(folder)),
    kubeconfigs: inEach('a.conf', 'server: none\nkind: JoinConfiguration\n'),
    environmentFiles: inEach('etcd.env', '# a\nexport ETCD_NAME="a"\nETCD_ROOT_PASSWORD=hidden\nOTHER=hidden'),
    balancers: inEach('a.cfg', '\tserver  a\t10.0.0.1:6443\r\n').map((path) => ({
      program: 'haproxy',
      pid: process.pid,
      path,
    })),
  };
}

it('starts as many programs for five files of each kind as for one', () => {
  const request = requestFor(5);
  const { stdout, programs } = tracedShell(scriptOf(request));
  expect(programs).toContain('awk');
  expect(programs).toEqual(tracedShell(scriptOf(requestFor(1))).programs);
  const { environmentFiles, balancers, directories } = parseInspected(stdout, request);
  const five = <T>(value: T): T[] => Array.from({ length: 5 }, () => value);
  expect(Object.values(environmentFiles)).toEqual(five([{ name: 'ETCD_NAME', value: 'a', line: 2 }]));
  expect(balancers.map(({ upstreams }) => upstreams)).toEqual(five([{ text: '10.0.0.1:6443', line: 1 }]));
  expect(Object.values(directories)).toEqual(five(['a.cfg', 'a.conf', 'a.crt', 'etcd.env']));
});

it('reads the certificates that kubeconfigs name, whatever the others name', () => {
  const pem = root.at("it's $(a).pem");
  const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=client -keyout - -out -'.split(' ');
  writeFileSync(pem, execFileSync('openssl', request, { stdio: 'pipe' }));
  execFileSync('mkfifo', [root.at('pipe')]);
  const named = [root.at('pipe'), '/a\0b', pem, root.at('absent'), pem];
  const kubeconfigs = named.map((path, index) => put(`${index}.conf`, `    client-certificate: ${path}\n`));
  const found = Object.values(inspect({ kubeconfigs }).kubeconfigs);
  expect(found.map(({ clientCertificate }) => clientCertificate?.subject)).toEqual(
    named.map((path) => (path === pem ? 'CN=client' : undefined)),
  );
});

it('lists each address of the name of a server once', () => {
  root.standIn('getent', `printf '%s\\n' '10.0.0.2  STREAM api' '10.0.0.2  DGRAM' '10.0.0.1  STREAM'`);
  root.standIn('curl', 'printf 200');
  expect(inspect({ kubeconfigs: [put('a.conf', '    server: "https://api:6443"\n')] })).toMatchObject({
    names: { api: ['10.0.0.1', '10.0.0.2'] },
    answers: { 'https://api:6443': true },
  });
});

it('rejects an answer that lacks a section', () => {
  expect(() => parseInspected('{}', NOTHING)).toThrow('the answer has no section');
});
