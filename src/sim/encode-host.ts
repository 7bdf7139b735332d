import { printEncryption } from '../facts/encryption/encryption-facts.ts';
import { ETCD_SNAPSHOTS_UNIT } from '../facts/etcd-snapshots.ts';
import { printOwnEtcd } from '../facts/own-etcd/own-etcd.ts';
import type { MergedProbes } from '../facts/probe-request.ts';
import { printTexts } from '../facts/probes/file-texts.ts';
import { manifestsAnswer } from '../facts/probes/manifests.ts';
import { COMPLETE_MARK } from '../facts/observe/host-script.ts';
import type { FileFact, HostFacts, LockFact, PlatformFacts, RunFact, UnitFact } from '../facts/host-facts.ts';
import type { CertificateFact, KubeconfigFact } from '../facts/machine/machine-facts.ts';
import { programPath } from '../facts/runtime-program.ts';
import { RUNTIME_COMPONENTS } from '../model/runtime-versions.ts';
import { SNAPSHOT_STATE } from '../shell/remote-paths.ts';
import { encodeRunName } from '../shell/run-name.ts';
import { sha256 } from '../util/sha256.ts';
import { certificatePem } from './certificate-der.ts';
import { CONTAINERD_CONFIG, DROP_INS_DIR } from '../facts/machine/runtime-config.ts';
import { CONTROL_PLANE_COMPONENTS, MANIFESTS_DIR, manifestPath } from '../facts/kubernetes-paths.ts';
import { REBOOTING, REBOOT_WANTED } from '../facts/machine/reboot-state.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const lines = (all: readonly string[]): string => all.map((line) => `${line}\n`).join('');
const CAP_SYS_RESOURCE = 1n << 24n;
const KIBIBYTE = 1024;
const CLOCK_SECONDS = 1_000_000;

const NOT_FOUND: UnitFact = { load: 'not-found', active: 'inactive', enabled: '', mainPid: 0 };

/**
 * The answer to `hostScript` from a machine with these facts and this ledger answer.
 * It has texts, certificates and kubeconfigs of only the requested files, and all requested units, even absent ones.
 * `parseHost` reads it, and ignores other files.
 */
export function encodeHost(facts: HostFacts, asked: MergedProbes, ledger = ''): string {
  const sections: Readonly<Record<string, string>> = {
    identity: identity(facts),
    platform: platform(facts.platform),
    modules: lines(facts.platform.kernelModules),
    addresses: lines(
      facts.addresses.map(
        ({ interface: name, address, prefixLength }, index) =>
          `${index + 1}: ${name}    inet ${address}/${prefixLength} scope global ${name}`,
      ),
    ),
    ...fileSections(withServiceState(facts), asked),
    ...unitSections(facts, asked),
    sysctls: pairs(facts.sysctls),
    packages: lines(
      Object.entries(facts.packages).flatMap(([name, version]) =>
        version === undefined ? [] : [`${name}|installed|${version}`],
      ),
    ),
    images:
      asked.images && facts.images.state === 'known'
        ? lines([
            'REF TYPE DIGEST',
            ...Object.entries(facts.images.value).map(([name, digest]) => `${name} manifest ${digest}`),
            COMPLETE_MARK,
          ])
        : '',
    cacheusers: asked.images ? lines(facts.dnsCacheUsers ?? []) : '',
    processes: lines(
      facts.processes.map(({ pid, startTicks, args }) => `${pid}|${startTicks}|${base64(`${args.join('\0')}\0`)}`),
    ),
    certificates: only(facts.certificates, asked.certificates)
      .map(([path, certificate]) => `#${path}\n${certificatePem(certificate)}`)
      .join(''),
    kubeconfigs: only(facts.kubeconfigs, asked.kubeconfigs)
      .map(([path, kubeconfig]) => `#${path}\n${kubeconfigLines(kubeconfig)}`)
      .join(''),
    podhosts: printTexts(
      Object.entries(facts.podHosts).map(([uid, text]) => [`/var/lib/kubelet/pods/${uid}/etc-hosts`, text]),
    ),
    // For preflight, all simulated machines are suitable.
    preflight: '',
    machine: '',
    runtime: runtimeConfig(facts),
    runtimeversions: runtimeVersions(facts),
    reboot: rebootState(facts),
    resources: 'load 0.4\nMemAvailable: 1500000 kB\npods 6\n40000000 31000000 0 0 / /\n',
    etcddata: facts.hasEtcdData ? 'yes\n' : '',
    formermember: facts.isFormerMember ? 'yes\n' : '',
    ledger,
    encryption: facts.encryption === undefined ? '' : printEncryption(facts.encryption),
    ownetcd: facts.ownEtcd === undefined ? '' : printOwnEtcd(facts.ownEtcd),
    runs: lines(facts.runs.map(run)),
    lock: facts.lock === undefined ? '' : lock(facts.lock),
  };
  return JSON.stringify(Object.fromEntries(Object.entries(sections).map(([name, text]) => [name, base64(text)])));
}

