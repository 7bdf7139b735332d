import { known, unknown } from '../../plan/fact.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';
import { parseFirstBoot } from './first-boot.ts';
import { parseIPv6Routes } from './ipv6-routes.ts';
import type { KubeletVariable, LeftoverFacts, SettingLine, UnitFileFact } from './leftover-facts.ts';
import { parsePacketFilter, whyUnread } from './packet-filter.ts';
import type { LinkFact, ListenerFact, PlaceFact, PreflightFacts } from './preflight-facts.ts';

const KIBIBYTE = 1024;

/** Lines of one kind, without the kind. */
export type Lines = (kind: string) => readonly string[];

/** Facts from the output of `PREFLIGHT`. Undefined without output, because then they were not requested. */
export function parsePreflight(text: string): PreflightFacts | undefined {
  if (text === '') return undefined;
  const lines = linesOf(text);
  const of: Lines = (kind) =>
    lines.filter((line) => line.startsWith(`${kind}|`)).map((line) => line.slice(kind.length + 1));
  const says = (kind: string): boolean => of(kind).includes('yes');
  const words = (kind: string): readonly string[] =>
    of(kind).flatMap((line) => line.split(/\s+/).filter((word) => word !== ''));
  const [vendor] = of('vendor');
  const whyChainsUnread = whyUnread(of('unread'));
  const nft = of('nft').find((version) => /^\d+(\.\d+)+$/.test(version));
  return {
    ...parseFirstBoot(text),
    userId: Number(of('user')[0] ?? -1),
    hasSystemd: says('systemd'),
    packageManagers: words('manager'),
    clockMs: parseClock(of('clock')[0] ?? ''),
    listeners: of('sockets').length === 0 ? unknown('there is no program ss') : known(parseListeners(of)),
    routes: of('route').flatMap(parseRoute),
    refusedRoutes: of('route').flatMap((line) => /^(?:blackhole|unreachable|prohibit) (\d\S*)/.exec(line)?.[1] ?? []),
    routingRules: of('rule'),
    ...(of('route6').length > 0 && { ipv6Routes: parseIPv6Routes(of('route6'), of('kernel-ra')) }),
    hasDefaultRoute: !of('outbound').includes('no'),
    links: of('link').flatMap(parseLink),
    places: of('place').flatMap((line) => parsePlace(line, of('mount'))),
    syncedWriteMs: parseSynced(of('synced')),
    cgroupControllers: words('controllers'),
    kernelFeatures: Object.fromEntries(of('feature').flatMap(parseFeature)),
    remains: of('remain'),
    programs: of('program'),
    firewalls: of('firewall'),
    packetChains: parsePacketFilter(of('chain'), of('packet')),
    ...(whyChainsUnread !== undefined && { whyChainsUnread }),
    ...(nft !== undefined && { nft: { version: nft, plainSets: of('plainset') } }),
    isSelinuxEnforcing: of('selinux')[0] === '1',
    ...(says('fapolicyd') && { hasFapolicyd: true }),
    cloudSetupUnits: of('cloudsetup'),
    runtimeFiles: of('runtime'),
    nameservers: words('nameserver'),
    ...(of('wildcard').length > 0 && { wildcardDomains: words('wildcard').toSorted() }),
    ...(vendor !== undefined && { vendor }),
    hostsSources: words('sources'),
    cloudInitHosts: of('cloudinit'),
    leftovers: parseLeftovers(of),
    isPrepared: says('prepared'),
  };
}

/** Listeners in the output of `LISTENERS`. `ss -Hlntup` prints NETID STATE RECV SEND LOCAL PEER USERS. */
export function parseListeners(of: Lines): readonly ListenerFact[] {
  const units = new Map(
    of('unit').map(
      (line) => [fieldsOf(line, 2)[0] ?? '', /([^/]+\.(?:service|scope))(?:\/|$)/.exec(line)?.[1] ?? ''] as const,
    ),
  );
  return of('socket').flatMap((line) => {
    const match = /^(tcp|udp)\s+\S+\s+\d+\s+\d+\s+(\S+):(\d+)\s/.exec(`${line} `);
    if (match === null) return [];
    const [, protocol, address = '', port] = match;
    const [, process = '', pid = ''] = /\(\("([^"]*)",pid=(\d+)/.exec(line) ?? [];
    return [
      {
        protocol: protocol === 'udp' ? 'udp' : 'tcp',
        address,
        port: Number(port),
        process,
        unit: units.get(pid) ?? '',
      } as const,
    ];
  });
}

/**
 * `10.0.0.0/24 dev eth0 ...` or `10.1.0.0/16 via 10.0.0.1 dev eth0`. A single address is a network of one.
 * Routes that only reject packets have no interface.
 */
