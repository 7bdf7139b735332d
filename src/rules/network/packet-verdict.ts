import { type PacketChain, type PacketRule, iptablesOf, isOfOthers } from '../../facts/preflight/packet-filter.ts';
import type { NodePort } from '../../model/node-ports.ts';
import { parseRange, rangeContains } from '../../model/ranges.ts';

/** The first packet of a connection. */
export interface Packet {
  readonly hook: 'input' | 'forward' | 'output';
  /** Default: TCP. */
  readonly protocol?: 'tcp' | 'udp';
  /** Undefined if the name of the link is unknown. */
  readonly iifname: string | undefined;
  readonly oifname: string | undefined;
  readonly saddr: string;
  readonly daddr: string;
  readonly dport: number;
}

/** A rule that drops or rejects a packet. */
export interface Rejection {
  readonly chain: string;
  readonly rule: PacketRule;
}

/** The result of one test in a rule. `unsure`: kubewright does not understand the test. */
type Answer = 'yes' | 'no' | 'unsure';

/** Real rules have fewer nested jumps. There are no loops, because the kernel rejects them. */
const MOST_JUMPS = 16;

/**
 * Returns the rules that certainly reject the packet. Every base chain of its hook must accept it: one that accepts
 * does not decide for the others. If kubewright does not understand a rule that may accept the packet, it reports
 * nothing. Policies count only on a member, because the CNI plugin adds accepting rules after the join.
 */
export function rejectionsOf(chains: readonly PacketChain[], packet: Packet, isMember = false): readonly Rejection[] {
  return chains
    .filter(({ hook }) => hook === packet.hook)
    .flatMap((chain) => {
      const outcome = walk(chain, { chains, packet, isMember, depth: 0 });
      if (outcome === 'back' && isMember && chain.policy === 'drop')
        return [{ chain: chain.name, rule: { text: 'policy drop', removal: '' } }];
      return typeof outcome === 'string' ? [] : [outcome];
    });
}

interface Way {
  readonly chains: readonly PacketChain[];
  readonly packet: Packet;
  readonly isMember: boolean;
  readonly depth: number;
}

/** `over`: the packet is accepted, or may be. `back`: no rule of the chain decides. */
function walk(chain: PacketChain, way: Way): Rejection | 'over' | 'back' {
  for (const rule of chain.rules) {
    const [kind, target = ''] = verdictOf(rule, way);
    if (kind === 'next') continue;
    if (kind === 'accept') return 'over';
    if (kind === 'return') return 'back';
    if (kind !== 'jump' && kind !== 'goto') return { chain: chain.name, rule };
    const next = way.chains.find(({ name }) => name === nameBeside(chain.name, target));
    if (next === undefined && mayAcceptUnseen(target, way)) return 'over';
    const outcome =
      next === undefined || way.depth > MOST_JUMPS ? 'back' : walk(next, { ...way, depth: way.depth + 1 });
    if (outcome !== 'back' || kind === 'goto') return outcome;
  }
  return 'back';
}

/**
 * Returns the words of the verdict, or `next` if the rule does not apply to the packet.
 * If that is unsure, a rule that may accept counts as accepting, and others are ignored.
 */
function verdictOf({ text }: PacketRule, way: Way): readonly string[] {
  const { packet, chains, depth } = way;
  if (UNREAD_VERDICT.test(text)) return ['accept'];
  const { answer, verdict } = judgeRule(text, packet);
  const words = verdict.split(' ');
  if (answer === 'yes') return words;
  const [kind = '', target = ''] = words;
  const mayAccept =
    kind === 'accept' ||
    kind === 'return' ||
    kind === 'goto' ||
    (kind === 'jump' &&
      (leadsToAccept(target, chains, depth) ||
        (chains.every(({ name }) => !name.endsWith(` ${target}`)) && mayAcceptUnseen(target, way))));
  return [answer === 'unsure' && mayAccept ? 'accept' : 'next'];
}

/** A map or a program decides. Only a map of states without `new` certainly does not. */
const UNREAD_VERDICT = /(?<!ct state) vmap | vmap (@|.*\bnew\b)|(^| )queue( |$)/;

/**
 * The chains of kube-proxy and Docker accept no new connection of a pod or a node, and those of a CNI plugin accept
 * none before the join. Any other chain was too long to read.
 */
