import { known, unknown } from '../../plan/fact.ts';
import { keepLast } from '../../util/keep-results.ts';
import { sha256 } from '../../util/sha256.ts';
import { parseFileHealth } from '../damage/file-health.ts';
import { parseEncryption } from '../encryption/encryption-facts.ts';
import type { FileFact, HostFacts, PlatformFacts } from '../host-facts.ts';
import { originalDigest } from '../image-copies.ts';
import { parseLedger } from '../ledger/parse-ledger.ts';
import { parseMachineState } from '../machine/machine-state.ts';
import { parseRebootState } from '../machine/reboot-state.ts';
import { parseResources } from '../machine/resources.ts';
import { parseRunningMachine } from '../machine/running-machine.ts';
import { parseRuntimeConfig } from '../machine/runtime-config.ts';
import { parseManifestCopies } from '../manifest-copies.ts';
import { parseOwnEtcd } from '../own-etcd/own-etcd.ts';
import { parsePreflight } from '../preflight/parse-preflight.ts';
import type { MergedProbes } from '../probe-request.ts';
import { certificateFact, parseCertificates } from '../probes/certificates.ts';
import { parseCacheUsers } from '../probes/dns-cache-users.ts';
import { parseTexts } from '../probes/file-texts.ts';
import { kubeconfigFact, parseKubeconfigs } from '../probes/kubeconfigs.ts';
import { parsePackages } from '../probes/packages.ts';
import { parseRuns } from '../probes/runs.ts';
import { parseUnits } from '../probes/units.ts';
import { parseRuntimeVersions } from '../runtime-program.ts';
import { COMPLETE_MARK } from './host-script.ts';
import { parseLock } from './parse-lock.ts';
import { fieldsOf, linesOf, sectionsOf, unreadable } from './sections.ts';
import { parseSurroundings } from '../surroundings/surroundings.ts';

const ABSENT: FileFact = { type: 'absent' };
const KIBIBYTE = 1024;
/** How stat shows cgroup2 if it does not know the name (statfs(2)). */
const CGROUP2_MAGIC = '63677270';
const CAP_SYS_RESOURCE_BIT = 24n;

/** Parsers of sections that are usually the same as on the previous node. */
const shared = {
  stats: keepLast(parseStats),
  links: keepLast(rowsOf),
  sysctls: keepLast((text: string, names: readonly string[]) => withAll(names, parsePairs(text))),
  packages: keepLast((text: string, names: readonly string[]) => withAll(names, parsePackages(text))),
  images: keepLast(parseImages),
  runtime: keepLast(parseRuntimeConfig),
  encryption: keepLast(parseEncryption),
  ownEtcd: keepLast(parseOwnEtcd),
};