/** No simulated service does any work, so that for snapshots never gets past its start. */
function withServiceState(facts: HostFacts): HostFacts {
  if (facts.units[ETCD_SNAPSHOTS_UNIT]?.active !== 'active') return facts;
  const text = 'starting\n';
  const file: FileFact = {
    type: 'file',
    sha256: sha256(text),
    sizeBytes: text.length,
    mode: '600',
    owner: 'root:root',
    text,
  };
  return { ...facts, files: { [SNAPSHOT_STATE]: file, ...facts.files } };
}

function fileSections(facts: HostFacts, asked: MergedProbes): Readonly<Record<string, string>> {
  const [texts, folders] = [new Set(asked.texts), new Set(asked.folders)];
  const isAsked = (path: string): boolean =>
    texts.has(path) || folders.has(/^(.*)\/[^/]*\.yaml$/.exec(path)?.[1] ?? '');
  const files = Object.entries(facts.files).filter(([, file]) => file.type !== 'absent' && file.type !== 'later');
  return {
    stat: lines([...files.map(([path, file]) => `${path}|${stat(file)}`), COMPLETE_MARK]),
    links: lines(
      files.flatMap(([path, file]) =>
        file.type === 'link' ? [`${path}|${file.target}|${file.targetSizeBytes ?? ''}`] : [],
      ),
    ),
    sha256: lines(files.flatMap(([path, file]) => (file.type === 'file' ? [`${file.sha256}  ${path}`] : []))),
    texts: printTexts(
      files.flatMap(([path, file]) =>
        file.type === 'file' && file.text !== undefined && isAsked(path) ? [[path, file.text] as const] : [],
      ),
    ),
    othermanifests: manifestsAnswer(files.flatMap(([path, file]) => otherManifest(path, file))),
  };
}

function unitSections(facts: HostFacts, { units }: MergedProbes): Readonly<Record<string, string>> {
  const unitFacts = Object.entries({ ...Object.fromEntries(units.map((unit) => [unit, NOT_FOUND])), ...facts.units });
  return {
    units: unitFacts
      .map(([id, unit]) =>
        lines([
          `MainPID=${unit.mainPid}`,
          `Id=${id}`,
          `LoadState=${unit.load}`,
          `ActiveState=${unit.active}`,
          `UnitFileState=${unit.enabled}`,
        ]),
      )
      .join('\n'),
    inputs: lines(
      Object.entries(facts.units).flatMap(([id, { startedWith }]) =>
        startedWith === undefined ? [] : [`${id}|${base64(startedWith)}`],
      ),
    ),
  };
}

/** The version of each program that was ever installed, by its sha256. That holds in every world. */
export const programVersions = new Map<string, string>();

/** A program that is no link has its version as its text. */
function runtimeVersions({ files }: HostFacts): string {
  return lines(
    RUNTIME_COMPONENTS.map((name) => {
      const file = files[programPath(name)];
      const stored = file?.type === 'link' ? programVersions.get(file.target.split('/').at(-2) ?? '') : undefined;
      return `${name} version ${(file?.type === 'file' ? file.text : stored) ?? ''}`;
    }),
  );
}

