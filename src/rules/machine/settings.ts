import { isAdopted } from '../../facts/adoption/adoption-record.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { registryCaPath } from '../../facts/machine/system-files.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { recordedFeatures } from '../../facts/recorded-features.ts';
import { CONTAINERD_PROGRAM, isFromStore } from '../../facts/runtime-program.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import { EXISTING_CLUSTER } from '../../model/etcd.ts';
import type { Feature, Features } from '../../model/features.ts';
import { overridesOf, sysctlsUnder } from '../../model/kernel-settings.ts';
import { sysctlValue, systemOn, type NodeSystem, type TrustedCa, type UserFile } from '../../model/node-system.ts';
import { tolerance } from '../../model/quorum.ts';
import { sha256 } from '../../util/sha256.ts';
import { dataFolderProbes, otherDataFolders } from '../evidence/data-folders.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { controlPlanesOf, type ExpectedCluster } from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { HOSTS_FILE } from '../../facts/kubernetes-paths.ts';
import { namesIn } from '../../facts/machine/host-names.ts';
import { shownCa } from '../../facts/machine/trusted-ca-list.ts';
import { anchorPaths } from '../../shell/trust-store.ts';
import { isPendingOn } from '../../facts/drift.ts';

/** The probes of this rule follow from the cluster file. */
export function nodeSettingsProbes({ nodes, registryCas = {} }: ExpectedCluster): readonly ProbeRequest[] {
  const systems = [...new Set(nodes.flatMap(({ system }) => system ?? []))];
  return [
    ...Object.keys(registryCas).map((name) => ({ probe: 'file', path: registryCaPath(name), text: false }) as const),
    ...systems.flatMap(
      ({ packages, modules, sysctls, files = [], trustedCAs = [], hosts }): readonly ProbeRequest[] => [
        ...(trustedCAs === 'unread' ? [] : trustedCAs)
          .flatMap(({ id }) => anchorPaths(id))
          .map((path) => ({ probe: 'file', path, text: false }) as const),
        ...(hosts === undefined ? [] : [{ probe: 'file', path: HOSTS_FILE, text: true } as const]),
        ...files.map(({ path }) => ({ probe: 'file', path, text: false }) as const),
        ...packages.map((name) => ({ probe: 'package', name }) as const),
        ...modules.map((name) => ({ probe: 'module', name }) as const),
        ...Object.keys(sysctls).map((name) => ({ probe: 'sysctl', name }) as const),
        ...dataFolderProbes,
        { probe: 'file', path: CONTAINERD_PROGRAM, text: false },
      ],
    ),
  ];
}

/**
 * An adopted node keeps its containerd until the first upgrade. The settings of the cluster file are for the next one.
 */
function hasOldRuntime(host: HostFacts): boolean {
  const program = host.files[CONTAINERD_PROGRAM];
  return isAdopted(host) && program !== undefined && !isFromStore(program);
}

type Differences = (system: NodeSystem, host: HostFacts) => readonly string[];

/** A new setting of nodes does not compile without its check. */
const DIFFERENCES: Readonly<Record<keyof NodeSystem, Differences>> = {
  packages: ({ packages }, host) =>
    packages.flatMap((name) => (host.packages[name] === undefined ? [`package ${name} is not installed`] : [])),
  modules: ({ modules }, host) =>
    modules.flatMap((name) =>
      host.platform.kernelModules.includes(name) ? [] : [`kernel module ${name} is not loaded`],
    ),
  sysctls: ({ sysctls }, host) =>
    Object.entries(sysctls).flatMap(([entry, wanted]) =>
      sysctlsUnder(entry, overridesOf(entry, sysctls), host.sysctls).flatMap((name) => {
        const found = sysctlValue(host.sysctls[name] ?? 'missing');
        return found === wanted ? [] : [`${name} is ${found}, not ${wanted}`];
      }),
    ),
  containerdConfig: runtimeDifferences,
  containerdDataDir: otherDataFolders,
  kubeletDataDir: otherDataFolders,
  files: ({ files = [] }, host) => files.flatMap((file) => fileDifferences(file, host)),
  trustedCAs: trustDifferences,
  hosts: nameDifferences,
};

function systemDifferences(system: NodeSystem, host: HostFacts): readonly string[] {
  const applying = systemOn(system, host.platform);
  return [...new Set(Object.values(DIFFERENCES))].flatMap((differences) => differences(applying, host));
}

function runtimeDifferences({ containerdConfig }: NodeSystem, host: HostFacts): readonly string[] {
  const runtime = host.units[NODE_SERVICES.containerd];
  const isStale =
    containerdConfig !== undefined &&
    runtime?.active === 'active' &&
    runtime.startedWith?.includes(`${OWN_DROP_IN} ${sha256(containerdConfig)}\n`) !== true;
  return isStale && !hasOldRuntime(host)
    ? ['containerd was started with other settings than those of the cluster file']
    : [];
}

function trustDifferences({ trustedCAs = [] }: NodeSystem, { files }: HostFacts): readonly string[] {
  if (trustedCAs === 'unread') return [];
  const has = ({ id, pem }: TrustedCa): boolean =>
    anchorPaths(id).some((path) => files[path]?.type === 'file' && files[path].sha256 === sha256(pem));
  return trustedCAs.flatMap((ca) => (has(ca) ? [] : [`it does not have the CA ${shownCa(ca)}`]));
}