function parseRoute(line: string): PreflightFacts['routes'] {
  const match = /^(\d+\.\d+\.\d+\.\d+)(\/\d+)?\s.*\bdev (\S+)/.exec(line);
  return match === null ? [] : [{ range: `${match[1] ?? ''}${match[2] ?? '/32'}`, interface: match[3] ?? '' }];
}

/** `SECONDS.NANOSECONDS`. The date of BusyBox has no nanoseconds. */
function parseClock(line: string): number {
  const [, seconds = '0', nanoseconds = '0'] = /^(\d+)\.(\d{1,9})?/.exec(line) ?? [];
  return Number(seconds) * 1000 + Math.floor(Number(nanoseconds) / 1e6);
}

function parseFeature(line: string): readonly (readonly [name: string, isThere: boolean])[] {
  const [name = '', state = ''] = fieldsOf(line, 2);
  return state === 'unknown' ? [] : [[name, state === 'yes']];
}

function parseLink(line: string): readonly LinkFact[] {
  const [name = '', mtu = ''] = fieldsOf(line, 3);
  return /^\d+$/.test(mtu) ? [{ name, mtu: Number(mtu) }] : [];
}

/** Result of the best series. If a series did not finish in time, it counts as slower than any limit. */
function parseSynced(lines: readonly string[]): PreflightFacts['syncedWriteMs'] {
  if (lines.length === 0)
    return unknown(
      'kubewright tests only the disk of /var/log, and the data of etcd is on another one, or the test could not write',
    );
  return known(Math.min(...lines.map((line) => (/^[\d.e+-]+$/.test(line) ? Number(line) : Number.POSITIVE_INFINITY))));
}

/** `PATH|KIBIBYTES|MOUNTPOINT|WRITABLE`. If several file systems are mounted at one place, only the last is visible. */
function parsePlace(line: string, mounts: readonly string[]): readonly PlaceFact[] {
  const [path = '', kibibytes = '', ...rest] = line.split('|');
  const [mountPoint = '', writable = '', size = ''] = rest.length > 1 ? rest : ['', ...rest];
  if (!/^\d+$/.test(kibibytes)) return [];
  const mountOptions =
    mounts.findLast((mount) => mount.startsWith(`${mountPoint}|`))?.slice(mountPoint.length + 1) ?? '';
  const sizeBytes = /^\d+$/.test(size) ? Number(size) * KIBIBYTE : undefined;
  return [
    {
      path,
      availableBytes: Number(kibibytes) * KIBIBYTE,
      sizeBytes,
      isWritable: writable === 'yes',
      mountPoint,
      mountOptions: mountOptions.split(','),
    },
  ];
}

/** Facts from the output of `LEFTOVERS`. */
function parseLeftovers(of: Lines): LeftoverFacts {
  const settings = of('unitset').map((line) => fieldsOf(line, 2));
  return {
    unitFiles: of('unitfile').map((line): UnitFileFact => {
      const [unit = '', path = '', target = ''] = fieldsOf(line, 3);
      return {
        unit,
        path,
        target,
        settings: settings.flatMap(([file, setting = '']) => (file === path ? [setting] : [])),
      };
    }),
    kubeletVariables: of('variable').map(parseVariable),
    managerProxies: of('environment'),
    shadows: of('shadow'),
    startedAtBoot: [...new Set(of('boot'))],
    sysctlLines: of('sysctl').map(parseSetting),
    modprobeLines: of('modprobe').map(parseSetting),
    vxlans: of('vxlan').map((line) => {
      const [name = '', port = ''] = fieldsOf(line, 2);
      return { name, port: Number(port) };
    }),
    emptyDirectories: of('empty'),
    obstacles: of('obstacle').map((line) => {
      const [path = '', what = ''] = fieldsOf(line, 2);
      return { path, what };
    }),
  };
}

/** `KUBELET_EXTRA_ARGS="--v=2"` from an environment file, or the same part of an `Environment=` line in a drop-in. */
function parseVariable(line: string): KubeletVariable {
  const [path = '', assignment = ''] = fieldsOf(line, 2);
  const cut = assignment.indexOf('=');
  return {
    path,
    name: assignment.slice(0, cut),
    value: assignment
      .slice(cut + 1)
      .replaceAll(/["']/g, '')
      .trim(),
  };
}

/** `PATH:LINE`, as `grep -H` prints it. */
function parseSetting(text: string): SettingLine {
  const cut = text.indexOf(':');
  return { path: text.slice(0, cut), line: text.slice(cut + 1).trim() };
}