function runtimeConfig({ files }: HostFacts): string {
  const dropIns = Object.keys(files).filter((path) => path.startsWith(`${DROP_INS_DIR}/`));
  return lines(
    [CONTAINERD_CONFIG, ...dropIns.toSorted()].flatMap((path) =>
      files[path]?.type === 'file' ? [`#${path}`, files[path].text ?? ''] : [],
    ),
  );
}

function rebootState({ files }: HostFacts): string {
  const wanted = files[REBOOT_WANTED];
  return (
    (files[REBOOTING]?.type === 'file' ? '#rebooting\n' : '') + (wanted?.type === 'file' ? (wanted.text ?? '') : '')
  );
}

function only<T>(map: Readonly<Record<string, T>>, keys: readonly string[]): readonly (readonly [string, T])[] {
  return keys.flatMap((key) => (map[key] === undefined ? [] : [[key, map[key]] as const]));
}

function identity({ identity: { hostname, machineId, productUuid, macs, sshHostKeys } }: HostFacts): string {
  const uuid = productUuid.state === 'known' ? productUuid.value : '';
  return lines([
    hostname,
    machineId,
    uuid,
    ...Object.entries(macs).map(([name, mac]) => `mac|${name}|${mac}`),
    ...sshHostKeys.map((key) => `key|${key}`),
  ]);
}

function platform(facts: PlatformFacts): string {
  return lines([
    `os|${facts.osId}|${facts.osLike.join(' ')}|${facts.osVersion}|${facts.osName}`,
    `kernel|${facts.kernel}|${facts.architecture}`,
    `container|${facts.container}`,
    `cgroup|${facts.cgroup === 'v2' ? 'cgroup2fs' : 'tmpfs'}`,
    `capabilities|${(facts.hasCapSysResource ? CAP_SYS_RESOURCE : 0n).toString(16)}`,
    `nofile|${facts.openFilesHardLimit}`,
    `swap|${facts.isSwapOn ? 1 : 0}`,
    facts.isResolvedBypassed === true ? 'resolved|bypassed' : `resolved|${facts.isResolvedActive ? 'active' : ''}`,
    `cpus|${facts.cpus}`,
    `memory|${Math.floor(facts.memoryBytes / KIBIBYTE)}`,
    `boot|${facts.bootId}`,
  ]);
}

function stat(file: FileFact): string {
  if (file.type === 'file') return `regular file|${file.sizeBytes}|${file.mode}|${file.owner}`;
  return file.type === 'directory' ? `directory|4096|${file.mode}|${file.owner}` : 'symbolic link|1|777|root:root';
}

function pairs(values: Readonly<Record<string, string | undefined>>): string {
  return lines(Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`${name}|${value}`])));
}

function kubeconfigLines({ server, clientCertificate }: KubeconfigFact): string {
  const certificate = (fact: CertificateFact): string => `0:client-certificate-data: ${base64(certificatePem(fact))}`;
  return lines([
    `5:    server: ${server}`,
    ...(clientCertificate === undefined ? [] : [certificate(clientCertificate)]),
  ]);
}

function run({ runId, stepId, token, state, exitCode }: RunFact): string {
  return `${encodeRunName(runId)} ${encodeRunName(stepId)} ${token} ${state} ${exitCode ?? ''}`;
}

/** The lock file as the host's lock program writes it, followed by the host's clock. */
function lock({ token, runId, owner, since, expires, isHeld }: LockFact): string {
  const until = isHeld ? CLOCK_SECONDS + 1 : 0;
  return lines([
    JSON.stringify({ token, runId, until, holder: { runId, token, owner, since, expires } }),
    String(CLOCK_SECONDS),
  ]);
}

function otherManifest(path: string, file: FileFact): Parameters<typeof manifestsAnswer>[0] {
  const isOther =
    path.startsWith(`${MANIFESTS_DIR}/`) &&
    !CONTROL_PLANE_COMPONENTS.some((component) => path === manifestPath(component));
  return isOther && file.type === 'file' ? [{ path, sizeBytes: file.sizeBytes, text: file.text ?? '' }] : [];
}
