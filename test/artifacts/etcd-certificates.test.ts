import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { freePort } from './free-port.ts';
import { Daemons } from '../lab-support/daemons.ts';

const NAMES = ['m1', 'm2', 'm3'];
const FOUND_WITHIN_MS = 60_000;

/**
 * Signs a certificate with its last day for each member, in place of the one that the member uses.
 * `x509` of Debian 12 accepts no dates.
 */
const SIGN = `set -e
[ -e ca.crt ] || openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -subj /CN=etcd-ca -days 10
printf '[ca]\\ndefault_ca=d\\n[d]\\ndatabase=db\\nnew_certs_dir=.\\nrand_serial=\
yes\\ndefault_md=sha256\\npolicy=p\\nunique_subject=no\\n[p]\\ncommonName=supplied\\n' > ca.cnf
: > db
printf 'extendedKeyUsage=serverAuth,clientAuth\\nsubjectAltName=IP:127.0.0.1\\n' > extensions
for name in ${NAMES.join(' ')}; do
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 \
-nodes -keyout new.key -subj "/CN=$name" -out request
  openssl ca -batch -notext -config ca.cnf -cert ca.crt -keyfile ca.key -startdate 20250101000000Z \
-enddate "$(date -u -d "$1" +%Y%m%d%H%M%SZ)" -extfile extensions -in request -out new.crt
  cat new.key > "$name.key"; cat new.crt > "$name.crt"
done`;

let directory: string;
let programs: Readonly<Record<'etcd' | 'etcdctl', string>>;
const daemons = new Daemons();
const sign = (lastDay: string): void =>
  void execFileSync('sh', ['-c', SIGN, 'sign', lastDay], { cwd: directory, stdio: 'ignore' });

beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl'], {
    signal: new AbortController().signal,
  });
  programs = { etcd: made.get('etcd')!.path, etcdctl: made.get('etcdctl')!.path };
  directory = mkdtempSync(join(tmpdir(), 'kw-etcd-'));
});

afterAll(() => daemons.stopAll(() => rmSync(directory, { recursive: true, force: true })));

/**
 * `certs renew` relies on it: it first replaces the files on all control planes,
 * and restarts each member only when the others serve.
 */
it('members of etcd find each other without a restart once their expired certificates are replaced', async () => {
  sign('yesterday');
  const urls = await Promise.all(
    NAMES.map(async (name) => ({
      name,
      peer: `https://127.0.0.1:${await freePort()}`,
      client: `https://127.0.0.1:${await freePort()}`,
    })),
  );
  for (const { name, peer, client } of urls) {
    const own = {
      'cert-file': `${name}.crt`,
      'key-file': `${name}.key`,
      'peer-cert-file': `${name}.crt`,
      'peer-key-file': `${name}.key`,
    };
    const flags = {
      ...{
        name,
        'data-dir': `${name}.etcd`,
        'initial-cluster': urls.map((each) => `${each.name}=${each.peer}`).join(','),
        'initial-advertise-peer-urls': peer,
        'listen-peer-urls': peer,
      },
      ...{
        'listen-client-urls': client,
        'advertise-client-urls': client,
        'trusted-ca-file': 'ca.crt',
        'peer-trusted-ca-file': 'ca.crt',
        ...own,
      },
    };
    const words = [
      ...Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
      '--client-cert-auth',
      '--peer-client-cert-auth',
    ];
    daemons.start(programs.etcd, words, { cwd: directory });
  }
  const write = (): true | undefined => {
    const login = ['--cacert=ca.crt', '--cert=m1.crt', '--key=m1.key', '--command-timeout=2s', '--dial-timeout=2s'];
    try {
      execFileSync(programs.etcdctl, [`--endpoints=${urls[0]!.client}`, ...login, 'put', 'a', 'b'], {
        cwd: directory,
        stdio: 'ignore',
      });
      return true;
    } catch {
      return undefined;
    }
  };
  await expect(
    daemons.pollUntil(async () => write(), { what: 'a write with expired certificates', deadlineMs: 8000 }),
  ).rejects.toThrow('a write with expired certificates');
  sign('tomorrow');
  await daemons.pollUntil(async () => write(), {
    what: 'a write with the new certificates',
    deadlineMs: FOUND_WITHIN_MS,
  });
  await expect(daemons.stopAll()).resolves.toBeUndefined();
});