/** Facts of a host from the answer of `hostScript` to the same requests. `ownMs` is the workstation's time. */
export function parseHost(answer: string, probes: MergedProbes, ownMs = Infinity): HostFacts {
  const sections = sectionsOf(answer);
  const of = (name: string): string => {
    const text = sections.get(name);
    if (text === undefined) throw unreadable(`it has no section ${name}`);
    return text;
  };
  const platform = parsePlatform(of('platform'), of('modules'));
  // If only one of the two clocks is behind, a new certificate would not help.
  const nowMs = Math.max(ownMs, clockMsIn(of('platform')));
  const preflight = probes.preflight ? parsePreflight(of('preflight')) : undefined;
  const manifestCopies = parseManifestCopies(sections.get('othermanifests') ?? '');
  return {
    ...parseRunningMachine(of, platform.container),
    platform,
    files: parseFiles(probes, { stat: of('stat'), links: of('links'), digests: of('sha256'), texts: of('texts') }),
    units: parseUnits(of('units'), of('inputs')),
    sysctls: shared.sysctls(of('sysctls'), probes.sysctls),
    packages: shared.packages(of('packages'), probes.packages),
    images: shared.images(of('images')),
    ...parseSilence(of('images')),
    ...parseCacheUsers(sections.get('cacheusers')),
    certificates: Object.fromEntries(
      parseCertificates(of('certificates')).flatMap(([path, [first]]) =>
        first === undefined ? [] : [[path, certificateFact(first, nowMs)]],
      ),
    ),
    kubeconfigs: Object.fromEntries(
      parseKubeconfigs(of('kubeconfigs')).map(([path, raw]) => [path, kubeconfigFact(raw, nowMs)]),
    ),
    podHosts: Object.fromEntries(
      [...parseTexts(of('podhosts'))].map(([path, text]) => [path.split('/').at(-2) ?? path, text]),
    ),
    hasEtcdData: of('etcddata').trim() === 'yes',
    ...parseFormerMember(sections.get('formermember')),
    ...parseSurroundings(sections.get('surroundings')),
    ...parseFileHealth(sections.get('filehealth')),
    runs: parseRuns(of('runs')),
    lock: parseLock(of('lock')),
    ...(manifestCopies.length > 0 && { manifestCopies }),
    ...(preflight !== undefined && { preflight }),
    ...(probes.ledger && { ledger: parseLedger(of('ledger')) }),
    ...(probes.reboot && { reboot: parseRebootState(sections.get('reboot') ?? '') }),
    ...(probes.resources && parseResources(sections.get('resources'))),
    ...(probes.runtime && { runtime: shared.runtime(sections.get('runtime') ?? '') }),
    ...parseRuntimeVersions(sections.get('runtimeversions')),
    ...(probes.machine && { machine: parseMachineState(of('machine')) }),
    ...(probes.encryption !== false && { encryption: shared.encryption(of('encryption')) }),
    ...(probes.ownEtcd && { ownEtcd: shared.ownEtcd(of('ownetcd')) }),
  };
}

const clockMsIn = (platform: string): number => Number(/^clock\|(\d+)$/m.exec(platform)?.[1] ?? 0) * 1000;

function parsePairs(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(linesOf(text).map((line) => fieldsOf(line, 2) as [string, string]));
}

/** Adds the names that were asked for and not found. */
function withAll<T>(
  names: readonly string[],
  found: Readonly<Record<string, T>>,
): Readonly<Record<string, T | undefined>> {
  return { ...Object.fromEntries(names.map((name) => [name, undefined])), ...found };
}

type Rows = ReadonlyMap<string, readonly string[]>;

/** The further fields of each line, by its first one. */
function rowsOf(text: string): Rows {
  const rows = linesOf(text).map((line) => line.split('|'));
  return new Map(rows.map((fields) => [fields[0] ?? '', fields.slice(1)]));
}

function parsePlatform(text: string, modules: string): PlatformFacts {
  const entries = rowsOf(text);
  const first = (name: string): string => entries.get(name)?.[0] ?? '';
  const needed = (name: string, form: RegExp): string => {
    if (!form.test(first(name))) throw unreadable(`it says ${JSON.stringify(first(name))} of ${name}`);
    return first(name);
  };
  const number = (name: string): number => Number(needed(name, /^\d+$/));
  const [osId = '', osLike = '', osVersion = '', osName = ''] = entries.get('os') ?? [];
  return {
    osId,
    osLike: osLike.split(' ').filter((word) => word !== ''),
    osVersion,
    osName,
    kernel: needed('kernel', /./),
    architecture: entries.get('kernel')?.[1] ?? '',
    container: needed('container', /^[\w-]+$/),
    cgroup: cgroupOf(needed('cgroup', /./)),
    hasCapSysResource: ((BigInt(`0x${needed('capabilities', /^[0-9a-f]+$/)}`) >> CAP_SYS_RESOURCE_BIT) & 1n) === 1n,
    openFilesHardLimit: first('nofile') === 'unlimited' ? Number.MAX_SAFE_INTEGER : number('nofile'),
    isSwapOn: number('swap') > 0,
    isResolvedActive: ['active', 'bypassed'].includes(first('resolved')),
    ...(first('resolved') === 'bypassed' && { isResolvedBypassed: true }),
    kernelModules: [...new Set(linesOf(modules))].sort(),
    cpus: number('cpus'),
    memoryBytes: number('memory') * KIBIBYTE,
    bootId: first('boot'),
  };
}

/** v1 and hybrid hierarchies are mounted below a tmpfs. */
function cgroupOf(fileSystem: string): PlatformFacts['cgroup'] {
  return fileSystem === 'cgroup2fs' || fileSystem.includes(CGROUP2_MAGIC) ? 'v2' : 'v1';
}

