import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { PACKET_FILTER } from '../../src/facts/preflight/packet-filter.ts';
import { preflightWith } from '../../src/facts/testing/recorded-preflight.ts';
import { preflightFindings } from '../../src/rules/preflight/preflight-rules.ts';
import { withMachine } from '../../src/rules/testing/preflight-bare.ts';
import { ensureDebian13Nft } from '../lab-support/debian-13-nft.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const SEGMENTATION_FAULT = 139;
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Like the transactions of kube-proxy. */
const SYNC = `add table ip kube-proxy
add chain ip kube-proxy services
flush chain ip kube-proxy services
add set ip kube-proxy cluster-ips { type ipv4_addr ; }
flush set ip kube-proxy cluster-ips
add map ip kube-proxy endpoints { typeof ip daddr . numgen random mod 2 : ip daddr ; }
add map ip kube-proxy service-ips { type ipv4_addr . inet_proto . inet_service : verdict ; }
add rule ip kube-proxy services ip daddr . meta l4proto . th dport vmap @service-ips
add element ip kube-proxy cluster-ips { 10.96.0.1 }`;

const scratch = scratchDirectory();
const { signal } = new AbortController();
type Nft = 'debian-12' | 'debian-13' | 'kube-proxy';

/** The folder `NAME/bin` has a program nft, which runs that of these layers. */
function unpack(name: Nft, ...layers: readonly string[]): void {
  const [root, bin] = [join(scratch, name, 'root'), join(scratch, name, 'bin')];
  for (const folder of [root, bin]) mkdirSync(folder, { recursive: true });
  for (const layer of layers) execFileSync('tar', ['-xf', layer, '--no-same-owner', '-C', root]);
  writeFileSync(join(bin, 'nft'), `#!/bin/sh\nPATH=${PATH} exec chroot '${root}' nft "$@"\n`, { mode: 0o755 });
}

const nft = (name: Nft): string => join(scratch, name, 'bin/nft');

/** Runs a script in a network namespace of its own, which ends with it. */
function isolated(script: string) {
  const words = ['--map-root-user', '--net', 'sh', '-c', script];
  return spawnSync('unshare', words, { encoding: 'utf8', env: { PATH, KW_FACTOR: '30' } });
}

const load = (by: Nft, rules: string): string => `${nft(by)} '${rules}' || exit`;
const table = (content: string): string => `table inet own {\n${content}\n}`;
const input = (...rules: readonly string[]): string =>
  `chain in {\ntype filter hook input priority 0\n${rules.join('\n')}\n}`;

/** The facts of a machine that has this nft, after Debian 13's has loaded the rules. */
function look(own: Nft, rules: string, before = '') {
  const script = `${load('debian-13', rules)}\nPATH=${join(scratch, own, 'bin')}:$PATH\n${before}\n${PACKET_FILTER}`;
  const { stdout, stderr } = isolated(script);
  expect(stderr).toBe('');
  return preflightWith(['', stdout]);
}

const judge = (preflight: ReturnType<typeof look>) => preflightFindings(withMachine('w-1', () => ({ preflight })));

beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), ['image-base', 'image-nft'], { signal });
  const [base, guard] = [made.get('image-base')!.path, made.get('image-nft')!.path];
  unpack('debian-12', base);
  unpack('kube-proxy', base, guard);
  unpack('debian-13', await ensureDebian13Nft(signal));
});

describe.each([
  ['set s { type ipv4_addr; }', true],
  ['map s { type ifname : verdict; }', true],
  ['map s { type ipv4_addr . inet_service : mark; }', true],
  ['map s { type ipv4_addr . inet_service : verdict; }', true],
  ['set s { type ipv4_addr . inet_service; }', false],
  ['set s { typeof ip saddr; }', false],
])("after Debian 13's nft has made a %s", (set, isFatal) => {
  const sync = (by: Nft) => isolated(`${load('debian-13', table(set))}\n${load(by, SYNC)}\n${load(by, SYNC)}`);

  it("preflight knows whether Debian 12's crashes", () => {
    expect(sync('debian-12').status).toBe(isFatal ? SEGMENTATION_FAULT : 0);
    expect(look('debian-13', table(set)).nft).toEqual(
      isFatal ? { version: '1.1.3', plainSets: ['inet own s'] } : undefined,
    );
  });

  it("that of kube-proxy's image works", () => expect(sync('kube-proxy')).toMatchObject({ status: 0, stderr: '' }));
});

it("kube-proxy's nft writes the same rules as Debian 12's, which can read them", () => {
  const listed = (by: Nft) => isolated(`${load(by, SYNC)}\n${nft('debian-12')} list ruleset; ${nft(by)} list ruleset`);
  expect(listed('kube-proxy')).toMatchObject({ status: 0, stdout: listed('debian-12').stdout });
  expect(listed('kube-proxy').stdout).toContain('typeof ip daddr');
});