const mayAcceptUnseen = (target: string, { isMember }: Way): boolean =>
  isMember ? !/^(KUBE-|DOCKER)/.test(target) : !isOfOthers(target);

const nameBeside = (chain: string, target: string): string => [...chain.split(' ').slice(0, -1), target].join(' ');

/** Whether a chain, or one that it jumps to, accepts anything. */
function leadsToAccept(target: string, chains: readonly PacketChain[], depth: number): boolean {
  if (depth > MOST_JUMPS) return true;
  const chain = chains.find(({ name }) => name.endsWith(` ${target}`));
  return (chain?.rules ?? []).some(({ text }) => {
    const jump = /\b(?:jump|goto) (\S+)$/.exec(text)?.[1];
    const accepts = /\baccept$/.test(text) || UNREAD_VERDICT.test(text);
    return accepts || (jump !== undefined && leadsToAccept(jump, chains, depth + 1));
  });
}

const VERDICT = /^(accept|drop|return|reject\b.*|(?:jump|goto) \S+)$/;
/** A name, a number, an address, a list or a set. A test with an operator such as `>=`, `&` or `.` does not match. */
const VALUE = String.raw`(!= )?(\{[^}]*\}|(?!v?map |set )[\w"@]\S*)(?= |$)(?! [./&|^] )`;

/** Tests in their order within a rule. Each one matches at the start of the remaining text. */
const TESTS: readonly (readonly [pattern: RegExp, answer: (value: string, packet: Packet) => boolean | undefined])[] = [
  [new RegExp(`^ct state ${VALUE}`), (value) => isListed(value.toLowerCase(), /^[a-z]+$/, (state) => state === 'new')],
  [new RegExp(`^iif(?:name)? ${VALUE}`), (value, { iifname }) => isLinkAmong(iifname, value)],
  [new RegExp(`^oif(?:name)? ${VALUE}`), (value, { oifname }) => isLinkAmong(oifname, value)],
  [new RegExp(`^ip saddr ${VALUE}`), (value, { saddr }) => isAmong(saddr, value)],
  [new RegExp(`^ip daddr ${VALUE}`), (value, { daddr }) => isAmong(daddr, value)],
  [
    new RegExp(`^(?:ip protocol|meta l4proto) ${VALUE}`),
    (value, { protocol = 'tcp' }) =>
      isListed(value, /^(\d+|[a-z][\w-]*)$/, (name) => name === protocol || name === (protocol === 'tcp' ? '6' : '17')),
  ],
  [new RegExp(`^meta nfproto ${VALUE}`), (value) => isListed(value, /^ipv[46]$/, (family) => family === 'ipv4')],
  [/^tcp(?= )/, (_value, { protocol = 'tcp' }) => protocol === 'tcp'],
  [/^udp(?= )/, (_value, { protocol }) => protocol === 'udp'],
  [
    new RegExp(`^(?:th )?dport ${VALUE}`),
    (value, { dport }) => isListed(value, /^\d+([-:]\d+)?$/, (port) => isPort(dport, port)),
  ],
  // ufw and firewalld begin with these. Only a packet on a member names its protocol, and nothing translates it.
  [/^fib daddr type local/, (_value, { protocol, hook }) => protocol && hook === 'input'],
  [/^ct status dnat(?= |$)/, (_value, { protocol }) => (protocol === undefined ? undefined : false)],
  // kube-router sets this mark only on the packets of pods.
  [
    /^meta mark & 0x0*20000 == 0x0*20000/,
    (_value, { iifname }) => ((iifname ?? 'cni0') === 'cni0' ? undefined : false),
  ],
  [/^(?:sctp|icmp|icmpv6|ip6|arp|igmp) /, () => false],
];

