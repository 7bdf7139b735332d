import { execFileSync } from 'node:child_process';
import { createHash, generateKeyPairSync } from 'node:crypto';
import { symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';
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

function inspect(some: Partial<InspectRequest>) {
  const request = {
    ...{ certificates: [], directories: [], keys: [], kubeconfigs: [], kubeconfigDirectories: [] },
    ...{ files: [], digests: [], environmentFiles: [], balancers: [], ...some },
  };
  const input = inspectScript(request)
    .replaceAll('/run/kubewright', root.path)
    .replace('PATH=', `PATH=${root.at('bin')}:`);
  return parseInspected(execFileSync('sh', { input, encoding: 'utf8' }), request);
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

it('digests the public halves of all keys with one program', () => {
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
  expect(root.calls()).toHaveLength(1);
});
