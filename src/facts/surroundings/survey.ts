import { command } from '../../shell/quote.ts';
import { programText } from '../../shell/shell-file.ts';
import { limitWord } from '../../shell/time-limit.ts';
import { dialScript } from '../network/network-script.ts';
import { linesOf, sectionsOf } from '../observe/sections.ts';
import type { PreflightFacts } from '../preflight/preflight-facts.ts';
import { OF_ANY_MACHINE } from '../preflight/preflight-script.ts';
import { POD_RESOLVER } from '../probes/resolver.ts';
import { sectionScript } from '../section-script.ts';
import { nextHopsShell, parseNextHops, type NextHop } from './next-hops.ts';
import { parseSurroundings, SURROUNDINGS } from './surroundings.ts';

/** `KIND:ADDRESS:DETAIL`: one packet or connection that a member tries. */
export type Path = `${'ping' | 'tcp' | 'dns' | 'upstream' | 'alive' | 'relay' | 'heard' | 'counted'}:${string}`;

const SMALL_BYTES = 64;
/** No resolver has this name in its cache, and none may find it (RFC 6761). The node fills in the star. */
const NO_NAME = '*.invalid';

export const paths = {
  ping: (address: string, sizeBytes = SMALL_BYTES): Path => `ping:${address}:${sizeBytes}`,
  tcp: (address: string, port: number): Path => `tcp:${address}:${port}`,
  /** A CoreDNS pod answers about the cluster. */
  dns: (address: string, domain: string): Path => `dns:${address}:kubernetes.default.svc.${domain}`,
  /** A nameserver of the node answers. */
  upstream: (address: string): Path => `upstream:${address}:${NO_NAME}`,
  /** A nameserver gives any answer to a query that needs no other server. */
  alive: (address: string): Path => `alive:${address}:${NO_NAME}`,
  /** A CoreDNS pod passes on the answer of its upstream server. Only tried if the node has got one. */
  relay: (address: string): Path => `relay:${address}:${NO_NAME}`,
  /** A ping has arrived from there. */
  heard: (address: string): Path => `heard:${address}`,
  /** During the pings, the kernel has dropped UDP packets with a wrong checksum. */
  damagedUdp: 'counted:InCsumErrors' as const,
};

/** What a member says about its own paths and its own machine. */
export interface Survey {
  /** A path that could not be tried has no entry. */
  readonly outcomes: ReadonlyMap<Path, 'yes' | 'no' | 'refused'>;
  /** For each address to which it has tried to connect. Only a full survey has them. */
  readonly nextHops?: ReadonlyMap<string, NextHop>;
  /** All facts of preflight. Only a full survey has them. */
  readonly surroundings?: PreflightFacts;
}

const PINGER = programText('facts/surroundings/pinger.pl');
const PING_SECONDS = 3;
const FACTS_SECONDS = 20;
export const SURVEY_MS = 30_000;

const isTcp = (path: Path): boolean => path.startsWith('tcp:');

/** It changes nothing, binds no port and writes to no disk. */
export function surveyScript(tried: readonly Path[], isFull: boolean): string {
  const pings = command('perl', '-e', PINGER, limitWord(PING_SECONDS), ...tried.filter((each) => !isTcp(each)));
  if (!isFull) return `${pings} 2> /dev/null || :`;
  const targets = tried.filter(isTcp).map((path) => {
    const [, address = '', port] = path.split(':');
    return { to: '', protocol: 'tcp', address, port: Number(port) } as const;
  });
  const inTime = (shell: string): string => command('timeout', '-k', '1', limitWord(FACTS_SECONDS), 'sh', '-c', shell);
  return sectionScript([
    { name: 'pings', shell: pings },
    { name: 'dials', shell: dialScript(0, targets) },
    { name: 'hops', shell: inTime(nextHopsShell([...new Set(targets.map(({ address }) => address))])) },
    { name: 'surroundings', shell: inTime(SURROUNDINGS) },
    { name: 'machine', shell: inTime(`${OF_ANY_MACHINE}\n{ ${POD_RESOLVER}\n} | grep '^wildcard|'\n:`) },
  ]);
}

/** Throws `remote-failed` if the text of a full survey is no answer at all. */
export function parseSurvey(answer: string, tried: readonly Path[], isFull: boolean): Survey {
  const sections = isFull ? sectionsOf(answer) : new Map([['pings', answer]]);
  const lines = new Set(linesOf(`${sections.get('pings') ?? ''}\n${sections.get('dials') ?? ''}`));
  const outcomes = new Map<Path, 'yes' | 'no' | 'refused'>();
  for (const path of [...tried, ...tried.map((each) => paths.heard(each.split(':')[1] ?? '')), paths.damagedUdp])
    for (const outcome of ['yes', 'no'] as const) if (lines.has(`${path}|${outcome}`)) outcomes.set(path, outcome);
  for (const [index, path] of tried.filter(isTcp).entries())
    for (const [said, outcome] of Object.entries(DIALLED))
      if (lines.has(`port|${index}|${said}`)) outcomes.set(path, outcome);
  const isComplete = sections.get('machine.exit')?.trim() === '0';
  return {
    outcomes,
    ...(isFull && { nextHops: parseNextHops(sections.get('hops')) }),
    ...(isComplete && parseSurroundings(sections.get('surroundings'), sections.get('machine'))),
  };
}

const DIALLED = { open: 'yes', refused: 'refused', silent: 'no', unreachable: 'no' } as const;
