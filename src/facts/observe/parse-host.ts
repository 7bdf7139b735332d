import { known, unknown } from '../../plan/fact.ts';
import { sha256 } from '../../util/sha256.ts';
import type { FileFact, HostFacts, PlatformFacts } from '../host-facts.ts';
import type { MergedProbes } from '../probe-request.ts';
import { parsePreflight } from '../preflight/parse-preflight.ts';
import { parseLedger } from '../ledger/parse-ledger.ts';
import { parseEncryption } from '../encryption/encryption-facts.ts';
import { parseOwnEtcd } from '../own-etcd/own-etcd.ts';
import { certificateFact, parseCertificates } from '../probes/certificates.ts';
import { parseTexts } from '../probes/file-texts.ts';
import { kubeconfigFact, parseKubeconfigs } from '../probes/kubeconfigs.ts';
import { parsePackages } from '../probes/packages.ts';
import { parseRuns } from '../probes/runs.ts';
import { fieldsOf, linesOf, sectionsOf, unreadable } from './sections.ts';
import { COMPLETE_MARK } from './host-script.ts';
import { parseLock } from './parse-lock.ts';
import { parseUnits } from '../probes/units.ts';
import { originalDigest } from '../image-copies.ts';
import { parseRunningMachine } from '../machine/running-machine.ts';
import { parseMachineState } from '../machine/machine-state.ts';
import { parseRuntimeConfig } from '../machine/runtime-config.ts';
import { parseManifestCopies } from '../manifest-copies.ts';
import { parseRebootState } from '../machine/reboot-state.ts';
import { parseResources } from '../machine/resources.ts';

const KIBIBYTE = 1024;
/** How stat shows cgroup2 if it does not know the name (statfs(2)). */
const CGROUP2_MAGIC = '63677270';
const CAP_SYS_RESOURCE_BIT = 24n;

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
    sysctls: { ...Object.fromEntries(probes.sysctls.map((name) => [name, undefined])), ...parsePairs(of('sysctls')) },
    packages: {
      ...Object.fromEntries(probes.packages.map((name) => [name, undefined])),
      ...parsePackages(of('packages')),
    },
    images: parseImages(of('images')),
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
    runs: parseRuns(of('runs')),
    lock: parseLock(of('lock')),
    ...(manifestCopies.length > 0 && { manifestCopies }),
    ...(preflight !== undefined && { preflight }),
    ...(probes.ledger && { ledger: parseLedger(of('ledger')) }),
    ...(probes.reboot && { reboot: parseRebootState(sections.get('reboot') ?? '') }),
    ...(probes.resources && parseResources(sections.get('resources'))),
    ...(probes.runtime && { runtime: parseRuntimeConfig(sections.get('runtime') ?? '') }),
    ...(probes.machine && { machine: parseMachineState(of('machine')) }),
    ...(probes.encryption !== false && { encryption: parseEncryption(of('encryption')) }),
    ...(probes.ownEtcd && { ownEtcd: parseOwnEtcd(of('ownetcd')) }),
  };
}

const clockMsIn = (platform: string): number => Number(/^clock\|(\d+)$/m.exec(platform)?.[1] ?? 0) * 1000;

function parsePairs(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(linesOf(text).map((line) => fieldsOf(line, 2) as [string, string]));
}

function parsePlatform(text: string, modules: string): PlatformFacts {
  const entries = new Map(linesOf(text).map((line) => [line.split('|')[0] ?? '', line.split('|').slice(1)] as const));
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

function parseFiles(
  { files, folders, texts: wanted }: MergedProbes,
  sections: FileSections,
): Readonly<Record<string, FileFact>> {
  const lines = linesOf(sections.stat);
  if (lines.at(-1) !== COMPLETE_MARK) throw unreadable('its list of files ends early');
  const stats = new Map(lines.map((line) => [line.split('|')[0] ?? '', line.split('|').slice(1)] as const));
  const links = new Map(
    linesOf(sections.links).map((line) => [line.split('|')[0] ?? '', line.split('|').slice(1)] as const),
  );
  const digests = new Map(linesOf(sections.digests).map((line) => [line.slice(66), line.slice(0, 64)] as const));
  const empty = wanted.filter((path) => stats.get(path)?.[1] === '0').map((path) => [path, ''] as const);
  const texts = new Map([...empty, ...parseTexts(sections.texts)]);
  const isListed = (path: string): boolean =>
    folders.some(
      (folder) => path.startsWith(`${folder}/`) && /^[\w-][\w.-]{0,99}$/.test(path.slice(folder.length + 1)),
    );
  const paths = [...new Set([...files, ...[...stats.keys()].filter(isListed)])];
  const facts = paths.map(
    (path) => [path, fileFact(stats.get(path), links.get(path), digests.get(path), texts.get(path))] as const,
  );
  return Object.fromEntries(facts.flatMap(([path, fact]) => (fact === undefined ? [] : [[path, fact]])));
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
  if (stat === undefined) return { type: 'absent' };
  const [kind = '', size = '0', mode = '', owner = ''] = stat;
  if (kind === 'directory') return { type: 'directory', mode, owner };
  if (digest === undefined) return undefined;
  return {
    type: 'file',
    sha256: digest,
    sizeBytes: Number(size),
    mode,
    owner,
    ...(text !== undefined && { text: wholeText(text, digest) }),
  };
}

/** The answer does not show whether a text ends with NUL. Its digest does. */
const wholeText = (text: string, digest: string): string => (sha256(`${text}\0`) === digest ? `${text}\0` : text);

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