const LOG = /^log( (prefix "[^"]*"|level \S+|flags \S+|group \d+))*\s*/;

function judgeRule(text: string, packet: Packet): { readonly answer: Answer; readonly verdict: string } {
  let rest = text;
  let answer: Answer = 'yes';
  while (rest !== '') {
    if (VERDICT.test(rest)) return { answer, verdict: rest };
    const logged = rest.replace(LOG, '');
    if (logged !== rest) {
      rest = logged;
      continue;
    }
    const found = firstTest(rest);
    if (found === undefined)
      return {
        answer: 'unsure',
        verdict: /(accept|drop|return|reject\b.*|(?:jump|goto) \S+)$/.exec(rest)?.[0] ?? 'next',
      };
    const holds = found.answer(packet);
    if (holds === false) return { answer: 'no', verdict: 'next' };
    if (holds === undefined) answer = 'unsure';
    rest = rest.slice(found.length).trim();
  }
  return { answer, verdict: 'next' };
}

function firstTest(
  rest: string,
): { readonly length: number; readonly answer: (packet: Packet) => boolean | undefined } | undefined {
  for (const [pattern, answer] of TESTS) {
    const match = pattern.exec(rest);
    if (match === null) continue;
    const [whole, not, value = ''] = match;
    const judge = (packet: Packet): boolean | undefined => {
      // The elements of a named set are unknown.
      const holds = value.startsWith('@') ? undefined : answer(value, packet);
      return holds === undefined || not === undefined ? holds : !holds;
    };
    return { length: whole.length, answer: judge };
  }
  return undefined;
}

function listOf(value: string): readonly string[] {
  return value
    .replaceAll(/[{}"]/g, '')
    .split(',')
    .map((each) => each.trim());
}

/** Undefined if an element has not the expected form. */
function isListed(value: string, form: RegExp, isWanted: (element: string) => boolean): boolean | undefined {
  const elements = listOf(value);
  return elements.every((element) => form.test(element)) ? elements.some(isWanted) : undefined;
}

/** `docker*` in nftables, `docker+` in iptables. */
const isNamed = (name: string, wanted: string): boolean =>
  /[*+]$/.test(wanted) ? name.startsWith(wanted.slice(0, -1)) : name === wanted;

const isLinkAmong = (link: string | undefined, value: string): boolean | undefined =>
  link === undefined ? undefined : listOf(value).some((name) => isNamed(link, name));

const isPort = (port: number, wanted: string): boolean => {
  const [first = wanted, last = first] = wanted.split(/[-:]/);
  return Number(first) <= port && port <= Number(last);
};

function isAmong(address: string, value: string): boolean | undefined {
  const ranges = listOf(value).map((each) => parseRange(each.includes('/') ? each : `${each}/32`));
  if (ranges.some((range) => range === undefined)) return undefined;
  return ranges.some((range) => range !== undefined && rangeContains(range, address));
}

export const rejectionWords = ({ chain, rule }: Rejection): string =>
  rule.removal === '' ? `chain ${chain} drops by default` : `chain ${chain} has the rule "${rule.text}"`;

/** The packets that a new rule must accept. */
interface Admitted {
  readonly saddr?: string;
  readonly daddr?: string;
  readonly port?: Pick<NodePort, 'protocol' | 'port'>;
}

function insertionOf(chain: string, { saddr, daddr, port }: Admitted): string {
  const iptables = iptablesOf(chain);
  const words = iptables
    ? [
        `${iptables} -I ${chain.split(' ').at(-1)}`,
        saddr && `-s ${saddr}`,
        daddr && `-d ${daddr}`,
        port && `-p ${port.protocol} --dport ${port.port}`,
        '-j ACCEPT',
      ]
    : [
        `nft insert rule ${chain}`,
        saddr && `ip saddr ${saddr}`,
        daddr && `ip daddr ${daddr}`,
        port && `${port.protocol} dport ${port.port}`,
        'accept',
      ];
  return words.filter(Boolean).join(' ');
}

/** The step that lets packets through. */
export function openingOf(rejections: readonly Rejection[], admitted: readonly Admitted[]): string {
  const commands = rejections.flatMap(({ chain, rule: { removal } }) => {
    // People paste these commands, and the node has chosen the words.
    if (/[^\w .,:/"!=+-]/.test(chain + removal)) return 'change the chain that is shown';
    return removal === '' ? admitted.map((each) => insertionOf(chain, each)) : removal;
  });
  const verb = rejections.every(({ rule }) => rule.removal !== '') ? 'Remove it from' : 'Add that to';
  return `${[...new Set(commands)].join('; ')}. ${verb} the file that loads it at boot, too: /etc/nftables.conf, /etc/iptables/rules.v4 or /etc/sysconfig/iptables`;
}
