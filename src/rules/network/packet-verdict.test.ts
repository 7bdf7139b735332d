import { describe, expect, it } from 'vitest';
import { parsePacketFilter } from '../../facts/preflight/packet-filter.ts';
import { rejectionsOf, type Packet } from './packet-verdict.ts';

const FORWARDED: Packet = {
  hook: 'forward',
  iifname: 'cni0',
  oifname: 'flannel.1',
  saddr: '10.244.1.2',
  daddr: '10.244.2.2',
  dport: 18_080,
};
const TO_NODE: Packet = {
  hook: 'input',
  iifname: 'cni0',
  oifname: '',
  saddr: '10.244.1.2',
  daddr: '10.0.0.21',
  dport: 10_250,
};

/**
 * The commands that would remove the rules that reject the packet.
 * `rules`: `CHAIN: RULE`, for a base chain of each hook.
 */
function removals(packet: Packet, rules: readonly string[], table = 'ip filter'): readonly string[] {
  const chains = [`${table} INPUT|input|accept`, `${table} FORWARD|forward|accept`, `${table} OWN||`];
  const lines = rules.map((rule) => `${table} ${rule.replace(': ', '|')}`);
  return rejectionsOf(parsePacketFilter(chains, lines), packet).map(({ rule }) => rule.removal);
}

describe('a packet of a pod', () => {
  it.each<readonly [what: string, packet: Packet, rules: readonly string[], handle: number]>([
    ['a rule for everything', FORWARDED, ['FORWARD: counter packets 3 bytes 9 drop # handle 4'], 4],
    [
      'the last rule of RHEL as it was installed for years',
      TO_NODE,
      [
        'INPUT: ct state related,established counter packets 0 bytes 0 accept # handle 5',
        'INPUT: ip protocol icmp counter packets 0 bytes 0 accept # handle 6',
        'INPUT: iifname "lo" counter packets 0 bytes 0 accept # handle 7',
        'INPUT: ip protocol tcp ct state new tcp dport 22 counter packets 0 bytes 0 accept # handle 8',
        'INPUT: counter packets 0 bytes 0 reject with icmp type host-prohibited # handle 9',
      ],
      9,
    ],
    [
      'a chain to which the first one jumps',
      FORWARDED,
      ['FORWARD: jump OWN # handle 2', 'OWN: log prefix "no " # handle 3', 'OWN: reject # handle 4'],
      4,
    ],
    ['a network that holds the pods', FORWARDED, ['FORWARD: ip saddr 10.0.0.0/8 drop # handle 4'], 4],
    ['all interfaces but one', FORWARDED, ['FORWARD: iifname != "eth1" drop # handle 4'], 4],
    [
      'a rule after those for IPv6',
      TO_NODE,
      [
        'INPUT: ip6 saddr != ::1 accept # handle 2',
        'INPUT: ip6 saddr @own accept # handle 3',
        'INPUT: drop # handle 4',
      ],
      4,
    ],
    ["a rule after a jump to Docker's chain", FORWARDED, ['FORWARD: jump DOCKER', 'FORWARD: drop # handle 4'], 4],
    ['some ports', TO_NODE, ['INPUT: tcp dport { 80, 10000-11000 } drop # handle 4'], 4],
  ])('is rejected by %s', (_what, packet, rules, handle) => {
    const chain = rules.at(-1)?.split(':')[0] ?? '';
    expect(removals(packet, rules)).toEqual([`nft delete rule ip filter ${chain} handle ${handle}`]);
  });

  it.each<readonly [what: string, packet: Packet, rules: readonly string[]]>([
    ['nobody', FORWARDED, []],
    ['a rule of another hook', FORWARDED, ['INPUT: drop # handle 4']],
    ['a rule for invalid packets', FORWARDED, ['FORWARD: ct state invalid drop # handle 4']],
    ["a rule for Docker's bridge", FORWARDED, ['FORWARD: iifname != "docker0" oifname "docker0" drop # handle 4']],
    ['a ban of one address', TO_NODE, ['INPUT: ip saddr 192.0.2.7 drop # handle 4']],
    ['a ban by a set', TO_NODE, ['INPUT: ip saddr @banned drop # handle 4']],
    [
      'a rule after one that accepts the pods',
      FORWARDED,
      ['FORWARD: ip saddr 10.244.0.0/16 accept # handle 3', 'FORWARD: drop # handle 4'],
    ],
    [
      'a rule after one that may accept them',
      FORWARDED,
      ['FORWARD: meta mark 0x1 accept # handle 3', 'FORWARD: drop # handle 4'],
    ],
    [
      'a rule that a chain returns from',
      FORWARDED,
      ['FORWARD: jump OWN # handle 2', 'OWN: return # handle 3', 'OWN: drop # handle 4'],
    ],
    ['a rule that limits how many come', TO_NODE, ['INPUT: limit rate over 10/second drop # handle 4']],
  ])('is rejected by no rule: %s', (_what, packet, rules) => expect(removals(packet, rules)).toEqual([]));

  it.each([
    'tcp dport >= 1024 accept',
    'tcp dport < 20000 accept',
    'tcp dport kubelet accept',
    'meta l4proto . th dport { tcp . 10250 } accept',
    'ip saddr . tcp dport { 10.244.1.2 . 10250 } accept',
    'iifname . oifname { "cni0" . "" } accept',
    'ip protocol 6-17 accept',
    'ct state & (established | new) != 0 accept',
    'ct state vmap @states',
    'ct status dnat,confirmed accept',
    'meta mark & 0x00020000 == 0x00000000 accept',
    'ether saddr 02:00:00:00:00:01 accept',
    'queue to 0',
    'meta mark 0x1 goto OWN',
    'iifname "cni0" jump {',
    'jump TOO-LONG-TO-READ',
  ])('may be accepted by %s, whatever follows', (rule) => {
    expect(removals(TO_NODE, [`INPUT: ${rule} # handle 3`, 'INPUT: drop # handle 4'])).toEqual([]);
  });

  it.each(['ip6 saddr != ::1 drop', 'icmp type != echo-request drop', 'tcp dport != ssh-alias drop'])(
    'is not known to be rejected by %s',
    (rule) => expect(removals(TO_NODE, [`INPUT: ${rule} # handle 3`])).toEqual([]),
  );

  it('may be rejected by the old iptables, whatever nftables accepts', () => {
    const rules = [
      'FORWARD: -A FORWARD -i docker0 -j ACCEPT',
      'FORWARD: -A FORWARD ! -s 192.0.2.0/24 -m comment ' +
        '--comment "no way" -j REJECT --reject-with icmp-port-unreachable',
    ];
    expect(removals(FORWARDED, rules, 'legacy filter')).toEqual([
      'iptables-legacy -D FORWARD ! -s 192.0.2.0/24 -m comment ' +
        '--comment "no way" -j REJECT --reject-with icmp-port-unreachable',
    ]);
  });
});
