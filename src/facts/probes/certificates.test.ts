import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PRINT_CERTIFICATES, certificateFact, parseCertificates } from './certificates.ts';
import { regularFiles } from './awk-program.ts';
import { command } from '../../shell/quote.ts';
import { selfSigned } from '../../../test/lab-support/openssl.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-certificates-'));
const at = (name: string): string => join(root, name);
afterAll(() => rmSync(root, { recursive: true }));

beforeAll(() => {
  selfSigned('/CN=n1', {
    key: at('key'),
    certificate: at('a.crt'),
    names: 'DNS:n1,IP:10.0.0.1,IP:fd00::a:0:0:1,IP:::1',
  });
});

it('reads each file, also after one that ends without a newline', () => {
  writeFileSync(at('b.crt'), readFileSync(at('a.crt'), 'utf8').trimEnd());
  const files = ['b.crt', 'key', 'absent', 'a.crt'].map(at);
  const answer = execFileSync('sh', ['-c', `${regularFiles(command(...files))}; ${PRINT_CERTIFICATES}`], {
    encoding: 'utf8',
  });
  expect(answer).not.toContain('PRIVATE');
  expect(parseCertificates(answer).map(([path, found]) => [path, found.length])).toEqual([
    [at('b.crt'), 1],
    [at('key'), 0],
    [at('a.crt'), 1],
  ]);
});

it('shows addresses as the machine itself does', () => {
  const [raw] = parseCertificates(`#/a.crt\n${readFileSync(at('a.crt'), 'utf8')}`).flatMap(([, found]) => found);
  expect(certificateFact(raw!)).toMatchObject({ names: ['n1'], addresses: ['10.0.0.1', 'fd00::a:0:0:1', '::1'] });
});