/** Distributions give the machine's own name a loopback address, which is no conflict. */
function nameDifferences({ hosts = {} }: NodeSystem, { files }: HostFacts): readonly string[] {
  const file = files[HOSTS_FILE];
  const found = namesIn(file?.type === 'file' ? (file.text ?? '').split('\n') : []);
  return Object.entries(hosts).flatMap(([name, wanted]) => {
    const addresses = found.get(name) ?? [];
    const isRival = (address: string): boolean =>
      !wanted.includes(address) &&
      !/^127\.|^::1$/.test(address) &&
      wanted.some((own) => own.includes(':') === address.includes(':'));
    return [
      ...wanted
        .filter((address) => !addresses.includes(address))
        .map((address) => `${HOSTS_FILE} lacks ${address} ${name}`),
      ...addresses
        .filter(isRival)
        .map((address) => `${HOSTS_FILE} also has ${address} ${name}. Remove that line if apply leaves it`),
    ];
  });
}

/** `verify` needs no secrets, so only `plan` compares their texts. */
function fileDifferences({ path, mode, owner, content }: UserFile, { files }: HostFacts): readonly string[] {
  const found = files[path];
  if (found?.type !== 'file') return [`${path} is missing`];
  if ('text' in content && found.sha256 !== sha256(content.text)) return [`${path} has another text`];
  return [
    ...(mode === undefined || found.mode === mode ? [] : [`${path} does not have the mode ${mode}`]),
    ...(owner === undefined || found.owner === owner ? [] : [`${path} does not have the owner ${owner}`]),
  ];
}

function missingCas({ registryCas = {} }: ExpectedCluster, { files }: HostFacts): readonly string[] {
  return Object.entries(registryCas).flatMap(([name, ca]) => {
    const file = files[registryCaPath(name)];
    return file?.type === 'file' && file.sha256 === sha256(ca)
      ? []
      : [`it does not have the CA of the registry ${name}`];
  });
}

/** The node's own records show the settings of the file, so somebody has changed the node since. */
const wasApplied = (node: string, { drift }: VerifyInput): boolean =>
  drift?.state === 'known' && !isPendingOn(drift.value, node);

export const nodeSettings: VerifyRule = defineRule({
  code: 'node-settings',
  severity: 'warning',
  grades: 'an error if no change of the cluster file waits for the node',
  title: 'the node differs from its settings in the cluster file',
  why: 'pods that rely on a package, a kernel setting, a runtime or a registry fail on this node',
  fix: 'run kubewright apply. If the difference comes back, find the program that changes it, such as tuned',
  command: 'kubewright apply',
  judge: (input: VerifyInput) =>
    input.expected.nodes
      .filter(({ system }) => system !== undefined || input.expected.registryCas !== undefined)
      .flatMap((node) =>
        onHost(node, input, 'its settings', (host) => [
          ...(node.system?.trustedCAs === 'unread'
            ? [{ node: node.name, what: 'its CAs', why: 'a file of os.trustedCAs could not be read' }]
            : []),
          ...complainOf(
            [
              ...(node.system === undefined ? [] : systemDifferences(node.system, host)),
              ...missingCas(input.expected, host),
            ],
            { node: node.name, ...(wasApplied(node.name, input) && { severity: 'error' }) },
          ),
        ]),
      ),
});

/** systemd's own hard limit. Only a login with a lower one was limited on purpose. */
const USUAL_OPEN_FILES = 524_288;

function judgeHost(node: string, { platform }: HostFacts, held: Features): readonly Verdict[] {
  const advise = (name: Feature, isWrong: boolean, evidence: string): readonly Verdict[] =>
    complainOf(isWrong && !held.has(name) ? [evidence] : [], {
      node,
      fix: `add ${name} to spec.defaults, and run kubewright apply`,
    });
  const { openFilesHardLimit: limit, hasCapSysResource, isResolvedBypassed = false } = platform;
  const isLimited = limit < USUAL_OPEN_FILES && hasCapSysResource;
  return [
    ...advise('full-file-limit', isLimited, `pods get the limit of the SSH login, which is ${limit} open files`),
    ...advise(
      'machine-resolver',
      isResolvedBypassed,
      'by default, pods follow systemd-resolved, which /etc/resolv.conf does not use',
    ),
  ];
}

/** A member that lists others needs their votes, so it cannot start a cluster of its own. */
function judgeMember(node: string, { processes }: HostFacts): readonly Verdict[] {
  const { args = [] } = processes.find(({ name }) => name === 'etcd') ?? {};
  const members = args.findLast((word) => word.startsWith('--initial-cluster='));
  if (members === undefined || members.includes(',') || args.includes(EXISTING_CLUSTER)) return [];
  return complainOf([`etcd lists only itself, and lacks ${EXISTING_CLUSTER}`], {
    node,
    severity: 'notice',
    title: 'the etcd member would start an empty cluster if its data were missing',
    fix: 'set spec.defaults: [no-empty-etcd], and run kubewright apply. The member restarts, and the API pauses meanwhile',
  });
}

export const oldDefault: VerifyRule = defineRule({
  code: 'old-default',
  severity: 'warning',
  grades: 'a notice if etcd lacks no-empty-etcd, and has too few members to get it without a pause',
  title: 'a default of an earlier kubewright does not suit the machine',
  why: 'a running cluster keeps its defaults. Here, pods may run out of files or miss names that the machine finds, or etcd may start without its data',
  fix: 'add the newer default to spec.defaults, and run kubewright apply',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, (cluster) => {
      const held = recordedFeatures(cluster);
      // Otherwise the next `apply` restarts the member by itself.
      const needsAsking = !held.has('no-empty-etcd') && tolerance(controlPlanesOf(expected).length) === 0;
      return knownHosts(snapshot).flatMap(([node, host]) => [
        ...judgeHost(node, host, held),
        ...(needsAsking ? judgeMember(node, host) : []),
      ]);
    }),
});
