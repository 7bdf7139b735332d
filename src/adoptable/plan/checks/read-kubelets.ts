import { kubeletConfigPath } from '../../../facts/machine/kubelet-files.ts';
import { classifyField, classifyFlag, withValue } from '../../../model/flag-table.ts';
import { KERNEL_DEFAULTS } from '../../../model/kernel-settings.ts';
import { LISTEN_SETTINGS } from '../../../model/listen-on.ts';
import { sliceOf } from '../../../model/machines.ts';
import { readYaml } from '../../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../../util/fields.ts';
import { kubeletZeros } from '../../../planners/settings/kubelet-zeros.ts';
import { KUBELET_DROP_IN } from '../../../shell/remote-paths.ts';
import { KUBELET_DROP_INS } from '../../facts/survey.ts';
import { runningFlag, withUsualPki, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import { KUBELET_UNIT_PATH } from '../wanted-kubelet.ts';
import { carryFile } from './carry-file.ts';
import { extraWordsIn, fieldsOfFlags, keptKubeletFlags } from './kubelet-flags.ts';
import { meantFields } from './meant-fields.ts';
import type { Notes } from './notes.ts';
import { spread, spreadValue } from './spread.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_WORKLOAD } from '../../../model/dns-cache.ts';

const CONTAINERD = /^(unix:\/\/)?(\/var)?\/run\/containerd\/containerd\.sock$/;
/** Fields that users cannot set, with the values that a kubelet has anyway. */
const USUAL: Fields = {
  port: 10_250,
  enableServer: true,
  cgroupsPerQOS: true,
  registerNode: true,
  'authentication.webhook.cacheTTL': '2m',
  'authorization.webhook.cacheAuthorizedTTL': '5m',
  'authorization.webhook.cacheUnauthorizedTTL': '30s',
};
/** kubewright derives them from the machine, or only a new node reads them. */
const NOT_COMPARED = ['containerRuntimeEndpoint', 'failSwapOn', 'failCgroupV1', 'registerWithTaints'];

const RESERVED_GROUPS = ['kubeReservedCgroup', 'systemReservedCgroup'];

function writtenConfig({ host, survey }: FoundNode): Fields | undefined {
  const written = readYaml(
    withUsualPki(survey.texts.get(kubeletConfigPath({ processes: survey.processes })) ?? '', host),
  );
  return isFields(written) && written['kind'] === 'KubeletConfiguration' ? written : undefined;
}

/** What a configuration of a kubelet means, in the form in which an adoption compares it. */
export function comparedKubelet(fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(meantFields(fields, kubeletZeros, USUAL)).filter(([field]) => !NOT_COMPARED.includes(field)),
  );
}

/** The settings with which the kubelet of this node runs. */
export function runningKubelet(node: FoundNode): Fields {
  const { logging, ...fields } = comparedKubelet({
    resolvConf: '/etc/resolv.conf',
    healthzBindAddress: '127.0.0.1',
    healthzPort: 10_248,
    ...writtenConfig(node),
    ...fieldsOfFlags(node),
  });
  const verbosity = Number(runningFlag(node, 'kubelet', 'v') ?? 0);
  return meantFields(
    { ...fields, logging: { ...(isFields(logging) && logging), ...(verbosity > 0 && { verbosity }) } },
    kubeletZeros,
    {},
  );
}