it("kube-proxy's nft lists and deletes its table after a newer nft has written it", () => {
  const script = `${load('debian-13', SYNC)}
${load('kube-proxy', SYNC)}
${nft('kube-proxy')} --json list set ip kube-proxy cluster-ips && ${nft('kube-proxy')} delete table ip kube-proxy`;
  expect(isolated(script)).toMatchObject({ status: 0, stdout: expect.stringContaining('"10.96.0.1"') });
});

describe.each(['debian-12', 'debian-13'] as const)('the packet filter of a node with many services, for %s', (own) => {
  const services = Array.from({ length: 1000 }, (_, index) => `chain KUBE-SEP-${String(index).padStart(16, 'A')} {\n}`);
  const rules = (chains: readonly string[], name = 'own') => `table ip nat {
${chains.join('\n')}
chain KUBE-SERVICES {\n}
chain ${name} {\ntcp dport 1 return\n}
chain OUTPUT {\ntype nat hook output priority -100\njump KUBE-SERVICES\njump ${name}\n}
${own === 'debian-13' ? 'set banned { type ipv4_addr; }' : ''}
}
${table(`${own === 'debian-13' ? 'map s { type ifname : verdict; }' : ''}\n${input('tcp dport 22 accept', 'drop')}`)}`;
  const printed = (text: string, before = ''): readonly string[] => {
    const { stdout } = isolated(
      `${load(own, text)}\nPATH=${join(scratch, own, 'bin')}:$PATH\n${before}\n${PACKET_FILTER}`,
    );
    return stdout
      .replaceAll(/handle \d+/g, '')
      .split('\n')
      .toSorted();
  };
  const slowAsWhole = 'timeout() { shift; case $* in *ruleset | *"table ip nat") return 124 ;; esac; "$@"; }';

  it('reads like that of a small one, without a list of all rules', () => {
    expect(printed(rules([]))).toEqual(expect.arrayContaining(['proxy|rules', 'chain|inet own in|input|accept']));
    expect(printed(rules(services), slowAsWhole)).toEqual(printed(rules([])));
  });

  it('is listed whole, within one time limit, if other software has many chains', () => {
    const foreign = Array.from({ length: 40 }, (_, index) => `chain other${index} {\n}`);
    expect(printed(rules([...services, ...foreign]), slowAsWhole)).toContain('unread|124');
    expect(printed(rules([...services, ...foreign]))).toEqual(printed(rules(foreign)));
  });

  it.runIf(own === 'debian-12')('is not read if its parts together are too slow', () => {
    const slowParts =
      'KW_FACTOR=1; timeout() { shift; case $* in *" chain "* | *" table "*) sleep 3.5 ;; esac; "$@"; }';
    const foreign = Array.from({ length: 20 }, (_, index) => `chain other${index} {\n}`);
    expect(printed(rules([...services, ...foreign]), slowParts)).toContain('unread|124');
  });

  it('is listed whole if a name is no plain word', () => {
    expect(printed(rules(services, 'a/b'), slowAsWhole)).toContain('unread|124');
    expect(printed(rules(services, 'a/b'))).toEqual(printed(rules([], 'a/b')));
  });
});

describe('the packet filter of a new machine', () => {
  const closed = table(`set s { type ipv4_addr; }\n${input('drop')}`);

  it('is judged if its nft can list it', () => {
    expect(judge(look('debian-13', closed))).toMatchObject({ findings: [{ code: 'packets-rejected' }], unknown: [] });
  });

  it('is not checked if its nft crashes', () => {
    expect(judge(look('debian-12', closed))).toEqual({
      findings: [],
      unknown: [{ node: 'w-1', what: 'the packet filter', why: 'nft crashes when it lists the rules' }],
    });
  });

  it('is not checked if the list is cut, and a table without its end says nothing', () => {
    const rules = table(`${input('jump pods', 'drop')}\nchain pods {\naccept\n}`);
    const cut = `timeout() { shift; "$@" | sed '/chain pods/,$d'; return 124; }`;
    const facts = look('debian-13', rules, cut);
    expect(facts.packetChains).toEqual([]);
    expect(judge(facts).unknown).toMatchObject([{ why: 'nft did not list all rules in time' }]);
  });

  it.each([
    input('tcp dport >= 1024 accept', 'drop'),
    input('meta l4proto . th dport { tcp . 10250 } accept', 'drop'),
    input('iifname "eth9" jump {\ntcp dport 22 accept\ndrop\n}'),
    `flags dormant\n${input('drop')}`,
  ])('may accept the packets of pods with %j', (content) => {
    expect(judge(look('debian-13', table(content)))).toEqual({ findings: [], unknown: [] });
  });
});