interface FileSections {
  readonly stat: string;
  readonly links: string;
  readonly digests: string;
  readonly texts: string;
}

function parseFiles(probes: MergedProbes, sections: FileSections): Readonly<Record<string, FileFact>> {
  const { stats, paths, empty } = shared.stats(sections.stat, probes);
  const links = shared.links(sections.links);
  const digests = new Map(linesOf(sections.digests).map((line) => [line.slice(66), line.slice(0, 64)] as const));
  const texts = parseTexts(sections.texts);
  const facts: Record<string, FileFact> = {};
  for (const path of paths) {
    const text = texts.get(path) ?? (empty.has(path) ? '' : undefined);
    const fact = fileFact(stats.get(path), links.get(path), digests.get(path), text);
    if (fact !== undefined) facts[path] = fact;
  }
  return facts;
}

interface FileList {
  readonly stats: Rows;
  /** The requested files, and those in the requested folders. */
  readonly paths: ReadonlySet<string>;
  /** Files whose requested text is empty. The answer has no record of these texts. */
  readonly empty: ReadonlySet<string>;
}

function parseStats(text: string, { files, folders, texts }: MergedProbes): FileList {
  if (linesOf(text).at(-1) !== COMPLETE_MARK) throw unreadable('its list of files ends early');
  const stats = rowsOf(text);
  const isListed = (path: string): boolean =>
    folders.some(
      (folder) => path.startsWith(`${folder}/`) && /^[\w-][\w.-]{0,99}$/.test(path.slice(folder.length + 1)),
    );
  return {
    stats,
    paths: new Set([...files, ...[...stats.keys()].filter(isListed)]),
    empty: new Set(texts.filter((path) => stats.get(path)?.[1] === '0')),
  };
}

/**
 * Undefined if the answer does not show what the path is: absent, a regular file with its digest,
 * a link or a directory.
 */
function fileFact(
  stat: readonly string[] | undefined,
  link: readonly string[] | undefined,
  digest: string | undefined,
  text: string | undefined,
): FileFact | undefined {
  if (link !== undefined) return linkFact(link);
  if (stat === undefined) return ABSENT;
  const [kind = '', size = '0', mode = '', owner = ''] = stat;
  if (kind === 'directory') return { type: 'directory', mode, owner };
  if (digest === undefined) return undefined;
  return {
    type: 'file',
    sha256: digest,
    sizeBytes: Number(size),
    mode,
    owner,
    ...(text !== undefined && { text: wholeText(text, Number(size), digest) }),
  };
}

/** The answer does not show whether a text ends with NUL. Its size and digest do. */
function wholeText(text: string, sizeBytes: number, digest: string): string {
  return Buffer.byteLength(text) !== sizeBytes && sha256(`${text}\0`) === digest ? `${text}\0` : text;
}

/**
 * A link's target may contain `|`. The last field is the size of the file behind the link.
 * It is empty if that file does not exist.
 */
function linkFact(fields: readonly string[]): FileFact {
  const size = fields.at(-1) ?? '';
  return {
    type: 'link',
    target: fields.slice(0, -1).join('|'),
    targetSizeBytes: /^\d+$/.test(size) ? Number(size) : undefined,
  };
}

const parseSilence = (images: string): Pick<HostFacts, 'isRuntimeSilent'> =>
  images.startsWith('silent\n') ? { isRuntimeSilent: true } : {};

/** `ctr images ls` prints REF TYPE DIGEST SIZE PLATFORMS LABELS. The last line shows that the list is complete. */
function parseImages(text: string): HostFacts['images'] {
  const lines = linesOf(text);
  if (lines.at(-1) !== COMPLETE_MARK) return unknown('the container runtime did not answer');
  const rows = lines.slice(1, -1).map((line) => line.trim().split(/\s+/));
  return known(
    Object.fromEntries(
      rows.map(([name = '', , digest = '', ...rest]) => [name, originalDigest(digest, rest.join(','))]),
    ),
  );
}

const parseFormerMember = (text = ''): Pick<HostFacts, 'isFormerMember'> =>
  text.trim() === 'yes' ? { isFormerMember: true } : {};