/** Reads the settings of the kubelets into the cluster file. Fields that users cannot set are compared afterwards. */
export function readKubelets(found: FoundCluster, notes: Notes): void {
  const { nodes } = found;
  for (const node of nodes) checkKubelet(node, notes);
  for (const path of new Set(nodes.flatMap(({ survey }) => [...survey.texts.keys()].filter(isOwnDropIn))))
    carryFile(
      found,
      path,
      nodes.filter(({ survey }) => survey.texts.has(path)),
      notes,
    );
  spread(notes, new Map(nodes.map((node) => [node.name, keptKubeletFlags(node, writtenConfig(node) ?? {}, notes)])), {
    shared: ['spec', 'kubelet', 'extraArgs'],
    own: ['kubelet', 'extraArgs'],
    mayShare: (flag) => classifyFlag('kubelet', flag).scope === 'cluster',
  });
  readCloud(nodes, notes);
  const running = new Map(nodes.map((node) => [node.name, runningKubelet(node)]));
  const isFree = (node: FoundNode, [field, value]: readonly [string, unknown]): boolean => {
    const { scope, isFixed } = classifyField('KubeletConfiguration', field);
    const resolver = node.host.platform.isResolvedActive ? '/run/systemd/resolve/resolv.conf' : '/etc/resolv.conf';
    return scope !== 'managed' && isFixed !== true && !(field === 'resolvConf' && value === resolver);
  };
  const byNode = new Map(
    nodes.map((node) => [
      node.name,
      Object.fromEntries(Object.entries(running.get(node.name) ?? {}).filter((entry) => isFree(node, entry))),
    ]),
  );
  spread(notes, byNode, {
    shared: ['spec', 'kubelet', 'config'],
    own: ['kubelet', 'config'],
    listener: { setting: LISTEN_SETTINGS.kubelet, nodes },
    mayShare: (field, value) => withValue(classifyField('KubeletConfiguration', field), value).scope === 'cluster',
  });
  readFoldersAndGroups(nodes, notes);
  const [first] = running.values();
  const servers = first?.['clusterDNS'];
  const address = notes.settings.findLast(({ path }) => path.join('.') === 'spec.dns.address')?.value;
  const hasOwnCache = DNS_CACHE_WORKLOAD in found.facts.workloads;
  const isCached = hasOwnCache && JSON.stringify(servers) === JSON.stringify([DNS_CACHE_ADDRESS, address]);
  const isUsual = isCached || JSON.stringify(servers) === JSON.stringify([address]);
  notes.set(['spec', 'dns', 'clusterDNS'], isUsual ? undefined : servers);
  if (isCached) notes.set(['spec', 'dns', 'cache'], true);
  if ([...running.values()].every((fields) => fields['protectKernelDefaults'] === true))
    for (const [name, value] of Object.entries(KERNEL_DEFAULTS)) notes.set(['spec', 'os', 'sysctls', name], value);
}

function readFoldersAndGroups(nodes: readonly FoundNode[], notes: Notes): void {
  const folderOf = (node: FoundNode): string | undefined =>
    runningFlag(node, 'kubelet', 'root-dir')?.replace(/\/$/, '');
  spreadValue(notes, new Map(nodes.map((node) => [node.name, folderOf(node)])), ['kubelet', 'dataDir']);
  const groups = nodes
    .flatMap((node) =>
      RESERVED_GROUPS.map((field) => ({ node: node.name, field, group: writtenConfig(node)?.[field] ?? '' })),
    )
    .filter(({ group }) => group !== '');
  const hasSlices = groups.some(({ group }) => sliceOf(group) !== undefined);
  notes.set(['spec', 'machines', 'reservedCgroups'], hasSlices ? 'create' : undefined);
  for (const { node, field, group } of groups)
    if (!hasSlices) notes.keeps(`the cgroup in ${field}. Machines that join later must have it too`, node);
    else if (sliceOf(group) === undefined)
      notes.reject('adopt-setting', `${field} of the kubelet is not a slice like /kube.slice`, {
        node,
        why: 'kubewright creates only such groups',
      });
}

function checkKubelet(node: FoundNode, notes: Notes): void {
  const { name, survey } = node;
  const reject = (seen: string, fix?: string): void =>
    notes.reject('adopt-setting', seen, { node: name, ...(fix !== undefined && { fix }) });
  const written = writtenConfig(node);
  if (survey.processes.find((process) => process.name === 'kubelet')?.unit !== 'kubelet.service')
    return notes.reject('adopt-health', 'kubelet.service does not run a kubelet', { node: name });
  if (written === undefined) return reject('the kubelet has no configuration file that kubewright can read');
  const socket = runningFlag(node, 'kubelet', 'container-runtime-endpoint') ?? written['containerRuntimeEndpoint'];
  if (typeof socket === 'string' && socket !== '' && !CONTAINERD.test(socket))
    notes.reject('adopt-runtime', `the kubelet uses ${socket}, not containerd`, { node: name });
  notes.converts(
    "the kubelet gets kubewright's unit and program, and kubeadm's files. It restarts once, and containers keep running",
    name,
  );
  if (written['failSwapOn'] !== false) notes.converts('the kubelet also starts if swap is on', name);
  checkUnit(node, reject, notes);
  checkReplacedUnits(node, reject);
}

