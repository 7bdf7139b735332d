import type { ConfigMap, Service } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../../facts/api/api-lists.ts';
import { rowsRead, type ApiRead } from '../../facts/api/api-reads.ts';
import type { Fact } from '../../plan/fact.ts';
import { etcdGatewayShell, type EtcdLogin } from '../../shell/etcd-gateway-shell.ts';
import { PIDS_SHELL } from '../../shell/pod-processes.ts';
import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import type { ProcessFact } from '../../facts/machine/machine-facts.ts';
import { linesOf, sectionsOf, type Sections } from '../../facts/observe/sections.ts';
import { etcdMemberSections, parseEtcdMembers } from '../../facts/probes/etcd-members.ts';
import { parseTexts, textsShell } from '../../facts/probes/file-texts.ts';
import { parseProcesses, processesShell } from '../../facts/probes/processes.ts';
import { sectionAnswer, sectionScript, type ScriptSection } from '../../facts/section-script.ts';
import { PLAIN_RESOLVER, RESOLVED_RESOLVER } from '../../facts/probes/resolver.ts';

/**
 * What an adoption must know about a node besides the usual facts.
 * Its texts may contain secrets, so no plan reads them, and no message quotes them.
 */
export interface Survey {
  readonly texts: ReadonlyMap<string, string>;
  /** The files for later nodes that are no links, and that everybody on the node may read. */
  readonly publicFiles: readonly string[];
  /** With their units and their environment. */
  readonly processes: readonly ProcessFact[];
  /** As the API server of this node would see them. Unknown on workers. */
  readonly members: Fact<readonly EtcdMemberFact[]>;
  /** The versions of all members. */
  readonly etcdVersions: readonly string[];
  /**
   * containerd's version, its own defaults, and the settings in effect.
   * Both are TOML in the newest format that it knows.
   */
  readonly runtime: { readonly version: string; readonly defaults: string; readonly settings: string };
  /** Addresses of the services of the cluster's DNS. Undefined on workers, and if the API did not answer. */
  readonly dnsAddresses: readonly string[] | undefined;
  /** The network plugin keeps its data in etcd. Undefined like `dnsAddresses`. */
  readonly pluginUsesEtcd: boolean | undefined;
}

export interface SurveyRequest {
  /** Files that the flags of this node's components name. */
  readonly paths: readonly string[];
  /** How its API server reaches etcd. Only control planes have this. */
  readonly etcd?: { readonly login: EtcdLogin; readonly servers: readonly string[] } | undefined;
}

export const KUBELET_DROP_INS: readonly string[] = ['/etc', '/run', '/usr/lib'].map(
  (root) => `${root}/systemd/system/kubelet.service.d`,
);
export const KUBELET_ENVIRONMENTS: readonly string[] = ['/etc/default/kubelet', '/etc/sysconfig/kubelet'];
/** Kubespray's defaults for all containers, such as their limit of open files. */
export const BASE_SPEC = '/etc/containerd/cri-base.json';
/** Packages own the other folders of drop-ins, or a boot empties them. */
export const FOR_LATER_NODES: readonly string[] = [BASE_SPEC, '/etc/systemd/system/kubelet.service.d/*.conf'];
/** Files that are read on every node. */
export const SURVEYED_FILES: readonly string[] = [
  BASE_SPEC,
  `${MANIFESTS_DIR}/*`,
  '/etc/containerd/certs.d/*/*.toml',
  ...KUBELET_DROP_INS.map((folder) => `${folder}/*.conf`),
  ...KUBELET_ENVIRONMENTS,
  PLAIN_RESOLVER,
  RESOLVED_RESOLVER,
];

/** A cluster of kubeadm has etcdctl only in the image of etcd. */
const BEFORE = `${PIDS_SHELL}
runtime=/proc/$(systemctl show -p MainPID --value containerd.service)/exe
ctl=$(command -v etcdctl)
for p in $(kw_pids etcd); do [ -n "$ctl" ] || ctl=/proc/$p/root/usr/local/bin/etcdctl; done`;

