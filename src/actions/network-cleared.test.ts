import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Planned } from '../plan/plan.ts';
import type { Action } from './action.ts';
import { FakeRoot } from './testing/run-compiled.ts';
import { JOIN_MARK, STATE_DIR } from '../shell/remote-paths.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

const goal = (action: Action): Planned<Action> => ({ role: 'goal', action });

let root: FakeRoot;
beforeEach(() => (root = new FakeRoot()));
afterEach(() => root.remove());

function put(path: string, text: string): string {
  writeFileSync(path, text);
  return path;
}

describe('the packet filter', () => {
  const RULES = [
    ...['*filter', ':INPUT ACCEPT [0:0]', ':DOCKER - [0:0]', ':KUBE-FORWARD - [0:0]', ':KUBE-OLD - [0:0]'],
    ...[
      '-A INPUT -j DOCKER',
      '-A INPUT -m comment --comment "he said \\"go\\" -j KUBE-FORWARD there" -p tcp -j ACCEPT',
      '-A INPUT -m mark --mark 0x1 -j KUBE-FORWARD',
      '-A INPUT -j KUBE-OLD',
      '-A KUBE-FORWARD -j DROP',
    ],
    'COMMIT',
  ];

  it('loses the chains of the cluster and the rules that lead to them, and nothing else', () => {
    put(root.at('rules'), `${RULES.join('\n')}\n`);
    for (const family of ['iptables', 'ip6tables']) root.lacks(`${family}-legacy-save`);
    root.lacks('ip6tables-nft-save');
    root.standIn('iptables-nft-save', `cat ${root.at('rules')}`);
    root.standIn('iptables-nft-restore', `cat >> ${root.at('restored')}`);
    root.standIn('nft');
    expect(
      root.run([goal({ kind: 'network-cleared', links: [], chains: ['KUBE-FORWARD'], tables: [] })]).exitCode,
    ).toBe(0);
    expect(root.read('restored').trim().split('\n')).toEqual([
      '*filter',
      ':KUBE-FORWARD - [0:0]',
      '-D INPUT -m mark --mark 0x1 -j KUBE-FORWARD',
      '-X KUBE-FORWARD',
      'COMMIT',
    ]);
  });

  it.each([
    ['kube-proxy', 'kube-proxy'],
    ['calico', 'calico'],
    ['flannel-ipv4', 'flannel-ipv6'],
  ])('loses the table %s with its rules, but keeps a shared table that has rules', (four, six) => {
    for (const family of ['iptables', 'ip6tables'])
      for (const backend of ['nft', 'legacy']) root.lacks(`${family}-${backend}-save`);
    root.standIn('nft', `[ "$1" != list ] || echo 'ip daddr 10.96.0.1 accept'`);
    expect(
      root.run([
        goal({ kind: 'network-cleared', links: [], chains: [], tables: ['ip/filter', `ip/${four}`, `ip6/${six}`] }),
      ]).exitCode,
    ).toBe(0);
    expect(root.calls().filter((call) => call.includes('delete'))).toEqual([
      `nft delete table ip ${four}`,
      `nft delete table ip6 ${six}`,
    ]);
  });

  it('loses the chains that a drain has made since the plan, but not similar ones from before the cluster', () => {
    const [endpoint, pod, earlier] = [
      'KUBE-SEP-IT2ZTR26TO4XFPTO',
      'KUBE-POD-FW-7QKZC4HH3RXWJQ5N',
      'KUBE-SVC-NPX46M4PTMTKRN6Y',
    ];
    put(
      root.at('rules'),
      `*filter\n${[endpoint, pod, earlier, 'KUBE-FW-MINE'].map((chain) => `:${chain} - [0:0]\n`).join('')}COMMIT\n`,
    );
    for (const program of ['iptables-legacy', 'ip6tables-legacy', 'ip6tables-nft']) root.lacks(`${program}-save`);
    root.standIn('iptables-nft-save', `cat ${root.at('rules')}`);
    root.standIn('iptables-nft-restore', `cat >> ${root.at('restored')}`);
    expect(
      root.run([goal({ kind: 'network-cleared', links: [], chains: ['KUBE-FORWARD'], kept: [earlier], tables: [] })])
        .exitCode,
    ).toBe(0);
    expect(root.read('restored').match(/(?<=^-X ).*/gm)).toEqual([endpoint, pod]);
  });

  it.each([
    ['Cilium', 'CILIUM_POST_nat', '/sys/fs/bpf/cilium'],
    ['Calico', 'cali-INPUT', '/var/lib/calico'],
  ])('loses the chains of %s, and only then its files', (_plugin, chain, path) => {
    put(root.at('rules'), `*filter\n:${chain} - [0:0]\n-A INPUT -j ${chain}\nCOMMIT\n`);
    for (const program of ['iptables-legacy', 'ip6tables-legacy', 'ip6tables-nft']) root.lacks(`${program}-save`);
    root.standIn('iptables-nft-save', `cat ${root.at('rules')}`);
    root.standIn('iptables-nft-restore', `cat >> ${root.at('restored')}`);
    for (const program of ['rm', 'ip', 'tc', 'perl', 'umount']) root.standIn(program);
    const removed = (chains: readonly string[]): boolean => {
      expect(root.run([goal({ kind: 'network-cleared', links: [], chains, tables: [] })]).exitCode).toBe(0);
      return root.calls().some((call) => call.startsWith('rm ') && call.includes(path));
    };
    expect([removed(['KUBE-FORWARD']), removed([chain])]).toEqual([false, true]);
    expect(root.read('restored')).toContain(`-D INPUT -j ${chain}\n-X ${chain}`);
  });

  it('loses the rules of Calico and of the DNS cache that lead to no chain', () => {
    const theirs = ['-A INPUT -d 169.254.25.1/32 -j ACCEPT', '-A INPUT -d 169.254.25.10/32 -j DROP'];
    const ours = [
      '-A FORWARD -m comment --comment "cali:mp77cMpurHhyjLrM" -j MARK --set-xmark 0x10000/0x10000',
      '-A INPUT -d 169.254.25.10/32 -p udp -m udp --dport 53 -j ACCEPT',
    ];
    put(root.at('rules'), ['*filter', ...theirs, ...ours, 'COMMIT\n'].join('\n'));
    for (const program of ['iptables-legacy', 'ip6tables-legacy', 'ip6tables-nft']) root.lacks(`${program}-save`);
    root.standIn('iptables-nft-save', `cat ${root.at('rules')}`);
    root.standIn('iptables-nft-restore', `cat > ${root.at('restored')}`);
    for (const program of ['rm', 'tc', 'perl', 'umount']) root.standIn(program);
    root.standIn('ip', `[ "$4" != nodelocaldns ] || echo '7: nodelocaldns    inet 169.254.25.10/32 scope global'`);
    const action = { kind: 'network-cleared', links: ['nodelocaldns'], chains: ['cali-INPUT'], tables: [] } as const;
    expect(root.run([goal(action)]).exitCode).toBe(0);
    expect(root.read('restored').match(/^-D.*/gm)).toEqual(ours.map((rule) => rule.replace('-A', '-D')));
  });

  it.each([
    ['sshd', ['80', 'bird']],
    ['bird', ['80']],
  ])('with the process %s, a machine that is set aside loses the routes of %j', (process, protocols) => {
    root.hidesProcesses();
    root.moves('/var/lib/calico');
    for (const folder of ['proc/7', 'var/lib/calico']) mkdirSync(root.at(folder), { recursive: true });
    put(root.at('proc/7/comm'), `${process}\n`);
    put(JOIN_MARK.replace(STATE_DIR, root.at('state')), '');
    for (const program of ['rm', 'ip', 'env', 'kubeadm']) root.standIn(program);
    expect(root.run([goal({ kind: 'kubeadm-reset', node: 'w-1', endsCluster: false })]).exitCode).toBe(0);
    expect(root.read('calls').match(/(?<=^ip route flush proto ).*/gm)).toEqual(protocols);
  });

  it("loses Calico's ipsets without the program ipset, its IPv6 routes and its pinned programs", () => {
    for (const family of ['iptables', 'ip6tables'])
      for (const variant of ['nft', 'legacy']) root.lacks(`${family}-${variant}-save`);
    for (const program of ['rm', 'ip', 'tc', 'perl', 'umount']) root.standIn(program);
    expect(
      root.run([goal({ kind: 'network-cleared', links: ['vxlan.calico', 'bpfin.cali'], chains: [], tables: [] })])
        .exitCode,
    ).toBe(0);
    for (const call of [
      /^perl -e.* cali\[46\]/ms,
      /^ip -6 route flush proto 80$/m,
      /^rm .*bpf\/ctlb/m,
      /^rm .*bpf\/tcx/m,
    ])
      expect(root.read('calls')).toMatch(call);
  });

  it('is read with the legacy programs if the kernel lists tables, in a file whose size is always 0', () => {
    for (const program of ['iptables-nft', 'ip6tables-nft', 'ip6tables-legacy']) root.lacks(`${program}-save`);
    root.moves('/proc/net');
    mkdirSync(root.at('proc/net'));
    symlinkSync('/proc/version', root.at('proc/net/ip_tables_names'));
    root.standIn('iptables-legacy-save', `cat ${put(root.at('rules'), RULES.join('\n'))}`);
    root.standIn('iptables-legacy-restore', `cat >> ${root.at('restored')}`);
    expect(
      root.run([goal({ kind: 'network-cleared', links: [], chains: ['KUBE-FORWARD'], tables: [] })]).exitCode,
    ).toBe(0);
    expect(root.read('restored')).toContain('-X KUBE-FORWARD');
  });

  it('loses the ipsets that rules of network policies named', () => {
    for (const family of ['iptables', 'ip6tables'])
      for (const variant of ['nft', 'legacy']) root.lacks(`${family}-${variant}-save`);
    root.standIn('nft');
    root.standIn('perl');
    const run = (chains: readonly string[]): boolean => {
      expect(root.run([goal({ kind: 'network-cleared', links: [], chains, tables: [] })]).exitCode).toBe(0);
      return existsSync(root.at('calls')) && root.calls().some((call) => call.startsWith('perl -e'));
    };
    expect(run(['KUBE-FORWARD'])).toBe(false);
    expect(run(['KUBE-FORWARD', 'KUBE-ROUTER-FORWARD'])).toBe(true);
  });

  it('has a table of another name, which others have made since: it stays, though nothing is in it', () => {
    for (const family of ['iptables', 'ip6tables'])
      for (const variant of ['nft', 'legacy']) root.lacks(`${family}-${variant}-save`);
    root.standIn('nft', `[ "$1" != list ] || cat ${put(root.at('table'), 'table inet theirs {\n}')}`);
    expect(
      root.run([goal({ kind: 'network-cleared', links: [], chains: [], tables: ['inet/theirs', 'ip/nat'] })]).exitCode,
    ).toBe(0);
    expect(root.calls().filter((call) => call.startsWith('nft delete'))).toEqual(['nft delete table ip nat']);
  });

  it.each([
    [
      'base chains alone',
      'table ip nat {\n\tchain POSTROUTING {\n\t\ttype nat hook postrouting priority srcnat; policy accept;\n\t}\n}',
      true,
    ],
    [
      'a rule of others',
      'table ip nat {\n\tchain POSTROUTING {\n' +
        '\t\ttype nat hook postrouting priority srcnat; policy accept;\n\t\tmasquerade\n\t}\n}',
      false,
    ],
    [
      'a policy of others',
      'table ip nat {\n\tchain INPUT {\n\t\ttype filter hook input priority filter; policy drop;\n\t}\n}',
      false,
    ],
  ])('a table with %s', (_what, table, isDeleted) => {
    for (const family of ['iptables', 'ip6tables'])
      for (const variant of ['nft', 'legacy']) root.lacks(`${family}-${variant}-save`);
    root.standIn('nft', `[ "$1" != list ] || cat ${put(root.at('table'), table)}`);
    expect(root.run([goal({ kind: 'network-cleared', links: [], chains: [], tables: ['ip/nat'] })]).exitCode).toBe(0);
    expect(root.calls().includes('nft delete table ip nat')).toBe(isDeleted);
  });

  it('keeps a shared table that nft cannot list', () => {
    for (const family of ['iptables', 'ip6tables'])
      for (const variant of ['nft', 'legacy']) root.lacks(`${family}-${variant}-save`);
    root.standIn('nft', '[ "$1" != list ] || exit 139');
    expect(root.run([goal({ kind: 'network-cleared', links: [], chains: [], tables: ['ip/nat'] })]).exitCode).toBe(0);
    expect(root.calls()).not.toContain('nft delete table ip nat');
  });
});

it.each([
  ['eth0 lo ', ['cni0']],
  ['cni0 eth0 lo ', []],
  [undefined, []],
])(
  'removes the bridge that a pod has made since the plan, unless it may be older than the cluster: %j',
  (was, removed) => {
    for (const family of ['iptables', 'ip6tables'])
      for (const variant of ['nft', 'legacy']) root.lacks(`${family}-${variant}-save`);
    root.moves('/sys/class/net');
    for (const link of ['cni0', 'docker0', 'eth0']) mkdirSync(root.at('/sys/class/net', link), { recursive: true });
    if (was !== undefined)
      put(root.at('state', 'ledger.jsonl'), `${JSON.stringify({ path: 'network interfaces', what: 'links', was })}\n`);
    put(root.at('calls'), '');
    root.standIn('ip');
    expect(root.run([goal({ kind: 'network-cleared', links: [], chains: [], tables: [] })]).exitCode).toBe(0);
    expect(root.calls()).toEqual(removed.map((link) => `ip link delete ${link}`));
  },
);