/** kubewright writes its own over them. */
export const REPLACED_UNIT_FILES: readonly string[] = [KUBELET_UNIT_PATH, KUBELET_DROP_IN];
/**
 * The keys in the usual units of Kubespray and kubeadm.
 * The flags of the process show what `Environment` and `ExecStart` mean. `readHardening` keeps the packet filter.
 */
const USUAL_IN_UNIT = new RegExp(
  '^(Description|Documentation|After|Wants|WantedBy|Environment(File)?|' +
    String.raw`ExecStart|Restart(Sec)?|StartLimit\w+|\w+Accounting|IPAddress(Allow|Deny))$`,
);

/** `spec.machines.reservedCgroups` replaces these lines. */
const MAKES_GROUP = /^ExecStartPre=\/bin\/mkdir -p \/sys\/fs\/cgroup\/\w+\/\w+\.slice$/gm;

function checkReplacedUnits({ survey }: FoundNode, reject: (seen: string, fix: string) => void): void {
  for (const path of REPLACED_UNIT_FILES) {
    const keys = (survey.texts.get(path) ?? '')
      .replaceAll('\\\n', ' ')
      .replaceAll(MAKES_GROUP, '')
      .matchAll(/^[ \t]*(\w+)[ \t]*=/gm);
    const lost = new Set([...keys].flatMap(([, key = '']) => (USUAL_IN_UNIT.test(key) ? [] : [key])));
    if (lost.size > 0)
      reject(
        `${path} has ${[...lost].join(', ')}`,
        `move these lines into a new file in ${KUBELET_UNIT_PATH}.d, which stays`,
      );
  }
}

const isOwnDropIn = (path: string): boolean =>
  KUBELET_DROP_INS.some((folder) => path.startsWith(`${folder}/`)) && !path.endsWith('/10-kubeadm.conf');

function checkUnit({ name, survey }: FoundNode, reject: (seen: string, fix: string) => void, notes: Notes): void {
  const args = survey.processes.find((process) => process.name === 'kubelet')?.args ?? [];
  for (const [path, text] of survey.texts) {
    if (isOwnDropIn(path) && /^\s*(ExecStart\s*=|Environment.*KUBELET_)/m.test(text))
      reject(
        `${path} changes how the kubelet starts`,
        'move its settings into the configuration file of the kubelet, and remove it',
      );
    const extra = extraWordsIn(path, text);
    if (extra.some((word) => !args.includes(word)))
      reject(
        `${path} has flags with which the kubelet does not run`,
        "remove them, because kubewright's unit reads that file",
      );
    else if (extra.some((word) => word.startsWith('--pod-infra-container-image')))
      reject(
        `${path} has --pod-infra-container-image`,
        'remove it. It has no effect, and the kubelet of 1.35 does not start with it',
      );
    else if (extra.length > 0)
      notes.keeps(`the flags in ${path}. They override the cluster file, so remove them after adopt --finish`, name);
  }
  if (args[0]?.startsWith('/usr/bin/') === true)
    notes.keeps(
      'the packages kubelet, kubeadm and kubectl. Programs in /usr/local/bin take their place. Keep them installed, because others depend on them',
      name,
    );
}

/** Reads `spec.cloudProvider` into the cluster file. Further addresses stay out, because a node can claim any. */
function readCloud(nodes: readonly FoundNode[], notes: Notes): void {
  const outside = nodes.filter((node) => runningFlag(node, 'kubelet', 'cloud-provider') !== 'external');
  notes.set(['spec', 'cloudProvider'], outside.length === 0 ? 'external' : undefined);
  if (outside.length === 0)
    notes.keeps(
      'the cloud controller. For signed kubelet certificates, list the addresses that it adds as extraAddresses of each node',
    );
  else if (outside.length < nodes.length)
    for (const { name } of outside)
      notes.reject('adopt-setting', 'the kubelet runs without --cloud-provider=external, which others have', {
        node: name,
        fix: 'give all kubelets this flag, or none',
      });
}