function controlPlaneSections({ login, servers }: NonNullable<SurveyRequest['etcd']>): readonly ScriptSection[] {
  const [ca, certificate, key] = login;
  const access = [
    `--endpoints=${servers.join(',')}`,
    `--cacert=${ca}`,
    `--cert=${certificate}`,
    `--key=${key}`,
    timeFlag('--command-timeout', 5),
    '-w',
    'json',
  ];
  return etcdMemberSections(
    (...words) => `if [ -n "$ctl" ]; then "$ctl" ${command(...access, ...words)}; else gateway_${words[1] ?? ''}; fi`,
  );
}

const SYSTEM = '/api/v1/namespaces/kube-system';
/** The ConfigMaps of network plugins, each with the key that names its etcd. */
const ETCD_KEYS = { 'calico-config': 'etcd_endpoints', 'cilium-config': 'etcd-config' } as const;

/** For a control plane. */
export const SURVEY_READS: readonly ApiRead[] = [
  rowsRead('dns', { path: `${SYSTEM}/services`, labels: 'k8s-app=kube-dns' }, ({ spec }: Named<Service>) => [
    spec?.clusterIP,
  ]),
  ...Object.entries(ETCD_KEYS).map(([name, key]) =>
    rowsRead(name, { path: `${SYSTEM}/configmaps`, fields: `metadata.name=${name}` }, ({ data }: Named<ConfigMap>) =>
      data?.[key]?.trim() ? ['etcd'] : [],
    ),
  ),
];

/** Reads a node in one round trip, and changes nothing. */
export function adoptionSurveyScript({ paths, etcd }: SurveyRequest): string {
  const sections: readonly ScriptSection[] = [
    { name: 'texts', shell: textsShell([...SURVEYED_FILES, command(...paths)].join(' ')) },
    { name: 'public', shell: `find ${FOR_LATER_NODES.join(' ')} -maxdepth 0 -type f -perm -004` },
    { name: 'processes', shell: processesShell(['etcd', 'kubelet', 'containerd'], { hasEnvironment: true }) },
    { name: 'runtime', shell: '"$runtime" --version' },
    { name: 'defaults', shell: '"$runtime" config default' },
    { name: 'settings', shell: '"$runtime" config dump' },
    ...(etcd === undefined ? [] : controlPlaneSections(etcd)),
  ];
  return sectionScript(
    sections,
    etcd === undefined ? BEFORE : `${BEFORE}\n${etcdGatewayShell(etcd.login, etcd.servers)}`,
  );
}

/** Throws `remote-failed` if the answer does not have the script's format. */
export function parseSurvey(answer: string, fromApi?: Sections): Survey {
  const sections = sectionsOf(answer, fromApi);
  const answered = (name: string): string | undefined =>
    sectionAnswer(sections, name)?.exitCode === 0 ? sections.get(name) : undefined;
  const [dns, plugins] = [answered('dns'), Object.keys(ETCD_KEYS).map(answered)];
  return {
    texts: parseTexts(sections.get('texts') ?? ''),
    publicFiles: linesOf(sections.get('public') ?? ''),
    processes: parseProcesses(sections.get('processes') ?? ''),
    members: parseEtcdMembers(sections),
    etcdVersions: [...(sections.get('status') ?? '').matchAll(/"version":"(\d+\.\d+\.\d+)"/g)].map(
      ([, version = '']) => version,
    ),
    runtime: {
      version: / v?(\d+\.\d+\.\d+)/.exec(answered('runtime') ?? '')?.[1] ?? '',
      defaults: answered('defaults') ?? '',
      settings: answered('settings') ?? '',
    },
    dnsAddresses: dns === undefined ? undefined : linesOf(dns),
    pluginUsesEtcd: plugins.includes(undefined) ? undefined : plugins.some((rows) => rows !== ''),
  };
}
