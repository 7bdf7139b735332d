import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { sha256 } from '../../util/sha256.ts';
import type { HostFacts } from '../host-facts.ts';
import { mergeProbes, type ProbeRequest } from '../probe-request.ts';
import { runsShell } from '../probes/runs.ts';
import { recordedRequests } from '../testing/recorded-answers.ts';
import { hostScript } from './host-script.ts';
import { parseHost } from './parse-host.ts';
import { sectionsOf } from './sections.ts';
import { selfSigned } from '../../../test/lab-support/openssl.ts';

vi.setConfig({ testTimeout: 30_000 });

describe('the script', () => {
  const root = mkdtempSync(join(tmpdir(), 'kw-facts-'));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  const at = (name: string): string => join(root, name);
  const ask = (requests: readonly ProbeRequest[]): HostFacts => {
    const asked = mergeProbes(requests);
    return parseHost(execFileSync('sh', ['-c', hostScript(asked, runsShell())], { encoding: 'utf8' }), asked);
  };
  const file = (path: string, text = true): ProbeRequest => ({ probe: 'file', path, text });

  it('reads no file before a step that it reports as ended has ended', () => {
    const [mark, endsNow] = [at('begun'), `rm ${at('begun')}; echo r-7 join 7 ended 0`];
    const asked = mergeProbes([file(mark)]);
    writeFileSync(mark, '');
    expect(parseHost(String(execFileSync('sh', ['-c', hostScript(asked, endsNow)])), asked)).toMatchObject({
      runs: [{ state: 'ended' }],
      files: { [mark]: { type: 'absent' } },
    });
  });

  it('parses, with and without questions', () => {
    for (const requests of [[], recordedRequests])
      expect(
        execFileSync('sh', ['-n'], { input: hostScript(mergeProbes(requests), runsShell()), encoding: 'utf8' }),
      ).toBe('');
  });

  it('tells files, links, directories and absences of a real file system apart', () => {
    writeFileSync(at('it\'s $HOME `x` "q" *'), 'odd');
    writeFileSync(at('empty'), '');
    writeFileSync(at('large'), 'x'.repeat(65_537));
    mkdirSync(at('directory'));
    symlinkSync(at('empty'), at('link'));
    symlinkSync('/nowhere|at\tall', at('dangling'));
    execFileSync('mkfifo', [at('pipe')]);
    chmodSync(at('empty'), 0o4710);
    const names = ['it\'s $HOME `x` "q" *', 'empty', 'large', 'directory', 'link', 'dangling', 'pipe', 'absent'];
    const { files } = ask(names.map((name) => file(at(name))));
    const owner = execFileSync('stat', ['-c', '%U:%G', root], { encoding: 'utf8' }).trim();
    expect(
      Object.fromEntries(Object.entries(files).map(([path, fact]) => [path.slice(root.length + 1), fact])),
    ).toEqual({
      'it\'s $HOME `x` "q" *': { type: 'file', sha256: sha256('odd'), sizeBytes: 3, mode: '644', owner, text: 'odd' },
      empty: { type: 'file', sha256: sha256(''), sizeBytes: 0, mode: '4710', owner, text: '' },
      large: { type: 'file', sha256: sha256('x'.repeat(65_537)), sizeBytes: 65_537, mode: '644', owner },
      directory: { type: 'directory', mode: '755', owner },
      link: { type: 'link', target: at('empty'), targetSizeBytes: 0 },
      dangling: { type: 'link', target: '/nowhere|at\tall', targetSizeBytes: undefined },
      absent: { type: 'absent' },
    });
  });

  it.each(['no end of line', '\n\n', 'a\0b\n', '\0x', '\0', 'a\0\0', `a\0${at('other')}\0forged`])(
    'reads the text %j as it is, and only as that of its own file',
    (text) => {
      writeFileSync(at('text'), text);
      writeFileSync(at('other'), 'own');
      expect(ask([file(at('text')), file(at('other'))]).files).toMatchObject({
        [at('text')]: { text },
        [at('other')]: { text: 'own' },
      });
    },
  );

  it('brings the certificate and leaves the key, of a file with both and of a kubeconfig', () => {
    selfSigned('/O=system:nodes/CN=system:node:n1', {
      key: at('key'),
      certificate: at('crt'),
      names: 'DNS:n1,IP:10.0.0.1',
    });
    execFileSync('sh', ['-c', `cat '${at('key')}' '${at('crt')}' > '${at('both.pem')}'`]);
    writeFileSync(
      at('by-path.conf'),
      'clusters:\n- cluster:\n    server: https://api:7443\nusers:\n- user:\n' +
        `    client-certificate: ${at('both.pem')}\n    client-key: ${at('both.pem')}\n`,
    );
    const data = execFileSync('base64', ['-w0', at('crt')], { encoding: 'utf8' });
    writeFileSync(
      at('by-data.conf'),
      `    server: https://api:7443\n    client-certificate-data: ${data}\n    client-key-data: U0VDUkVU\n`,
    );
    const requests: readonly ProbeRequest[] = [
      { probe: 'certificate', path: at('both.pem') },
      { probe: 'kubeconfig', path: at('by-path.conf') },
      { probe: 'kubeconfig', path: at('by-data.conf') },
    ];
    const answer = execFileSync('sh', ['-c', hostScript(mergeProbes(requests), runsShell())], { encoding: 'utf8' });
    const all = [...sectionsOf(answer).values()].join('\n');
    expect(all).not.toMatch(/PRIVATE|U0VDUkVU|SECRET/);
    const facts = parseHost(answer, mergeProbes(requests));
    const certificate = { subject: 'O=system:nodes, CN=system:node:n1', names: ['n1'], addresses: ['10.0.0.1'] };
    expect(facts.certificates).toEqual({ [at('both.pem')]: expect.objectContaining(certificate) });
    const kubeconfig = {
      server: 'https://api:7443',
      clientCertificate: expect.objectContaining(certificate) as object,
    };
    expect(facts.kubeconfigs).toEqual({
      [at('by-path.conf')]: kubeconfig,
      [at('by-data.conf')]: { ...kubeconfig, embedsCertificate: true },
    });
  });

  it('reads kernel settings and packages of this machine', () => {
    const facts = ask([
      { probe: 'sysctl', name: 'kernel.ostype' },
      { probe: 'sysctl', name: 'kernel.absent' },
    ]);
    expect(facts.sysctls).toEqual({ 'kernel.ostype': 'Linux', 'kernel.absent': undefined });
    expect(facts.platform.kernel).toBe(execFileSync('uname', ['-r'], { encoding: 'utf8' }).trim());
    expect(facts.platform.memoryBytes).toBeGreaterThan(0);
  });

  it.each(['/etc/a\nb', '/etc/a|b', '/etc/a\0'])('%j cannot be asked for', (path) => {
    expect(() => hostScript(mergeProbes([file(path)]), '')).toThrow('cannot be asked for');
  });
});
